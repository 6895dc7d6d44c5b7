package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.definition.WorkflowTask.OnFailure;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEvent.Shape;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.definition.DataSchemaValidator;
import io.signalbox.runtime.definition.DslDurations;
import io.signalbox.runtime.run.interpreter.RunInterpreter.Bounds;
import io.signalbox.runtime.run.interpreter.RunInterpreter.Decision;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Holds one decision in progress: the current state, the events so far, and the task executions to
 * advance. It lives only as long as the decision. {@link CompositeTaskHandler} advances composite
 * tasks, and {@link LeafTaskHandler} advances leaf tasks.
 *
 * <p>Longer than 300 lines because it keeps the whole life cycle of a task, from its input to the
 * next flow directive, in one place.
 */
public final class DecisionContext {
  final RunId run;
  final WorkflowDefinition definition;
  final TenantRules rules;
  final Bounds bounds;
  final Instant now;
  private final BooleanSupplier shouldYield;
  final CompositeTaskHandler composites = new CompositeTaskHandler(this);
  final LeafTaskHandler leaves = new LeafTaskHandler(this);
  final CallHandler calls = new CallHandler(this);
  final JobHandler jobs = new JobHandler(this);
  final LocalCallHandler localCalls = new LocalCallHandler(this);
  final AgentMessageHandler messages = new AgentMessageHandler(this);
  final OpenMessageHandler unanswered = new OpenMessageHandler(this);
  final HeldCallHandler heldCalls = new HeldCallHandler(this);
  final ToolCallAuthorizer policy = new ToolCallAuthorizer(this);
  final HttpCallHandler httpCalls = new HttpCallHandler(this);
  final UnknownOutcomeHandler unknownOutcomes = new UnknownOutcomeHandler(this);
  final AbandonedCallResumer resumedCalls = new AbandonedCallResumer(this);
  final AgentRetryHandler agentRetries = new AgentRetryHandler(this);
  final AmbiguousResponseHandler errorResponses = new AmbiguousResponseHandler(this);
  final ApprovalHandler approvals = new ApprovalHandler(this);
  final GuardrailHoldHandler guards = new GuardrailHoldHandler(this);
  final ToolApprovalHandler toolApprovals = new ToolApprovalHandler(this);
  final ApprovalVoteHandler voting = new ApprovalVoteHandler(this);
  final ListenHandler listeners = new ListenHandler(this);
  final TaskErrorHandler faults = new TaskErrorHandler(this);
  final TimerHandler timers = new TimerHandler(this);
  final MapTaskHandler maps = new MapTaskHandler(this);
  final CompensationHandler compensations = new CompensationHandler(this);
  final ChildRunHandler children = new ChildRunHandler(this);
  final ExtensionHandler extensions = new ExtensionHandler(this);
  final ReplayHandler replays = new ReplayHandler(this);

  private final Predicate<String> secretExists;
  private final List<RunEvent> events = new ArrayList<>();
  private final Deque<Long> scheduled = new ArrayDeque<>();
  private final JsonMemoryEstimator weight = new JsonMemoryEstimator();
  private RunState state;
  private long bytes;

  DecisionContext(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      Bounds bounds,
      Predicate<String> secretExists,
      RunState state,
      Instant now,
      BooleanSupplier shouldYield) {
    this.shouldYield = shouldYield;
    this.run = run;
    this.definition = definition;
    this.rules = rules;
    this.bounds = bounds;
    this.secretExists = secretExists;
    this.state = state;
    this.now = now;
  }

  public RunState state() {
    return state;
  }

  long nextSeq() {
    return state.nextSeq();
  }

  /** In a replay, any approval that no recording decides expires at once and notifies no one. */
  void record(RunEvent event) {
    if (event instanceof RunEvent.ApprovalRequested it && replays.isActive()) {
      append(ReplayHandler.withoutNotifications(it));
      append(new RunEvent.ApprovalExpired(it.id(), it.task(), it.approvalId()));
      schedule(it.id());
    } else {
      append(event);
    }
  }

  private void append(RunEvent event) {
    state = state.after(event, now);
    events.add(event);
    bytes = weight.add(event);
  }

  void schedule(long id) {
    scheduled.add(id);
  }

  /** Returns whether the event batch is full. Remaining work continues in the next batch. */
  boolean isBatchFull() {
    return events.size() >= bounds.eventsPerBatch()
        || bytes >= bounds.limits().maxBatchBytes()
        || shouldYield.getAsBoolean();
  }

  /**
   * Schedules every execution that can continue without external input, for a run that continues
   * after a stop.
   */
  void scheduleAll() {
    state.index().runnable().forEach(this::schedule);
  }

  /** Advances all scheduled executions as far as they can go without external input. */
  Decision runScheduled() {
    Decision decision = advanceScheduled();
    List<Long> failures = CrewFailureRules.waitingFailures(state);
    if (decision.unfinished() || failures.isEmpty()) {
      return decision;
    }
    failures.forEach(this::schedule);
    return advanceScheduled();
  }

  private Decision advanceScheduled() {
    while (!scheduled.isEmpty() && state.phase() instanceof RunPhase.Running) {
      if (isBatchFull()) {
        return new Decision(events, Optional.empty(), true);
      }
      TaskExecution execution = state.live().get(scheduled.poll());
      if (execution != null) {
        advance(execution);
      }
    }
    return new Decision(events, Optional.empty(), false);
  }

  void begin(StartRun request, String secretTag, Optional<InheritedCalls> inherited) {
    Optional<String> tag =
        SecretBindings.needsTag(definition) && !secretTag.isEmpty()
            ? Optional.of(secretTag)
            : Optional.empty();
    Optional<JsonNode> value = Optional.empty();
    Optional<Instant> deadline = Optional.empty();
    Optional<WorkflowError> error = Optional.empty();
    Map<String, JsonNode> variables =
        ExpressionVariables.forWorkflowInput(run, definition, request.input(), now);
    SecretBindings.bind(variables, definition, tag);
    String at = "/input/schema";
    try {
      validateSchema("", "input", request.input());
      AgentMessageBuilder.validateCrewInput(request.workflow().namespace(), request.input());
      at = "/input/from";
      value = definition.inputFrom().map(from -> transform(from, request.input(), variables));
      JsonNode input = value.orElse(request.input());
      at = "/timeout";
      deadline = definition.timeout().map(timeout -> now.plus(duration(timeout, input, variables)));
    } catch (ExpressionException | IllegalArgumentException e) {
      error = Optional.of(toWorkflowError(e, at));
    }
    record(
        new RunEvent.RunStarted(
            request.workflow(),
            request.digest(),
            request.input(),
            value,
            request.labels(),
            request.startedBy(),
            request.hidden(),
            deadline,
            request.parent(),
            tag,
            RunCallers.atStart(request, this),
            request.trace(),
            inherited));
    request.replay().ifPresent(it -> record(new RunEvent.ReplayStarted(it)));
    error.ifPresentOrElse(
        failure -> record(new RunEvent.RunFaulted(failure)), () -> schedule(RunState.ROOT));
  }

  private void advance(TaskExecution execution) {
    switch (execution.work()) {
      case TaskState.Sequence work -> composites.sequence(execution, work.cursor());
      case TaskState.Loop work -> composites.loop(execution, work);
      case TaskState.Trying work when work.backoff().isEmpty() ->
          composites.sequence(execution, work.cursor());
      case TaskState.Forking work -> composites.fork(execution, work);
      case TaskState.Mapping work -> maps.advance(execution, work);
      case TaskState.Item work -> composites.sequence(execution, work.cursor());
      case TaskState.Undoing work -> compensations.advance(execution, work);
      case TaskState.Undo work -> composites.sequence(execution, work.cursor());
      case TaskState.Extending work -> extensions.advance(execution, work);
      case TaskState.Fresh _ when execution.asked().isEmpty() -> leaves.begin(execution);
      case TaskState.Approving work -> approvals.onDecided(execution, work.approval());
      case TaskState.Held work -> heldCalls.releaseIfPossible(execution, work);
      case TaskState.Consuming work -> listeners.advance(execution, work);
      case TaskState.Returned _ when execution.asked().isPresent() ->
          schedule(AgentMessageTree.rootTask(state, execution).id());
      case TaskState.Returned(Outcome.Failed failure)
          when CrewFailureRules.awaitsMembers(this, execution, failure) -> {}
      case TaskState.Returned work when execution.children().isEmpty() ->
          onCallReturned(execution, work.outcome(), true);
      case TaskState.Returned work ->
          unanswered
              .finalOutcome(execution, work.outcome())
              .ifPresent(
                  it -> onCallReturned(state.get(execution.id()), it, it.equals(work.outcome())));
      case TaskState.Trying _, TaskState.Fresh _, TaskState.Waiting _, TaskState.Listening _ -> {}
      case TaskState.Emitting _, TaskState.Calling _, TaskState.Leaving _ -> {}
    }
  }

  private void onCallReturned(TaskExecution execution, Outcome outcome, boolean alreadyStored) {
    switch (outcome) {
      case Outcome.Succeeded ok ->
          complete(execution, ok.result(), alreadyStored, Optional.empty());
      case Outcome.Failed failure ->
          faults.raise(execution, errorOf(execution, failure), failure.retryAfter());
      case Outcome.Unknown unknown ->
          faults.raise(
              execution,
              unknown
                  .answer()
                  .map(failure -> error(execution, failure))
                  .orElseGet(
                      () ->
                          faults
                              .runtimeError(unknown.detail(), execution.task())
                              .withCode(unknown.errorCode())),
              unknown.answer().flatMap(Outcome.Failed::retryAfter));
      case Outcome.Absent _ ->
          faults.raise(
              execution,
              faults.runtimeError("nothing was sent", execution.task()),
              Optional.empty());
    }
  }

  WorkflowError errorOf(TaskExecution failed, Outcome.Failed failure) {
    return failure
        .error()
        .map(it -> ChildRunHandler.relocateError(it, failed.task()))
        .orElseGet(() -> error(failed, failure));
  }

  WorkflowError error(TaskExecution execution, Outcome.Failed failure) {
    WorkflowError error =
        WorkflowError.standard(
            failure.kind(),
            failure.status(),
            title(failure.kind()),
            failure.detail(),
            execution.task());
    return failure
        .limited()
        .map(limit -> error.withRule(limit.rule()).withRetryAfter(failure.retryAfter()))
        .orElse(error)
        .withCode(failure.errorCode());
  }

  private static String title(String kind) {
    return Character.toUpperCase(kind.charAt(0)) + kind.substring(1) + " error";
  }

  // The life cycle of one task

  void start(TaskExecution parent, WorkflowStep step, JsonNode raw) {
    Map<String, JsonNode> variables =
        ExpressionVariables.forStartingTask(run, definition, state, parent, step, raw, now);
    try {
      if (step.when().isPresent() && !Expressions.isTrue(step.when().get(), raw, variables)) {
        // A task's flow directive only applies if the task was executed.
        FlowDirective next = new FlowDirective.Continue();
        record(new RunEvent.TaskSkipped(parent.id(), step.pointer(), Optional.of(next)));
        continueParent(parent.id(), next, raw);
        return;
      }
      if (shapeOf(step.task()) == Shape.LEAF && !definition.secrets().isEmpty()) {
        SecretBindings.require(step, secretExists.or(rules.connections().secrets()::containsKey));
      }
      if (!step.isGiven()) {
        validateSchema(step.pointer(), "input", raw);
      }
      Optional<JsonNode> input = step.inputFrom().map(from -> transform(from, raw, variables));
      JsonNode effectiveInput = input.orElse(raw);
      if (step.isGiven()) {
        validateSchema(step.pointer(), "input", effectiveInput);
      }
      variables.put("input", effectiveInput);
      Optional<Instant> deadline =
          step.timeout().map(timeout -> now.plus(duration(timeout, effectiveInput, variables)));
      Optional<JsonNode> items = Optional.empty();
      if (step.task() instanceof WorkflowTask.For loop) {
        items = Optional.of(checkLoopSize(items("for", loop.in(), effectiveInput, variables)));
      } else if (step.task() instanceof WorkflowTask.Mapping map) {
        items = Optional.of(checkMapSize(items("map", map.in(), effectiveInput, variables)));
      }
      compensations.requireCapacity(step);
      List<String> applicable = extensions.applicableTo(step, variables);
      long id = nextSeq();
      record(
          new RunEvent.TaskStarted(
              id,
              parent.id(),
              step.pointer(),
              shapeOf(step.task()),
              input,
              items,
              deadline,
              MapTaskHandler.itemIndex(state, parent)));
      if (!applicable.isEmpty()) {
        record(new RunEvent.TaskExtended(id, step.pointer(), applicable));
      }
      schedule(id);
    } catch (ExpressionException | IllegalArgumentException e) {
      long id = nextSeq();
      record(
          new RunEvent.TaskStarted(
              id,
              parent.id(),
              step.pointer(),
              Shape.LEAF,
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
      faults.raise(state.get(id), toWorkflowError(e, step.pointer()), Optional.empty());
    }
  }

  private static JsonNode items(
      String taskKind, String in, JsonNode input, Map<String, JsonNode> variables) {
    JsonNode items = Expressions.evaluateExpression(in, input, variables);
    if (!items.isArray()) {
      throw new IllegalArgumentException(
          taskKind + ".in must give an array, but " + in + " gave " + items.getNodeType());
    }
    return items;
  }

  private JsonNode checkLoopSize(JsonNode items) {
    int max = bounds.limits().loopItems();
    if (items.size() > max) {
      throw new IllegalArgumentException(
          "for.in gave %d items, more than %d (signalbox.runtime.runs.loop-items)"
              .formatted(items.size(), max));
    }
    return items;
  }

  private JsonNode checkMapSize(JsonNode items) {
    int max = bounds.beyond().mapItems();
    if (items.size() > max) {
      throw new IllegalArgumentException(
          "map.in gave %d items; a map goes over at most %d (signalbox.runtime.runs.extensions.map-items)"
              .formatted(items.size(), max));
    }
    return items;
  }

  private static Shape shapeOf(WorkflowTask task) {
    return switch (task) {
      case WorkflowTask.Do _ -> Shape.SEQUENCE;
      case WorkflowTask.For _ -> Shape.LOOP;
      case WorkflowTask.Fork _ -> Shape.FORK;
      case WorkflowTask.Try _ -> Shape.TRY;
      case WorkflowTask.Mapping map when map.onFailure() == OnFailure.COLLECT -> Shape.COLLECT;
      case WorkflowTask.Mapping _ -> Shape.MAP;
      case WorkflowTask.Compensate _ -> Shape.COMPENSATE;
      case WorkflowTask.Set _, WorkflowTask.Switch _, WorkflowTask.Raise _, WorkflowTask.Wait _ ->
          Shape.LEAF;
      case WorkflowTask.Emit _, WorkflowTask.Listen _, WorkflowTask.Call _ -> Shape.LEAF;
    };
  }

  /**
   * Completes the task with this raw output.
   *
   * @param alreadyStored whether the output is the call's result, which need not be stored again
   */
  void complete(
      TaskExecution execution, JsonNode raw, boolean alreadyStored, Optional<FlowDirective> then) {
    if (execution.id() == RunState.ROOT) {
      composites.finish(raw);
    } else if (execution.work() instanceof TaskState.Item item) {
      maps.completeItem(execution, item);
    } else if (execution.work() instanceof TaskState.Undo) {
      compensations.complete(execution);
    } else if (extensions.hasAfterTasks(execution)) {
      Optional<JsonNode> result = alreadyStored ? Optional.empty() : Optional.of(raw);
      record(new RunEvent.TaskReturned(execution.id(), execution.task(), result, then));
      schedule(execution.id());
    } else {
      settle(execution, raw, alreadyStored, then);
    }
  }

  /** Finishes the task. The output and then the context are transformed and validated. */
  void settle(
      TaskExecution execution, JsonNode raw, boolean alreadyStored, Optional<FlowDirective> then) {
    WorkflowStep step = step(execution.task());
    Map<String, JsonNode> variables =
        ExpressionVariables.withOutput(run, definition, state, execution, raw);
    try {
      Optional<JsonNode> shaped = step.outputAs().map(as -> transform(as, raw, variables));
      JsonNode output = shaped.orElse(raw);
      validateSchema(execution.task(), "output", output);
      variables.put("output", output);
      Optional<JsonNode> context = step.exportAs().map(as -> transform(as, output, variables));
      validateSchema(execution.task(), "export", context.orElse(state.context()));
      Optional<JsonNode> stored = alreadyStored ? shaped : Optional.of(output);
      RunLabelEvaluator.evaluate(this, step, output, variables).ifPresent(this::record);
      Optional<JsonNode> compensable = compensations.compensable(step, execution);
      record(
          new RunEvent.TaskCompleted(
              execution.id(), execution.task(), stored, context, then, compensable));
      continueParent(execution.parent(), then.orElse(step.then()), output);
    } catch (ExpressionException | IllegalArgumentException e) {
      faults.raise(execution, toWorkflowError(e, execution.task()), Optional.empty());
    }
  }

  /**
   * Continues after a step. A fork is advanced at once, so that only one branch can finish first.
   */
  private void continueParent(long parent, FlowDirective flow, JsonNode value) {
    TaskExecution execution = state.live().get(parent);
    if (execution == null || !(execution.work() instanceof TaskState.Forking)) {
      schedule(parent);
    } else if (flow instanceof FlowDirective.End) {
      composites.end(execution, value);
    } else {
      scheduled.addFirst(parent);
    }
  }

  /** Fails if a schema is declared for this section of the task and the value violates it. */
  void validateSchema(String pointer, String section, JsonNode value) {
    DataSchemaValidator.of(definition)
        .validate(pointer, section, value)
        .ifPresent(
            reason -> {
              throw section.equals("output")
                  ? new OutputSchemaException(reason)
                  : new IllegalArgumentException(reason);
            });
  }

  void cancel(TaskExecution execution, String reason) {
    recordUnknownOutcome(execution, reason);
    record(new RunEvent.TaskCancelled(execution.id(), execution.task(), reason));
  }

  /** Records that a call which is abandoned in flight may still have taken effect. */
  void recordUnknownOutcome(TaskExecution execution, String reason) {
    if (execution.work() instanceof TaskState.Calling call
        && !call.kind().durable()
        && call.stage() != TaskState.Stage.ASKING
        && call.stage() != TaskState.Stage.TOLD) {
      record(
          new RunEvent.CallUnknown(
              execution.id(),
              execution.task(),
              call.key(),
              call.onUnknownOutcome(),
              reason + " while the call was in flight"));
    }
  }

  void cancelBelow(long id, String reason) {
    for (long child : state.descendants(id).reversed()) {
      TaskExecution execution = state.get(child);
      if (execution.work() instanceof TaskState.Undo) {
        record(
            new RunEvent.CompensationFaulted(
                child, execution.task(), faults.runtimeError(reason, execution.task())));
      } else {
        cancel(execution, reason);
      }
    }
  }

  WorkflowStep step(String pointer) {
    WorkflowStep step = definition.steps().get(pointer);
    if (step == null) {
      throw new IllegalStateException("The definition has no step at " + pointer + ".");
    }
    return step;
  }

  // Expressions

  /**
   * Evaluates {@code from} or {@code as}. A string is an expression, and any other value is a
   * template.
   */
  JsonNode transform(JsonNode spec, JsonNode input, Map<String, JsonNode> variables) {
    return Expressions.evaluateFilter(spec, input, variables);
  }

  public Duration duration(JsonNode spec, JsonNode input, Map<String, JsonNode> variables) {
    return durationFromNow(Expressions.evaluateTemplate(spec, input, variables));
  }

  /** Parses a duration relative to the current time. */
  Duration durationFromNow(JsonNode value) {
    return duration(value, now);
  }

  static Duration duration(JsonNode value) {
    return duration(value, Instant.EPOCH);
  }

  private static Duration duration(JsonNode value, Instant from) {
    return DslDurations.parse(value, from)
        .orElseThrow(() -> new IllegalArgumentException("not a duration: " + value));
  }

  WorkflowError toWorkflowError(RuntimeException e, String task) {
    String detail = e.getMessage() == null ? e.toString() : e.getMessage();
    return switch (e) {
      case ExpressionException _ ->
          WorkflowError.standard("expression", 400, "Expression error", detail, task);
      case SecretBindings.MissingSecretException _ ->
          WorkflowError.standard("authorization", 403, "Authorization error", detail, task)
              .withCode(ErrorCode.SECRET_MISSING);
      default ->
          WorkflowError.standard("validation", 400, "Validation error", detail, task)
              .withCode(
                  e instanceof OutputSchemaException
                      ? ErrorCode.RESULT_INVALID
                      : ErrorCode.VALIDATION_FAILED);
    };
  }
}
