package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.agent.ActionScopes;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.ExpressionVariables;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.PlannedRetry;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.SecretBindings;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.interpreter.task.CompensationHandler;
import io.signalbox.engine.run.interpreter.task.TaskCanceller;
import io.signalbox.engine.run.state.JobLeaseState;
import io.signalbox.engine.run.state.RunKey;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.SagaState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Handles the commands that start, suspend, resume, cancel, retry, delete and erase a run. */
record RunControlHandler(
    DecisionContext context, TaskCanceller canceller, CompensationHandler compensations) {
  /** A parent's retry takes effect once. A child that is already running only notes the attempt. */
  Optional<Refusal> decide(RunInput.Control control) {
    int attempt = control.parentAttempt();
    int cancelled =
        control
            .unstarted()
            .map(it -> it.labels().get(ReservedLabels.PARENT_ATTEMPT))
            .map(Integer::parseInt)
            .orElse(0);
    // A cancellation that has overtaken the parent's retry must keep it from taking effect.
    if (context.state().phase() instanceof RunPhase.Faulted
        && cancelled > context.state().startInfo().parentAttempt()) {
      noteAttempt(cancelled);
      return Optional.empty();
    }
    if (attempt == 0 || context.state().begun().isEmpty()) {
      return execute(control);
    }
    if (attempt <= context.state().startInfo().parentAttempt()) {
      return Optional.empty();
    }
    Optional<Refusal> refusal =
        RunViews.status(context.state()).ended() ? execute(control) : Optional.empty();
    if (refusal.isEmpty()) {
      noteAttempt(attempt);
    }
    return refusal;
  }

  /** Executes a command that has no caller, unless the run refuses it. */
  void tryDecide(RunInput.Control control) {
    var _ = decide(control);
  }

  RunKeyHandler keys() {
    return new RunKeyHandler(context);
  }

  private void noteAttempt(int attempt) {
    var label = Map.of(ReservedLabels.PARENT_ATTEMPT, String.valueOf(attempt));
    context.record(new RunEvent.RunLabelled("", label, List.of()));
  }

  private Optional<Refusal> execute(RunInput.Control control) {
    boolean running =
        context.state().phase() instanceof RunPhase.Running
            || context.state().phase() instanceof RunPhase.Queued;
    boolean suspended = context.state().phase() instanceof RunPhase.Suspended;
    boolean frozen = context.state().phase() instanceof RunPhase.Frozen;
    boolean allowed =
        switch (control.verb()) {
          case SUSPEND -> running || frozen;
          case RESUME -> suspended;
          case CANCEL -> running || suspended || frozen;
          case RETRY -> context.state().phase() instanceof RunPhase.Faulted;
          case DELETE -> isFinished(context.state());
          case ERASE ->
              isFinished(context.state()) && !(context.state().phase() instanceof RunPhase.Erased);
        };
    if (!allowed) {
      boolean isErased = context.state().phase() instanceof RunPhase.Erased;
      String status = isErased ? "erased" : RunViews.status(context.state()).text();
      String verb = control.verb().name().toLowerCase(Locale.ROOT);
      String detail = "A run that is " + status + " cannot be asked to " + verb + ".";
      if (control.verb() == Verb.ERASE) {
        detail += " Cancel run " + context.run().id() + " or wait for its end first.";
      }
      return Optional.of(new Refusal.Conflict(detail).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    // A task has kept all its calls, so its retry needs no plan.
    if (control.verb() == Verb.RETRY && isRetriableTask()) {
      context.record(
          new RunEvent.RunRetried(
              control.by(), Optional.empty(), Optional.empty(), Optional.empty()));
      context.scheduleAll();
      return keys().onContinued(RunKey.latest(context.state()));
    }
    Optional<String> conflict =
        control.verb() == Verb.RETRY && ActionScopes.isJob(context.state().startInfo())
            ? Optional.of(
                "A job cannot be retried, because it would forget its calls and repeat them. Check its history, and continue in a job with a new name.")
            : compensationConflict(context.state(), control);
    if (conflict.isPresent()) {
      return Optional.of(
          new Refusal.Conflict(conflict.get()).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    if (continuesCompensations(control) && !context.atLeast(13)) {
      return Optional.of(
          new Refusal.Conflict(
                  "The retry of a failed compensation needs format level 13. Ask the gateway's operator to run `signalbox server upgrade finalize`.")
              .withCode(ErrorCode.UPGRADE_NOT_FINALIZED));
    }
    Optional<Refusal> refusedRetry =
        control.verb() == Verb.RETRY
            ? RunInputValidator.checkInput(
                    context.definition(), context.state().startInfo().input())
                .or(() -> checkPlan(control))
            : Optional.empty();
    if (refusedRetry.isPresent()) {
      return refusedRetry;
    }
    switch (control.verb()) {
      case SUSPEND ->
          context.record(
              new RunEvent.RunSuspended(control.by(), control.reason(), Optional.empty()));
      case RESUME ->
          context.record(
              new RunEvent.RunResumed(control.by(), context.state().phase().pausedSince()));
      case CANCEL -> cancel(control);
      case RETRY -> retry(control, (PlannedRetry.Ready) control.planned().orElseThrow());
      case DELETE ->
          context.record(
              new RunEvent.RunDeleted(
                  control.by(), control.reason(), RunViews.status(context.state())));
      case ERASE ->
          context.record(new RunEvent.RunErased(control.by(), control.reason().orElse("")));
    }
    context.scheduleAll();
    return control.verb() == Verb.RETRY
        ? keys().onContinued(RunKey.latest(context.state()))
        : Optional.empty();
  }

  /** A task that found its queue full has not begun, so it has no calls to forget. */
  private boolean isRetriableTask() {
    return JobLeaseState.openTask(context.state()).isPresent()
        || (JobLeaseState.isTask(context.state())
            && context.state().phase() instanceof RunPhase.Faulted it
            && it.error().code().equals(ErrorCode.QUEUE_FULL.asField()));
  }

  /** Suspends a run that lost rows in a database failover, unless it has ended. */
  void suspendAfterLoss(RunInput.RowsLost lost) {
    if (!RunViews.status(context.state()).ended()) {
      int skipped =
          Math.clamp(lost.nextSeq() - context.state().nextSeq(), 0, Integer.MAX_VALUE - 1);
      context.record(
          new RunEvent.RunSuspended(
              "system:failover", Optional.of(lost.reason()), Optional.of(skipped)));
    }
  }

  /** Returns whether the run has ended and has no child runs left to cancel. */
  private static boolean isFinished(RunState state) {
    return RunViews.status(state).ended()
        && state.index().children() == 0
        && !(state.phase() instanceof RunPhase.Deleted);
  }

  /** Returns the reason why the retry cannot follow its plan, if it cannot. */
  private Optional<Refusal> checkPlan(RunInput.Control control) {
    PlannedRetry planned = control.planned().orElse(null);
    if (planned instanceof PlannedRetry.Refused it) {
      return Optional.of(new Refusal.Conflict(it.reason()).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    if (!(planned instanceof PlannedRetry.Ready ready)
        || !context.state().live().keySet().containsAll(ready.restarted())
        || !ready.faultedAt().equals(RunViews.endTime(context.state().phase()))) {
      return Optional.of(
          new Refusal.TooBusy(
              "The run has changed while its history was read. Retry shortly.",
              Duration.ofSeconds(1)));
    }
    if (control.faultedAt().isPresent() && !control.faultedAt().equals(ready.faultedAt())) {
      String stale =
          "The run has failed again since this retry was requested. Check its new error.";
      return Optional.of(new Refusal.Conflict(stale).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    return Optional.empty();
  }

  private void retry(RunInput.Control control, PlannedRetry.Ready planned) {
    WorkflowError error = ((RunPhase.Faulted) context.state().phase()).error();
    boolean onlyUndoes = continuesCompensations(control);
    if (onlyUndoes) {
      compensations.reopenFailed();
    }
    planned
        .restarted()
        .forEach(
            id -> canceller.cancel(context.state().get(id), "the retry starts at an earlier task"));
    var deadlines = Optional.of(restartedDeadlines());
    var plan = Optional.of(planned.plan());
    context.record(new RunEvent.RunRetried(control.by(), control.task(), deadlines, plan));
    // A workflow that has raised its error after a compensate task does not go on either.
    if (onlyUndoes && context.state().saga().cause().isEmpty()) {
      compensations.fault(error);
    }
  }

  private boolean continuesCompensations(RunInput.Control control) {
    return control.verb() == Verb.RETRY
        && RetryPlanner.continuesCompensations(
            context.state(), control.task(), control.parentAttempt());
  }

  /** Returns the reason that a compensating or compensated run refuses the command, if it does. */
  private Optional<String> compensationConflict(RunState state, RunInput.Control control) {
    if (state.saga().cause().isEmpty() || continuesCompensations(control)) {
      return Optional.empty();
    }
    return switch (control.verb()) {
      case SUSPEND, RESUME, DELETE, ERASE -> Optional.empty();
      case CANCEL -> Optional.of("The run is already compensating and will end afterwards.");
      case RETRY ->
          Optional.of(
              SagaState.isUnfinished(state)
                  ? "The run has compensated its tasks, and a retry only continues the compensations that failed. Retry it without a task."
                  : "The run has compensated its tasks. Start a new run, or fork this one from an earlier point.");
    };
  }

  private void cancel(RunInput.Control control) {
    if (compensations.isRequiredToCancel()) {
      compensations.cancel(control.by(), control.reason());
      return;
    }
    context.state().live().values().stream()
        .sorted(Comparator.comparingLong(TaskExecution::id).reversed())
        .filter(
            execution ->
                execution.id() != RunState.ROOT && !(execution.work() instanceof TaskState.Leaving))
        .forEach(execution -> canceller.cancel(execution, "the run was cancelled"));
    context.record(new RunEvent.RunCancelled(control.by(), control.reason()));
  }

  /** Returns the deadlines with which a faulted run continues, counted from now. */
  private Map<Long, Instant> restartedDeadlines() {
    Map<Long, Instant> deadlines = new HashMap<>();
    for (TaskExecution execution : context.state().live().values()) {
      // A task that has ended cannot time out, although its child or its call may still be open.
      timeoutOf(execution)
          .filter(_ -> !(execution.work() instanceof TaskState.Leaving))
          .ifPresent(timeout -> deadlines.put(execution.id(), context.now().plus(timeout)));
    }
    return deadlines;
  }

  private Optional<Duration> timeoutOf(TaskExecution execution) {
    if (execution.id() == RunState.ROOT && context.state().saga().cause().isPresent()) {
      return Optional.empty(); // The workflow's timeout does not limit its compensations.
    }
    Optional<JsonNode> declared =
        execution.id() == RunState.ROOT
            ? context.definition().timeout()
            : Optional.ofNullable(context.definition().steps().get(execution.task()))
                .flatMap(WorkflowStep::timeout);
    try {
      return declared.map(
          it -> context.duration(it, execution.input(), context.variables(execution)));
    } catch (ExpressionException | IllegalArgumentException e) {
      // Fall back to the previous duration.
      return execution.deadline().map(at -> Duration.between(execution.startedAt(), at));
    }
  }

  // Starting. A run whose input is invalid starts and faults in the same batch.

  Optional<Refusal> onStart(RunInput.Start start) {
    if (!(context.state().phase() instanceof RunPhase.Unstarted)) {
      return Optional.of(
          new Refusal.Conflict(
                  "A run with this id was started before. If it is not yours, choose another id.")
              .withCode(ErrorCode.RUN_ALREADY_EXISTS));
    }
    begin(start.command(), start.tag(), start.inherited());
    new RestoreRules(context).onStarted(start.command());
    start.lost().ifPresent(lost -> suspendAfterLoss(lost));
    // A frozen run must not replace another one, so the freeze comes first.
    FreezeRules.applyFreezes(context);
    keys().onStarted();
    return keys().checkFormat();
  }

  /** Creates a child whose cancellation has overtaken its start, and returns whether it did. */
  boolean tryStartCancelled(RunInput.Control control) {
    if (control.unstarted().isEmpty() || !(context.state().phase() instanceof RunPhase.Unstarted)) {
      return false;
    }
    StartRun order = control.unstarted().get();
    recordStart(order, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    context.record(new RunEvent.RunCancelled(control.by(), control.reason()));
    return true;
  }

  private void begin(StartRun request, String secretTag, Optional<InheritedCalls> inherited) {
    Optional<String> tag =
        SecretBindings.needsTag(context.definition()) && !secretTag.isEmpty()
            ? Optional.of(secretTag)
            : Optional.empty();
    Optional<JsonNode> value = Optional.empty();
    Optional<Instant> deadline = Optional.empty();
    Optional<WorkflowError> error = Optional.empty();
    Map<String, JsonNode> variables =
        ExpressionVariables.forWorkflowInput(
            context.run(), context.definition(), request.input(), context.now());
    SecretBindings.bind(variables, context.definition(), tag);
    String at = "/input/schema";
    try {
      context.validateSchema("", "input", request.input());
      AgentMessageBuilder.validateCrewInput(request.workflow().namespace(), request.input());
      at = "/input/from";
      var filter = context.definition().inputFrom();
      value = filter.map(from -> Expressions.evaluateFilter(from, request.input(), variables));
      JsonNode input = value.orElse(request.input());
      at = "/timeout";
      var limit = context.definition().timeout();
      deadline =
          limit.map(timeout -> context.now().plus(context.duration(timeout, input, variables)));
    } catch (ExpressionException | IllegalArgumentException e) {
      error = Optional.of(WorkflowErrors.of(e, at));
    }
    recordStart(request, value, deadline, tag, inherited);
    error.ifPresentOrElse(
        failure -> context.record(new RunEvent.RunFaulted(failure)),
        () -> context.schedule(RunState.ROOT));
  }

  private void recordStart(
      StartRun request,
      Optional<JsonNode> value,
      Optional<Instant> deadline,
      Optional<String> tag,
      Optional<InheritedCalls> inherited) {
    context.record(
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
            RunCallers.atStart(request, context),
            request.trace(),
            inherited.map(it -> it.withRetried(request.followsRetry())),
            context.rules().hasSafeDefaults() || context.definition().hasSafeDefaults()));
    request.replay().ifPresent(it -> context.record(new RunEvent.ReplayStarted(it)));
  }
}
