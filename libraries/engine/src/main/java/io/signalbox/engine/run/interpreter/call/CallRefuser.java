package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.delegation.MissingPermission;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Optional;

/**
 * Refuses a call. An agent gets the refusal as the call's result, and a workflow's own task fails.
 * If an earlier attempt may have taken effect, a person is asked instead.
 */
public record CallRefuser(DecisionContext context, TaskCompleter completer, CallRecorder recorder) {
  /** Refuses a call, and names the rule in the reason. */
  public void refuse(TaskExecution execution, PolicyDecision.Refused refusal) {
    refuse(execution, refusal.reason() + " (rule " + refusal.rule() + ")", refusal.rule());
  }

  public void refuse(TaskExecution execution, String reason, String rule) {
    Optional<TaskState.Calling> unknownCall =
        execution.work() instanceof TaskState.Approving work
            ? CallEventApplier.heldUnknownCall(context.state(), work.approval())
            : Optional.empty();
    if (unknownCall.isPresent()) {
      recorder.referToPerson(
          execution, unknownCall.get().key(), CallRecorder.EARLIER_ATTEMPT_PREFIX + reason);
      return;
    }
    Outcome.Failed refusal = CallEventApplier.refusal(reason, execution.task(), rule);
    if (execution.work() instanceof TaskState.Calling call && !call.kind().durable()) {
      // Failing the task would abandon the call, although its attempts have had no effect.
      context.settle(execution, call.key(), refusal, "policy");
    } else if (execution.asked().isPresent()) {
      context.settle(execution, refusal, "person");
    } else {
      completer.fail(execution, refusal.error().orElseThrow());
    }
  }

  /** Fails a call whose arguments break its tool's schema, as the tool's executor would. */
  public void failInvalidArguments(TaskExecution execution, String detail) {
    if (execution.asked().isEmpty() && !(execution.work() instanceof TaskState.Calling)) {
      completer.fail(
          execution,
          WorkflowError.standard("validation", 422, "Validation error", detail, execution.task())
              .withCode(ErrorCode.ARGUMENTS_INVALID));
      return;
    }
    Outcome outcome =
        new Outcome.Failed("validation", 422, detail, Optional.empty())
            .withCode(ErrorCode.ARGUMENTS_INVALID);
    context.settle(execution, outcome, "answer");
  }

  /** Answers a new call with the earlier actions whose outcomes its caller has not learned. */
  public void failUnreported(TaskExecution execution, String detail) {
    if (execution.asked().isEmpty()) {
      completer.fail(
          execution,
          WorkflowError.standard("runtime", 409, "Not sent", detail, execution.task())
              .withCode(ErrorCode.ACTION_UNREPORTED));
      return;
    }
    Outcome outcome =
        new Outcome.Failed("runtime", 409, detail, Optional.empty())
            .withCode(ErrorCode.ACTION_UNREPORTED);
    context.settle(execution, outcome, "policy");
  }

  /** Fails the task with an error of this kind that names the refusal's rule. */
  public void fail(
      TaskExecution execution, String kind, int status, PolicyDecision.Refused refusal) {
    String title = kind.equals("authorization") ? "Not allowed" : "Not found";
    WorkflowError error =
        WorkflowError.standard(kind, status, title, refusal.reason(), execution.task());
    completer.fail(execution, error.withRule(refusal.rule()));
  }

  /**
   * Refuses a task's call if the workflow's author could not have made it at deployment. This
   * covers the names that expressions compute.
   *
   * @return whether the call was refused
   */
  public boolean refuseUndelegated(TaskExecution execution, CallKind kind, JsonNode with) {
    WorkflowDefinition definition = context.definition();
    Optional<MissingPermission> missing =
        definition
            .delegated()
            .map(it -> context.rules().delegationCheck(it, definition.ref()))
            .flatMap(it -> it.findMissing(kind, with).findFirst());
    if (missing.isPresent()) {
      String reason =
          "the workflow's author did not have "
              + missing.get().describe()
              + " at deployment"
              + (context.rules().hasSafeDefaults() ? ", or has lost it" : "");
      refuse(execution, new PolicyDecision.Refused(missing.get().rule(), reason));
    }
    return missing.isPresent();
  }
}
