package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.agent.GuardrailSelector;
import io.signalbox.engine.run.interpreter.call.CallGate;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.JobAnswer;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.tool.JobHandler;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.JobLeaseState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CancelledCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunEvent;
import java.time.Duration;
import java.util.Optional;

/**
 * Handles the requests about functions that a job's caller executes itself. A permitted call waits
 * until a request collects it. It then passes the gate and an executor's checks, and is leased to
 * that request alone. From there on it is an ordinary call in flight.
 */
record CallerActionHandler(
    DecisionContext context, JobHandler jobs, CallGate gate, CallOutcomeHandler outcomes) {
  /** A function that hangs keeps renewing its lease, so a person is asked after this time. */
  private static final Duration MAX_DURATION = Duration.ofHours(24);

  /** Handles any request to a job. A pause does not stop a function, so it stops no report. */
  Optional<Refusal> onRequest(RunInput.JobRequested input) {
    if (input.request() instanceof JobRequest.Report report) {
      return onReport(input, report);
    }
    if (input.request() instanceof JobRequest.Withdraw(JobRequest.Tool call)) {
      return onWithdrawal(input.with(call), call);
    }
    Optional<Refusal> refusal = jobs.onRequest(input);
    return refusal.isEmpty() && input.request() instanceof JobRequest.Tool tool
        ? collect(input, tool, context.state().get(context.jobAnswer().orElseThrow().call()))
        : refusal;
  }

  private Optional<Refusal> collect(
      RunInput.JobRequested input, JobRequest.Tool tool, TaskExecution execution) {
    String holder = holderOf(input, tool);
    if (!JobActions.awaitsCaller(execution)) {
      renew(execution, holder);
    } else if (tool.action().isEmpty()) {
      return Optional.of(
          new Refusal.Conflict(
              "This job has requested "
                  + tool.tool()
                  + " as a protected function. Call it as one again."));
    } else {
      gate.resend(
          execution,
          CallEventApplier.asCalling((TaskState.Held) execution.work()),
          "the agent has collected it");
      TaskExecution sent = context.state().get(execution.id());
      if (sent.work() instanceof TaskState.Calling it && it.stage() == TaskState.Stage.SENT) {
        gate.recorder().lease(sent, holder, Optional.empty());
      }
    }
    return Optional.empty();
  }

  private static String holderOf(RunInput.JobRequested input, JobRequest.Tool tool) {
    return ActionLease.holderOf(
        input.process(), tool.client().map(JobRequest.ToolClient::requestId).orElse(""));
  }

  /**
   * The sender has not begun the function, so a first attempt that is leased to it had no effect
   * either. While an executor still checks that attempt, the sender has to repeat its request.
   */
  private Optional<Refusal> onWithdrawal(RunInput.JobRequested input, JobRequest.Tool tool) {
    if (!JobLeaseState.isTask(context.state())) {
      return Optional.of(
          new Refusal.Conflict("Only a task can withdraw a call. Cancel the job's run instead."));
    }
    Optional<Refusal> refusal = jobs.onRequest(input);
    if (refusal.isPresent()) {
      return refusal;
    }
    TaskExecution call = context.state().get(context.jobAnswer().orElseThrow().call());
    Optional<ActionLease> own =
        JobActions.lease(call)
            .filter(
                it ->
                    call.callState() == CallState.SENT
                        && it.holder().equals(holderOf(input, tool)));
    boolean isGranted = own.isPresent() && JobActions.activeLease(call).isPresent();
    if (isGranted) {
      jobs.recordWithdrawal(input, tool, call.id());
      outcomes.onOutcome(
          new RunInput.Performed(
              context.keyOf(call),
              own.get().attempt(),
              CancelledCall.outcome(),
              Optional.empty(),
              Optional.empty()));
    } else if (!(call.work() instanceof TaskState.Returned)
        && !call.callState().mayHaveTakenEffect()) {
      jobs.recordWithdrawal(input, tool, call.id());
      context.settle(call, CancelledCall.outcome(), RunEvent.CallSettled.WITHDRAWAL);
    }
    context.answer(new JobAnswer(call.id(), own.isEmpty() || isGranted, Optional.empty()));
    return Optional.empty();
  }

  private void renew(TaskExecution execution, String holder) {
    JobActions.activeLease(execution)
        .filter(
            it ->
                it.holder().equals(holder) && context.now().isBefore(it.since().plus(MAX_DURATION)))
        .ifPresent(_ -> gate.recorder().lease(execution, holder, Optional.empty()));
  }

  private Optional<Refusal> onReport(RunInput.JobRequested input, JobRequest.Report report) {
    String holder = ActionLease.holderOf(input.process(), report.requestId());
    TaskExecution execution =
        context.state().live().containsKey(report.call())
            ? context.state().get(report.call())
            : findAbandoned(report.call()).orElse(null);
    if (execution == null
        || !(context.requester().equals(input.by()) || JobLeaseState.isTask(context.state()))
        || (input.needsReplay() && !context.isReplay())
        || JobActions.lease(execution)
            .filter(it -> it.holder().equals(holder) && it.attempt() == report.attempt())
            .flatMap(ActionLease::arguments)
            .isEmpty()) {
      return Optional.of(
          new Refusal.Conflict(
                  "This request does not hold the call's lease. Request the call again to get its outcome.")
              .withCode(ErrorCode.WAIT_ENDED));
    }
    if (execution.work() instanceof TaskState.Abandoned it) {
      onLateReport(execution, it, report, holder);
      return Optional.empty();
    }
    Optional<Perform> check =
        report
            .outcome()
            .flatMap(it -> settle(execution, report.attempt(), Json.fromTree(it, Outcome.class)));
    renew(context.state().get(execution.id()), holder);
    context.answer(new JobAnswer(execution.id(), check.isEmpty(), Optional.empty(), check));
    return Optional.empty();
  }

  private Optional<TaskExecution> findAbandoned(long call) {
    return AbandonedCalls.all(context.state())
        .filter(it -> context.atLeast(13) && AbandonedCalls.of(it).id() == call)
        .findFirst();
  }

  /**
   * A function goes on after its job was cancelled, so it stays in flight until it reports. No
   * caller waits for its outcome, so the content that a guardrail would check is left out.
   */
  private void onLateReport(
      TaskExecution execution, TaskState.Abandoned work, JobRequest.Report report, String holder) {
    TaskState.Calling call = work.call();
    if (report.outcome().isPresent()) {
      Outcome outcome = Json.fromTree(report.outcome().get(), Outcome.class);
      boolean isGuarded =
          GuardrailSelector.forTarget(context.rules(), context.state(), "", call.target())
              .isPresent();
      outcomes.onOutcome(
          new RunInput.Performed(
              call.key(),
              report.attempt(),
              isGuarded ? withoutContent(outcome) : outcome,
              Optional.empty(),
              Optional.empty()));
    } else if (call.stage() == TaskState.Stage.SENT
        && context.now().isBefore(work.lease().orElseThrow().since().plus(MAX_DURATION))) {
      gate.recorder().lease(execution, holder, Optional.empty());
    }
    context.answer(new JobAnswer(work.id(), true, Optional.empty(), Optional.empty()));
  }

  private static Outcome withoutContent(Outcome outcome) {
    String reason = "no guardrail has checked it, because its job had ended";
    return switch (outcome) {
      case Outcome.Succeeded it -> it.withResult(HeldResults.withheld(reason));
      case Outcome.Failed it ->
          new Outcome.Failed(it.kind(), it.status(), "The function failed.", Optional.empty())
              .withCode(it.errorCode());
      case Outcome.Unknown _, Outcome.Absent _ ->
          new Outcome.Unknown("The function was interrupted.");
    };
  }

  /**
   * Applies the outcome, or returns the request with which an executor's guardrails check it. The
   * caller repeats its report until then, so the journal never has an unchecked result.
   */
  private Optional<Perform> settle(TaskExecution execution, int attempt, Outcome outcome) {
    String key = context.keyOf(execution);
    String name = execution.asked().orElseThrow().tool();
    var guards =
        GuardrailSelector.forCall(context.rules(), context.state(), execution.id(), name, false);
    if (guards.isEmpty()) {
      outcomes.onOutcome(
          new RunInput.Performed(key, attempt, outcome, Optional.empty(), Optional.empty()));
    } else if (execution.work() instanceof TaskState.Calling call
        && (call.stage() == TaskState.Stage.SENT || outcome instanceof Outcome.Succeeded)) {
      return Optional.of(
          new Perform(
                  context.run(),
                  key,
                  attempt,
                  Perform.Mode.PROBE,
                  call.kind(),
                  Json.tree(outcome),
                  call.tool(),
                  call.leaseUntil())
              .withGuards(guards));
    }
    return Optional.empty();
  }
}
