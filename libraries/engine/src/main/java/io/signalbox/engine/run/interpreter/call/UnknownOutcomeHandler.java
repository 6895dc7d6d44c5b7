package io.signalbox.engine.run.interpreter.call;

import io.signalbox.engine.run.interpreter.decision.AccountSelector;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.CallSideEffects;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.engine.run.state.TaskState.Stage;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Handles calls that were sent but whose effect is unknown. */
public record UnknownOutcomeHandler(
    DecisionContext context,
    CallGate gate,
    CallRecorder recorder,
    CallSettler settler,
    TaskCompleter completer) {
  /** Attempts that certainly had no effect may be made this many times more often. */
  private static final int HARMLESS_ATTEMPTS_FACTOR = 10;

  private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  private static final int MAX_FACT_ATTEMPTS = 3;

  /** The pointer of the workflow's list of tasks, which stands for each of them. */
  private static final String ANY_TASK = "/do";

  /** Records an unknown outcome and applies the call's declared policy. */
  public void applyPolicy(TaskExecution execution, TaskState.Calling call, String reason) {
    applyPolicy(execution, call, reason, ErrorCode.OUTCOME_UNKNOWN, Duration.ZERO);
  }

  /**
   * Handles a missing or inconclusive response. If that happens repeatedly, the next attempt backs
   * off.
   */
  void onResponseLost(
      TaskExecution execution, TaskState.Calling call, String reason, ErrorCode code) {
    boolean repeated = call.doubts() > 0 && (call.kind() == CallKind.TOOL || reliesOnKey(call));
    applyPolicy(
        execution, call, reason, code, repeated ? backoff(call, Optional.empty()) : Duration.ZERO);
  }

  private void applyPolicy(
      TaskExecution execution,
      TaskState.Calling call,
      String reason,
      ErrorCode code,
      Duration delay) {
    // Attempts that found the service unavailable had no effect and do not count.
    int attempts =
        reliesOnKey(call)
            ? call.doubts() + 1
            : Math.max(Math.min(call.doubts() + 1, call.attempt()), countedAttempts(call));
    // A probe under another account would not find the call's effect.
    boolean cannotProbe =
        call.onUnknownOutcome() == OnUnknownOutcome.PROBE
            && call.tool().filter(new AccountSelector(context, execution)::hasChanged).isPresent();
    var restore = new RestoreRules(context);
    OnUnknownOutcome declared =
        restore.isUnrecorded(execution, call)
            ? restore.choosePolicy(execution, call)
            : call.onUnknownOutcome();
    OnUnknownOutcome policy =
        attempts < context.bounds().attempts() && !cannotProbe ? declared : OnUnknownOutcome.ASK;
    recorder.recordUnknown(execution, call.key(), policy, reason, code);
    switch (policy) {
      case IDEMPOTENT -> {
        if (delay.isZero()) {
          resend(execution, call, CallRecorder.HARMLESS_RESEND);
        } else {
          recorder.holdUnknown(execution, call, reason, delay);
        }
      }
      case PROBE -> recorder.probe(execution, call);
      case ASK -> {}
      case FAIL -> {
        var unknown = new Outcome.Unknown("the outcome is unknown: " + reason).withCode(code);
        settler.settle(execution, call, unknown, "policy");
      }
    }
  }

  /**
   * The attempts that a tool may spend on waiting for its service do not count towards the limit.
   */
  private static int countedAttempts(TaskState.Calling call) {
    return call.attempt() - ServiceWait.of(call).retries();
  }

  /** Retries later, because this failure shows nothing about the earlier attempts. */
  void retryLater(TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    String reason = CallRecorder.EARLIER_ATTEMPT_PREFIX + failed.detail();
    boolean forbidden = failed.error().flatMap(WorkflowError::rule).isPresent();
    if (!forbidden
        && countedAttempts(call) < context.bounds().attempts() * HARMLESS_ATTEMPTS_FACTOR) {
      recorder.holdUnknown(execution, call, reason, backoff(call, failed.retryAfter()));
    } else {
      recorder.referToPerson(execution, call.key(), reason);
    }
  }

  /**
   * Returns whether the service deduplicates the call by its key, so that another key could repeat
   * its effect.
   */
  public static boolean reliesOnKey(TaskState.Calling call) {
    return call.onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT
        && call.kind() != CallKind.PROCESS
        && CallSideEffects.hasSideEffects(call);
  }

  /**
   * Returns a backoff that doubles up to one minute, plus up to 50% jitter derived from the call's
   * key. The service may request a longer one, up to a fixed maximum.
   */
  private static Duration backoff(TaskState.Calling call, Optional<Duration> retryAfter) {
    long minMillis = Math.min(60_000, 1_000L << Math.min(call.attempt(), 6));
    Duration computed =
        Duration.ofMillis(minMillis + Math.floorMod(call.key().hashCode(), minMillis / 2));
    Duration asked = retryAfter.filter(it -> it.compareTo(computed) > 0).orElse(computed);
    return asked.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : asked;
  }

  /**
   * Handles a probe that found nothing. The result is only trusted if the probe began when the last
   * request could no longer be in transit.
   */
  public void onProbeAbsent(TaskExecution execution, TaskState.Calling call) {
    Instant probedAt = call.leaseUntil().minus(CallRecorder.probeLease(call.attempt() - 1));
    Optional<Instant> sentUntil = RestoreState.sentUntil(context.state(), execution, call);
    if (call.kind() == CallKind.TOOL && sentUntil.filter(probedAt::isBefore).isPresent()) {
      Duration remaining = Duration.between(context.now(), sentUntil.orElseThrow());
      recorder.holdUnknown(
          execution,
          call,
          "the probe found nothing yet, but the request may still be in transit",
          remaining.isPositive() ? remaining : Duration.ofMillis(1));
    } else {
      if (call.kind() == CallKind.TOOL) {
        new RestoreRules(context).onAbsent(execution, call);
      }
      gate.resend(execution, call, "the probe found no trace of it");
    }
  }

  /**
   * Applies the policy of a held call that may have taken effect. Returns false if the call may be
   * sent again.
   */
  public boolean applyPolicyToHeld(TaskExecution execution, TaskState.Held held) {
    if (held.doubts() == 0) {
      return false;
    }
    if (new RestoreRules(context).isUnrecorded(execution, CallEventApplier.asCalling(held))) {
      applyPolicy(execution, CallEventApplier.asCalling(held), held.why());
      return true;
    }
    switch (held.onUnknownOutcome()) {
      case PROBE -> recorder.probe(execution, CallEventApplier.asCalling(held));
      case ASK -> recorder.referToPerson(execution, held.key(), held.why());
      case IDEMPOTENT, FAIL -> {
        return false;
      }
    }
    return true;
  }

  /** Sends the writes that have waited only because of a restore, once an operator allows that. */
  public void sendReleased() {
    Optional<RestoreState> restore = RestoreState.of(context.state());
    for (var due : new TreeMap<>(restore.map(RestoreState::doubted).orElse(Map.of())).entrySet()) {
      TaskExecution execution = context.state().live().get(due.getKey());
      if (context.isBatchFull() || !(context.state().phase() instanceof RunPhase.Running)) {
        return;
      }
      if (execution == null || !(execution.work() instanceof TaskState.Calling call)) {
        continue;
      }
      String reason = "an operator has released the copy of the database";
      if (restore.orElseThrow().stage() != RestoreState.Stage.RELEASED) {
        if (new RestoreRules(context).settlesItselfNow(execution, call)) {
          applyPolicy(execution, call, "an operator trusts the probable keys of restored writes");
        }
      } else if (due.getValue()) {
        String by = RestoreRules.RELEASE_ACTOR;
        context.record(
            new RunEvent.CallResolved(
                execution.id(), execution.task(), call.key(), "retry", by, reason));
        resend(execution, call, reason);
      } else {
        applyPolicy(execution, call, reason);
      }
    }
  }

  public void onRecovered(Set<String> inFlight) {
    for (TaskExecution execution : List.copyOf(context.state().live().values())) {
      if (execution.work() instanceof TaskState.Calling call
          && !call.kind().durable()
          && !inFlight.contains(call.key())) {
        String reason = "the gateway stopped while the call was in flight";
        onNoAnswer(execution, call, reason, ErrorCode.NODE_LOST);
      }
    }
    context.scheduleAll();
  }

  /** Handles a call whose lease expired or whose executor was lost. */
  public void onNoAnswer(
      TaskExecution execution, TaskState.Calling call, String reason, ErrorCode code) {
    // An executor reports the failures of a service, so this answer was lost within the gateway.
    if (PlanningCalls.isFactLookup(execution) && call.attempt() < MAX_FACT_ATTEMPTS) {
      gate.resend(execution, call, reason);
      return;
    }
    if (call.stage() == Stage.SENT && JobActions.lease(execution).isPresent()) {
      Optional<ActionLease> lease = JobActions.activeLease(execution);
      if (lease.isEmpty()) {
        onLeaseExpired(execution, call); // The function cannot have begun.
        return;
      }
      if (code == ErrorCode.NODE_LOST) {
        // The function outlives the gateway, and could not renew its lease in the meantime.
        recorder.lease(execution, lease.get().holder(), Optional.empty());
        return;
      }
    }
    switch (call.stage()) {
      case SENT -> applyPolicy(execution, call, reason, code, Duration.ZERO);
      case PROBING ->
          applyPolicy(execution, call, "no answer to the probe: " + reason, code, Duration.ZERO);
      case ASKING, TOLD -> {}
    }
  }

  public Optional<Refusal> onResolved(RunInput.Resolved resolution) {
    SortedMap<String, TaskExecution> asked = awaitingResolution(resolution.task());
    Optional<String> only = asked.size() == 1 ? Optional.of(asked.firstKey()) : Optional.empty();
    Optional<TaskExecution> found =
        resolution.call().or(() -> only).flatMap(key -> Optional.ofNullable(asked.get(key)));
    if (found.isEmpty()) {
      return Optional.of(
          new Refusal.Conflict(resolutionError(resolution, asked.keySet()))
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    TaskExecution execution = found.get();
    Optional<Outcome> outcome = outcome(resolution, JobActions.isAction(execution));
    if (execution.work() instanceof TaskState.Abandoned && outcome.isEmpty()) {
      return Optional.of(
          new Refusal.Conflict(
                  "The call's task has ended, so it cannot be sent again. Resolve it as succeeded or failed.")
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    TaskState.Calling call = (TaskState.Calling) execution.work().sentCall();
    if (outcome.isEmpty() && !resolution.outcome().equals("retry")) {
      return Optional.of(
          new Refusal.Invalid(
              "The outcome is not one of succeeded, failed, retry.",
              List.of(new ValidationError("/outcome", "must be succeeded, failed or retry"))));
    }
    if (outcome.isEmpty() && JobActions.isAction(execution) && isOwnProgram(resolution.by())) {
      return Optional.of(
          new Refusal.NotAllowed(
              "An agent cannot repeat its own interrupted action. Let a person resolve it, or declare the protected function idempotent.",
              "own-action"));
    }
    context.record(
        new RunEvent.CallResolved(
            execution.work() instanceof TaskState.Abandoned it ? it.id() : execution.id(),
            execution.task(),
            call.key(),
            resolution.outcome(),
            resolution.by(),
            resolution.reason()));
    if (execution.work() instanceof TaskState.Abandoned) {
      new AbandonedCallHandler(context).settle(execution, outcome.orElseThrow(), "person");
      return Optional.empty();
    }
    if (outcome.isEmpty()) {
      new RestoreRules(context).onAbsent(execution, call);
    }
    outcome.ifPresentOrElse(
        result -> settler.settle(execution, call, result, "person"),
        () -> resend(execution, call, "a person resolved it with a retry"));
    return Optional.empty();
  }

  /** Only a restore makes a process that is not awaited wait, and its task ends once it is sent. */
  private void resend(TaskExecution execution, TaskState.Calling call, String reason) {
    gate.resend(execution, call, reason);
    TaskExecution sent = context.state().live().get(execution.id());
    if (sent != null
        && sent.work() instanceof TaskState.Calling it
        && it.stage() == Stage.SENT
        && CallSideEffects.isUnawaitedProcess(it)) {
      completer.complete(sent, sent.input());
    }
  }

  private boolean isOwnProgram(String principal) {
    return !principal.startsWith(Owner.PERSON_PREFIX)
        && principal.equals(context.state().startInfo().owner().principal());
  }

  /** Returns a task's calls that wait for a person, by key. Parallel items share a task. */
  private SortedMap<String, TaskExecution> awaitingResolution(String task) {
    SortedMap<String, TaskExecution> asked = new TreeMap<>();
    for (TaskExecution execution : context.state().live().values()) {
      if ((task.equals(ANY_TASK) || execution.task().equals(task))
          && execution.work().sentCall() instanceof TaskState.Calling calling
          && calling.stage() == Stage.ASKING) {
        asked.put(calling.key(), execution);
      }
    }
    return asked;
  }

  private static String resolutionError(RunInput.Resolved resolution, Set<String> asked) {
    if (asked.isEmpty()) {
      return "No call of task " + resolution.task() + " has an unknown outcome.";
    }
    String problem =
        resolution
            .call()
            .map(call -> "The outcome of call " + call + " is not in question")
            .orElse("Several calls of task " + resolution.task() + " have an unknown outcome");
    return problem + "; name one in 'call': " + String.join(", ", asked) + ".";
  }

  private Optional<Outcome> outcome(RunInput.Resolved resolution, boolean isAction) {
    return switch (resolution.outcome()) {
      case "succeeded" ->
          Optional.of(new Outcome.Succeeded(resolution.result().orElse(Json.object()), Usage.NONE));
      case "failed" -> {
        String detail =
            context.state().startInfo().repliesToBrowser() || isAction
                ? "The call failed."
                : resolution.by() + " says it failed: " + resolution.reason();
        yield Optional.of(new Outcome.Failed("runtime", 500, detail, Optional.empty()));
      }
      default -> Optional.empty();
    };
  }

  // Handles responses that do not show whether the call took effect, such as a 502 or an unusable
  // result. The call's unknown-outcome policy decides. If an HTTP or process call declares no
  // policy, the response becomes an ordinary error that the workflow may catch.

  public void onResponse(TaskExecution execution, TaskState.Calling call, Outcome.Unknown unknown) {
    OnUnknownOutcome policy = call.onUnknownOutcome();
    if (policy == OnUnknownOutcome.FAIL || AmbiguousOutcomes.isToolErrorForModel(call, unknown)) {
      recordUnknown(execution, call, unknown);
      String reason = "the outcome is unknown: " + unknown.detail();
      var outcome = new Outcome.Unknown(reason, unknown.answer(), unknown.repeats());
      settler.settle(execution, call, outcome.withCode(unknown.errorCode()), "policy");
    } else if (unknown.repeats() && policy == OnUnknownOutcome.IDEMPOTENT) {
      recorder.referToPerson(execution, call.key(), unknown.detail(), unknown.errorCode());
    } else if (unknown.repeats() || unknown.answer().isEmpty()) {
      onResponseLost(execution, call, unknown.detail(), unknown.errorCode());
    } else if (hasNoDeclaredPolicy(execution, call)) {
      recordUnknown(execution, call, unknown);
      Outcome.Failed failure = unknown.answer().get();
      completer.fail(
          context.state().get(execution.id()),
          WorkflowErrors.standard(execution, failure),
          failure.retryAfter());
    } else if (call.doubts() > 0 && policy == OnUnknownOutcome.IDEMPOTENT) {
      retryLater(execution, call, unknown.answer().get());
    } else {
      onResponseLost(execution, call, unknown.detail(), unknown.errorCode());
    }
  }

  private void recordUnknown(
      TaskExecution execution, TaskState.Calling call, Outcome.Unknown unknown) {
    var code = unknown.errorCode().asField();
    String detail = unknown.detail();
    context.record(
        new RunEvent.CallUnknown(
            execution.id(), execution.task(), call.key(), OnUnknownOutcome.FAIL, detail, code));
  }

  private boolean hasNoDeclaredPolicy(TaskExecution execution, TaskState.Calling call) {
    return switch (call.kind()) {
      case HTTP, OPENAPI, PROCESS, A2A ->
          HttpCallHandler.declaredPolicy(context.step(execution.task())).isMissingNode();
      case TOOL, AGENT, APPROVAL, WORKFLOW, MODEL, JOB -> false;
    };
  }

  /**
   * Handles a lease that expired before the call was sent. It had no effect, whatever its policy.
   */
  public void onLeaseExpired(TaskExecution execution, TaskState.Calling call) {
    if (countedAttempts(call) < context.bounds().attempts()) {
      String why = "nothing was sent: its lease was over too soon";
      gate.send(execution, OutgoingCall.again(call, why, ErrorCode.LEASE_EXPIRED.asField()));
    } else {
      String detail =
          "nothing was sent: the lease was over before each of "
              + call.attempt()
              + " attempts; the node is overloaded, or its clock is wrong";
      var expired = new Outcome.Failed("timeout", 503, detail, Optional.empty());
      onFailure(execution, call, expired.withCode(ErrorCode.LEASE_EXPIRED), "policy");
    }
  }

  /**
   * Handles the failure of the latest attempt. If an earlier attempt may have taken effect and this
   * failure is inconclusive, the call has not failed, because a new call would have a new key that
   * the service could not deduplicate. It is sent again under its key once the service is
   * available.
   */
  public void onFailure(
      TaskExecution execution, TaskState.Calling call, Outcome.Failed failed, String settledBy) {
    if (!reliesOnKey(call)
        && call.doubts() > 0
        && AmbiguousOutcomes.isInconclusive(failed)
        && CallSideEffects.writes(call)) {
      String detail = CallRecorder.EARLIER_ATTEMPT_PREFIX + failed.detail();
      onResponse(execution, call, new Outcome.Unknown(detail, Optional.of(failed), false));
      return;
    }
    if (reliesOnKey(call) && AmbiguousOutcomes.isRefusal(failed) && mayHaveOvertaken(call)) {
      Duration remaining = Duration.between(context.now(), call.unansweredUntil().orElseThrow());
      String reason = CallRecorder.EARLIER_ATTEMPT_PREFIX + failed.detail();
      Duration delay = remaining.isPositive() ? remaining : Duration.ofMillis(1);
      recorder.holdUnknown(execution, call, reason, delay);
      return;
    }
    if (!reliesOnKey(call) || !AmbiguousOutcomes.isInconclusive(failed)) {
      settler.settle(execution, call, failed, settledBy);
      return;
    }
    if (call.doubts() == 0) {
      if (AmbiguousOutcomes.isProxyError(failed)) {
        onResponseLost(execution, call, failed.detail(), ErrorCode.OUTCOME_UNKNOWN);
      } else {
        settler.settle(execution, call, failed, settledBy);
      }
      return;
    }
    retryLater(execution, call, failed);
  }

  /** The refusal of an attempt says nothing about an earlier request that arrives after it. */
  private boolean mayHaveOvertaken(TaskState.Calling call) {
    Duration lease =
        Duration.between(context.now(), recorder.leaseExpiry(call.kind(), call.tool()));
    Instant sentAt = call.leaseUntil().minus(lease);
    return call.doubts() > 0 && call.unansweredUntil().filter(sentAt::isBefore).isPresent();
  }
}
