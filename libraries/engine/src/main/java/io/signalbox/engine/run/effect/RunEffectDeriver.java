package io.signalbox.engine.run.effect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.agent.ActionScopes;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.agent.GuardrailSelector;
import io.signalbox.engine.run.interpreter.call.ModelCallHandler;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.ReplayRules;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.job.CallTracing;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.JobCallCaller;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Perform.Mode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the external effects of an event batch. All methods are pure. */
public final class RunEffectDeriver {
  private RunEffectDeriver() {}

  /** Returns the effects of newly journalled events, given the state before and after them. */
  public static List<RunEffect> of(
      RunId run, TenantRules rules, List<RunEvent> events, RunState before, RunState after) {
    TenantRules own = ReplayRules.of(rules, after.replay());
    List<RunEffect> effects = new ArrayList<>();
    WaitNotices.changed(run, events, before, after).forEach(effects::add);
    WaitNotices.changedInChild(run, before, after).ifPresent(effects::add);
    Consumer<RunEffect> add = it -> ReplayEffects.confine(after, it).forEach(effects::add);
    for (RunEvent event : events) {
      of(run, own, event, before, stateFor(event, events, before, after))
          .map(it -> withRecordedCalls(it, events, before))
          .filter(it -> !KeyEffects.isWithheld(after, it))
          .forEach(add);
    }
    effects.addAll(KeyEffects.changed(before, after));
    return effects;
  }

  /**
   * Tells an abandoned turn which of its calls may have been sent. They end in the same batch as
   * the turn, so each is in the earlier state or in that batch.
   */
  private static RunEffect withRecordedCalls(
      RunEffect effect, List<RunEvent> events, RunState before) {
    if (!(effect instanceof RunEffect.SendToSession(var session, SessionCommand.Abandon abandon))) {
      return effect;
    }
    return before.live().values().stream()
        .filter(
            it -> it.work() instanceof TaskState.Calling call && call.key().equals(abandon.key()))
        .findFirst()
        .<RunEffect>map(
            turn -> {
              List<String> calls = new ArrayList<>();
              turn.children()
                  .forEach(id -> before.get(id).asked().ifPresent(it -> calls.add(it.callId())));
              for (RunEvent event : events) {
                if (event instanceof RunEvent.ToolRequested it
                    && it.parent() == turn.id()
                    && !onlyWaits(it.id(), events)) {
                  calls.add(it.callId());
                }
              }
              return new RunEffect.SendToSession(
                  session, new SessionCommand.Abandon(abandon.key(), Optional.of(calls)));
            })
        .orElse(effect);
  }

  /** The session never hears of a wait that begins and ends in one batch. */
  private static boolean onlyWaits(long call, List<RunEvent> events) {
    return events.stream()
        .filter(it -> CallTimeline.callId(it).equals(Optional.of(call)))
        .allMatch(
            event ->
                switch (event) {
                  case RunEvent.CallHeld it -> it.attempt() == 0;
                  case RunEvent.CallDispatched _, RunEvent.CallSettled _, RunEvent.CallUnknown _ ->
                      false;
                  default -> true; // No other event sends a call or continues an earlier one.
                });
  }

  /**
   * A reviewed call whose task ends in the same batch is still sent. Only the state at its dispatch
   * says which guardrails the review has passed.
   */
  private static RunState stateFor(
      RunEvent event, List<RunEvent> events, RunState before, RunState after) {
    if (!(event instanceof RunEvent.CallDispatched call)
        || call.cleared().isEmpty()
        || call.kind() == CallKind.AGENT
        || before.begun().isEmpty()) {
      return after;
    }
    TaskExecution execution = after.live().get(call.id());
    if (execution != null && execution.work() instanceof TaskState.Calling) {
      return after;
    }
    RunState state = before;
    for (RunEvent earlier : events.subList(0, events.indexOf(event) + 1)) {
      state = state.after(earlier, before.startInfo().at()); // No effect depends on the time.
    }
    return state;
  }

  /** Returns the effects that must be repeated after recovery. All of them are idempotent. */
  public static List<RunEffect> pending(RunId run, TenantRules rules, RunState state) {
    TenantRules own = ReplayRules.of(rules, state.replay());
    Stream<RunEffect> ofTasks =
        state.live().values().stream()
            .sorted(Comparator.comparingLong(TaskExecution::id))
            .flatMap(execution -> pending(run, own, state, execution))
            .filter(it -> !KeyEffects.isWithheld(state, it))
            .flatMap(it -> ReplayEffects.confine(state, it));
    return Stream.concat(ofTasks, KeyEffects.pending(state).stream()).toList();
  }

  private static Stream<RunEffect> pending(
      RunId run, TenantRules rules, RunState state, TaskExecution execution) {
    return switch (execution.work()) {
      case TaskState.Listening _, TaskState.Consuming _ ->
          ListenEventApplier.subscribe(state, execution.id()).stream();
      case TaskState.Emitting work ->
          Stream.of(new RunEffect.Publish(key(run, execution), work.event()));
      case TaskState.Calling work when work.kind() == CallKind.AGENT ->
          Stream.concat(
              AgentMessageBuilder.messageEffect(run, rules, state, execution.id()),
              WaitNotices.of(run, state, execution.id())
                  .filter(_ -> !execution.children().isEmpty())
                  .stream());
      case TaskState.Calling work when work.kind() == CallKind.WORKFLOW ->
          // A child inherits the doubt, so it waits until the run has recorded the restore.
          state.replay().isEmpty() && RestoreRules.predatesRestore(rules, state)
              ? Stream.of()
              : ChildRunEffects.pending(run, state, execution, work);
      case TaskState.CancellingChild work ->
          Stream.of(ChildRunEffects.cancel(run, state, execution.task(), work));
      case TaskState.Abandoned _ -> Stream.of();
      case TaskState.Fresh _,
          TaskState.Sequence _,
          TaskState.Loop _,
          TaskState.Forking _,
          TaskState.Trying _ ->
          Stream.of();
      case TaskState.Extending _ -> Stream.of();
      case TaskState.Returned _ -> answerAgent(run, rules, execution.id(), state).stream();
      case TaskState.Waiting _, TaskState.Approving _, TaskState.Calling _, TaskState.Held _ ->
          Stream.of();
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          Stream.of();
    };
  }

  private static String key(RunId run, TaskExecution execution) {
    return run.id() + "-" + execution.id();
  }

  private static Stream<RunEffect> of(
      RunId run, TenantRules rules, RunEvent event, RunState before, RunState after) {
    return switch (event) {
      case RunEvent.CallDispatched dispatched when dispatched.kind() == CallKind.AGENT ->
          AgentMessageBuilder.messageEffect(run, rules, after, dispatched.id());
      case RunEvent.CallDispatched dispatched when dispatched.kind() == CallKind.WORKFLOW ->
          ChildRunEffects.dispatched(run, dispatched, after);
      case RunEvent.CallDispatched dispatched when dispatched.kind() == CallKind.JOB -> Stream.of();
      case RunEvent.CallDispatched dispatched when dispatched.standsForOriginal() -> Stream.of();
      case RunEvent.CallDispatched dispatched -> Stream.of(send(run, rules, dispatched, after));
      case RunEvent.CallProbed probed -> probe(run, rules, probed, after).stream();
      case RunEvent.EventEmitted emitted ->
          Stream.of(new RunEffect.Publish(run.id() + "-" + emitted.id(), emitted.event()));
      case RunEvent.ListenStarted started ->
          ListenEventApplier.subscribe(after, started.id()).stream();
      case RunEvent.EventReceived received ->
          ListenEventApplier.effect(run, received, after).stream();
      case RunEvent.EventProcessed processed when processed.last() ->
          Stream.of(new RunEffect.Unsubscribe(run.id() + "-" + processed.id()));
      case RunEvent.EventProcessed _ -> Stream.of();
      case RunEvent.RunFaulted _ -> ChildRunEffects.reportToParent(run, before, after);
      case RunEvent.RunRetried _ ->
          before.live().keySet().stream()
              .flatMap(id -> ListenEventApplier.subscribe(after, id).stream());
      case RunEvent.CallSettled settled -> settled(run, rules, settled, before, after);
      case RunEvent.ToolRefused refused -> answerAgent(run, rules, refused.id(), after).stream();
      case RunEvent.RunFrozen _, RunEvent.CallHeld _ -> Stream.of();
      case RunEvent.RunQueued _, RunEvent.RunPlaced _ -> Stream.of();
      case RunEvent.RunAdmitted _ ->
          before.live().values().stream()
              .flatMap(it -> pending(run, rules, before, it))
              .filter(it -> KeyEffects.isWithheld(before, it));
      // Deliver the tool results that were withheld from agents during the freeze.
      case RunEvent.RunThawed _ ->
          after.live().keySet().stream().flatMap(id -> answerAgent(run, rules, id, after).stream());
      case RunEvent.TaskFaulted faulted -> abandon(run, faulted.id(), before).stream();
      case RunEvent.TaskCancelled cancelled -> abandon(run, cancelled.id(), before).stream();
      case RunEvent.ChildPinned pinned -> ChildRunEffects.pinned(run, pinned.id(), after, false);
      case RunEvent.RunCompleted _, RunEvent.RunCancelled _ ->
          ChildRunEffects.reportToParent(run, before, after);
      case RunEvent.RunStarted _, RunEvent.RunSuspended _, RunEvent.RunResumed _ -> Stream.of();
      case RunEvent.RunDeleted _, RunEvent.RunErased _ -> Stream.of();
      case RunEvent.TaskStarted _, RunEvent.TaskSkipped _ -> Stream.of();
      case RunEvent.ChildReleased it -> ChildRunEffects.released(run, it.run(), after);
      case RunEvent.TaskCompleted _, RunEvent.IterationStarted _ -> Stream.of();
      case RunEvent.ErrorCaught _,
          RunEvent.RetryScheduled _,
          RunEvent.TaskRetried _,
          RunEvent.WaitStarted _ ->
          Stream.of();
      case RunEvent.TaskExtended _,
          RunEvent.ExtensionStarted _,
          RunEvent.TaskEntered _,
          RunEvent.TaskReturned _ ->
          Stream.of();
      case RunEvent.ToolRequested _, RunEvent.CallUnknown _, RunEvent.CallResolved _ -> Stream.of();
      case RunEvent.CallGuarded _, RunEvent.JobAsked _, RunEvent.JobRecalled _ -> Stream.of();
      case RunEvent.OfApproval _, RunEvent.GrantUsed _, RunEvent.OfJobLease _ -> Stream.of();
      case RunEvent.ItemStarted _, RunEvent.ItemCompleted _, RunEvent.ItemFaulted _ -> Stream.of();
      case RunEvent.CallJudged _, RunEvent.CallAnswered _, RunEvent.CallLeased _ -> Stream.of();
      case RunEvent.ReplayStarted _, RunEvent.CallReplayed _ -> Stream.of();
      case RunEvent.RunLabelled _, RunEvent.RunCompensating _, RunEvent.CompensationStarted _ ->
          Stream.of();
      case RunEvent.CompensationCompleted _, RunEvent.CompensationFaulted _ -> Stream.of();
      case RunEvent.CompensationDeferred _, RunEvent.CompensationRegistered _ -> Stream.of();
      case RunEvent.CompensationsReopened _, RunEvent.OfRestore _ -> Stream.of();
      case RunEvent.RunMigrated _, RunEvent.RunForked _ -> Stream.of();
    };
  }

  private static RunEffect send(
      RunId run, TenantRules rules, RunEvent.CallDispatched call, RunState after) {
    return new RunEffect.SendCall(
        new Perform(
            run,
            call.key(),
            call.attempt(),
            Mode.SEND,
            call.kind(),
            call.kind() == CallKind.MODEL
                ? ModelCallHandler.executorArguments(call, after, rules)
                : AgentSearchArguments.of(call, after),
            toolOf(call, after),
            call.leaseUntil(),
            CallBilling.billFor(run, rules, after, call),
            GuardrailSelector.forDispatch(rules, after, call),
            mayHaveTakenEffect(after, call.id()),
            Optional.empty(),
            Optional.of(CallTracing.parent(run, after, call.id())),
            Optional.of(owner(after, call.id())),
            earlierCalls(run, call, after),
            CallTracing.callId(after, call.id()),
            RestoreState.describe(after, call.id(), call.key())));
  }

  private static Optional<Perform.EarlierCalls> earlierCalls(
      RunId run, RunEvent.CallDispatched call, RunState state) {
    var server = toolOf(call, state).flatMap(McpToolMetadata::serverOf);
    TaskExecution execution = state.live().get(call.id());
    if (server.isEmpty() || execution == null || ActionScopes.isDirectCall(state.startInfo())) {
      return Optional.empty();
    }
    boolean hasCalled = state.startInfo().hasCalled(server.get());
    var session =
        ActionScopes.of(run, state, state.get(execution.parent())).filter(ActionScope::isSession);
    boolean isWorkflowCall = execution.asked().isEmpty() && !ActionScopes.isJob(state.startInfo());
    return Optional.of(new Perform.EarlierCalls(hasCalled, session, isWorkflowCall));
  }

  /** Returns the idempotent effect that sends a tool call's outcome to the agent's session. */
  public static Optional<RunEffect> answerAgent(
      RunId run, TenantRules rules, long id, RunState state) {
    TaskExecution execution = state.live().get(id);
    if (execution == null
        || execution.asked().isEmpty()
        || RunWaits.isOneWay(execution)
        || JobEventApplier.delivery(execution).isPresent()
        || !(execution.work() instanceof TaskState.Returned returned)
        || FreezeRules.withholdsResult(rules, state, execution)) {
      return Optional.empty();
    }
    TaskExecution.ToolCallOrigin asked = execution.asked().get();
    String key = run.id() + "-" + execution.parent();
    Outcome outcome =
        EndUserOutcomes.of(rules, state.startInfo(), asked.tool(), returned.outcome());
    List<String> edits =
        RunWaits.awaited(state, execution)
            .flatMap(
                it ->
                    it.id() != id && it.asked().flatMap(origin -> origin.edited()).isPresent()
                        ? Stream.of(key(run, it))
                        : it.work() instanceof TaskState.Returned(Outcome ended)
                            ? ended.edits().stream()
                            : Stream.empty())
            .toList();
    var settled =
        new SessionCommand.ToolSettled(
            key, asked.callId(), outcome.withEdits(edits), asked.edited());
    return Optional.of(new RunEffect.SendToSession(asked.session(), settled));
  }

  private static Optional<RunEffect> abandon(RunId run, long id, RunState before) {
    TaskExecution execution = before.live().get(id);
    if (execution == null) {
      return Optional.empty();
    }
    return switch (execution.work()) {
      case TaskState.Listening work -> Optional.of(new RunEffect.Unsubscribe(work.subscription()));
      case TaskState.Consuming work when !work.closed() ->
          Optional.of(new RunEffect.Unsubscribe(work.subscription()));
      case TaskState.Consuming _ -> Optional.empty();
      case TaskState.Calling work when work.kind() == CallKind.AGENT ->
          Optional.of(
              new RunEffect.SendToSession(
                  AgentMessageTree.session(run, id, work), new SessionCommand.Abandon(work.key())));
      case TaskState.Calling work when work.kind() == CallKind.WORKFLOW ->
          ChildRunEffects.cancelAwaited(run, before, execution.task(), work);
      case TaskState.Fresh _,
          TaskState.Sequence _,
          TaskState.Loop _,
          TaskState.Forking _,
          TaskState.Trying _ ->
          Optional.empty();
      case TaskState.Extending _ -> Optional.empty();
      case TaskState.Waiting _,
          TaskState.Emitting _,
          TaskState.Approving _,
          TaskState.Calling _,
          TaskState.Returned _ ->
          Optional.empty();
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          Optional.empty();
      case TaskState.Leaving _, TaskState.Held _ -> Optional.empty();
    };
  }

  /** Prefers the event's tool, because two calls in one batch can have different accounts. */
  private static Optional<ToolDefinition> toolOf(RunEvent.CallDispatched call, RunState state) {
    return call.kind() == CallKind.TOOL
        ? call.tool().or(() -> Optional.ofNullable(state.tools().get(call.target())))
        : Optional.empty();
  }

  private static boolean mayHaveTakenEffect(RunState state, long id) {
    TaskExecution execution = state.live().get(id);
    return execution != null
        && execution.work() instanceof TaskState.Calling call
        && call.doubts() > 0;
  }

  private static Optional<RunEffect> probe(
      RunId run, TenantRules rules, RunEvent.CallProbed event, RunState after) {
    TaskExecution execution =
        AbandonedCalls.find(after, event.key()).orElse(after.live().get(event.id()));
    return execution != null && execution.work().sentCall() instanceof TaskState.Calling work
        ? Optional.of(
            new RunEffect.SendCall(
                new Perform(
                    run,
                    event.key(),
                    event.attempt(),
                    Mode.PROBE,
                    work.kind(),
                    work.arguments(),
                    work.tool(),
                    event.leaseUntil(),
                    Optional.empty(),
                    GuardrailSelector.forCall(rules, after, execution.id(), work.target(), false),
                    false,
                    RestoreState.sentUntil(after, execution, work),
                    Optional.of(CallTracing.parent(run, after, event.id())),
                    Optional.of(owner(after, execution.id())),
                    Optional.empty(),
                    Optional.empty(),
                    RestoreState.describe(after, execution.id(), event.key()))))
        : Optional.empty();
  }

  private static Stream<RunEffect> settled(
      RunId run, TenantRules rules, RunEvent.CallSettled event, RunState before, RunState after) {
    TaskExecution execution = after.live().get(event.id());
    if (execution == null
        || execution.asked().isEmpty()
        || JobEventApplier.delivery(execution).isPresent()) {
      return Stream.empty();
    }
    if (PlanningCalls.isPlanning(execution)) {
      // The requests that waited for the plan are not journalled, so the sessions repeat them.
      return PlanningCalls.openAgentCalls(after, execution.parent())
          .map(it -> AgentMessageTree.session(run, it.id(), (TaskState.Calling) it.work()))
          .map(to -> new RunEffect.SendToSession(to, new SessionCommand.Wake(Long.MAX_VALUE)));
    }
    List<RunEffect> effects = new ArrayList<>();
    if (event.settledBy().equals("deadline")) {
      abandon(run, event.id(), before).ifPresent(effects::add);
    }
    answerAgent(run, rules, event.id(), after).ifPresent(effects::add);
    // Resend the next message, because a session ignores one that overtook this message.
    AgentMessageTree.openBetweenSameAgents(after, execution)
        .filter(it -> before.live().containsKey(it.id()))
        .limit(1)
        .flatMap(it -> AgentMessageBuilder.messageEffect(run, rules, after, it.id()))
        .forEach(effects::add);
    return effects.stream();
  }

  /**
   * Stops a session that still works on a call which its run has abandoned. It missed the notice
   * and would wait forever.
   */
  public static Optional<RunEffect> abandonOrphan(RunState state, SessionId session, String key) {
    Long id = Longs.tryParse(key.substring(key.lastIndexOf('-') + 1));
    return id != null
            && id < state.nextSeq()
            && Optional.ofNullable(state.live().get(id)).filter(AgentMessageTree::isOpen).isEmpty()
        ? Optional.of(new RunEffect.SendToSession(session, new SessionCommand.Abandon(key)))
        : Optional.empty();
  }

  /** A request to a job may come from another caller than the one that opened it. */
  private static Owner owner(RunState state, long id) {
    return Optional.ofNullable(state.live().get(id))
        .flatMap(
            it ->
                it.work() instanceof TaskState.Abandoned call
                    ? call.caller()
                    : JobCallCaller.of(it))
        .map(Caller::owner)
        .or(() -> state.begun().map(RunStartInfo::owner))
        .orElse(Owner.ADMINISTRATORS);
  }

  /**
   * Marks an agent's search of memories for its executor. The mark is not journalled, so that a
   * replay finds the call in earlier recordings.
   */
  private static final class AgentSearchArguments {
    /** Returns the arguments of any other call unchanged. */
    static JsonNode of(RunEvent.CallDispatched call, RunState state) {
      ToolDefinition tool = state.tools().get(call.target());
      TaskExecution execution = state.live().get(call.id());
      boolean isSearch =
          call.target().equals(InternalTools.SEARCH)
              && tool != null
              && InternalTools.isInternal(tool);
      boolean isAgentSearch = isSearch && execution != null && execution.asked().isPresent();
      return isAgentSearch && call.arguments() instanceof ObjectNode it
          ? it.deepCopy().put(InternalTools.ANSWERS_FIRST, true)
          : call.arguments();
    }
  }

  /**
   * Removes approvers, rules and reasons from the outcomes that an agent gets while it talks to the
   * holder of a browser token, because its model could repeat them. The run's history keeps them.
   * It is pure.
   */
  private static final class EndUserOutcomes {
    /** The rule that stands for every other, so that the outcome still counts as a refusal. */
    private static final String RULE = "undisclosed";

    /** Returns the outcome as the run's agents may see it. */
    static Outcome of(TenantRules rules, RunStartInfo startInfo, String tool, Outcome outcome) {
      if (!startInfo.repliesToBrowser()) {
        return outcome;
      }
      return switch (outcome) {
        // An agent or a crew may have acted before a rule stopped it, so its failure is no refusal.
        case Outcome.Failed it
            when InternalTools.isDelegation(tool)
                && !it.wasRefused()
                && describeRefusal(it).isPresent() ->
            new Outcome.Failed(
                    "runtime", it.status(), "A step of the work was not allowed.", Optional.empty())
                .withCode(it.errorCode());
        case Outcome.Failed it ->
            describeRefusal(it)
                .<Outcome>map(
                    text ->
                        CallEventApplier.refusal(text + told(rules, it), "", RULE)
                            .withCode(it.errorCode()))
                .orElse(it);
        case Outcome.Succeeded it when HeldResults.isWithheld(it.result()) ->
            new Outcome.Succeeded(
                HeldResults.withheld("The call was made, but its result cannot be shown."),
                it.usage());
        case Outcome.Succeeded _, Outcome.Unknown _, Outcome.Absent _ -> outcome;
      };
    }

    /** Returns the part of the reason that a rule's author has written for end users. */
    private static String told(TenantRules rules, Outcome.Failed failure) {
      String refusing = failure.error().flatMap(WorkflowError::rule).orElse("");
      // A rejection does not name the rules that asked.
      Predicate<String> isRule = it -> it.equals(refusing) || refusing.equals("tool-approvers");
      return rules.accessRules().policies().findTold(isRule, failure.detail()).stream()
          .map(" "::concat)
          .collect(Collectors.joining());
    }

    private static Optional<String> describeRefusal(Outcome.Failed failure) {
      if (failure.limited().isPresent() || failure.errorCode() == ErrorCode.CONNECTION_REQUIRED) {
        return Optional.of("This call cannot be made at the moment.");
      }
      return failure
          .error()
          .flatMap(WorkflowError::rule)
          .map(
              rule ->
                  rule.equals("tool-approvers")
                      ? "This call was not approved, so it was not made."
                      : "This call is not allowed.");
    }
  }

  /**
   * Computes the maximum consumption of a call and the scopes that pay for it. A call that no
   * budget covers has no bill, so the quota entity is not contacted. All methods are pure.
   */
  private static final class CallBilling {
    static Optional<Bill> billFor(
        RunId run, TenantRules rules, RunState state, RunEvent.CallDispatched call) {
      // Only the executor knows which model answers, and therefore what the call may cost.
      if (rules.limits().budgets().isEmpty() || call.kind() == CallKind.MODEL) {
        return Optional.empty();
      }
      if (call.tool().filter(it -> it.kind().equals(ClientTool.ANSWER_KIND)).isPresent()) {
        return Optional.empty(); // The call was counted when it was handed to the client.
      }
      if (PlanningCalls.isFactLookup(state, call.id())) {
        return Optional.empty(); // An exhausted budget must not turn into a rule's denial.
      }
      Map<String, String> path = path(run, state);
      path.put(Budget.TOOL, target(call));
      TaskExecution execution = state.live().get(call.id());
      String agent = execution == null ? "" : FreezeRules.requestingAgent(execution);
      if (!agent.isEmpty()) {
        path.put(Budget.AGENT, agent);
      }
      long millis =
          Optional.ofNullable(state.tools().get(call.target()))
              .filter(_ -> call.kind() == CallKind.TOOL)
              .map(tool -> tool.timeout())
              .orElse(Duration.ofSeconds(30))
              .toMillis();
      Bill bill =
          new Bill(run.tenant(), call.key(), path, new QuotaAmounts(1, 0, 0, millis))
              .withReplay(state.replay().isPresent())
              .withAncestors(
                  FreezeRules.namespaces(state.startInfo()),
                  state.startInfo().parent().flatMap(it -> it.root()))
              .paidBy(state.startInfo().owner());
      return Optional.of(bill).filter(rules.limits()::hasBudgetFor);
    }

    /**
     * Calls without a tool are named {@code call:http}, {@code call:openapi} or {@code run:shell}.
     */
    private static String target(RunEvent.CallDispatched call) {
      return TaskCall.of(call).map(TaskCall::name).orElse(call.target());
    }

    private static Map<String, String> path(RunId run, RunState state) {
      Map<String, String> path = new HashMap<>();
      path.put(Budget.RUN, run.id());
      path.put(Budget.NAMESPACE, state.startInfo().workflow().namespace());
      path.put(Budget.KEY, state.startInfo().startedBy());
      return path;
    }
  }
}
