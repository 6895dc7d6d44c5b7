package io.signalbox.incidents.diagnosis;

import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Optional;

/** The texts that describe causes and recommend a remedy for each kind. */
final class DiagnosisMessages {
  /** The remedy for a permitted action that no process of the job's agent has collected. */
  static final String START_AGENT =
      "The agent executes this call itself, so it must be running. If it has exited, start it again with the same job name. Cancel the run if the work is no longer wanted.";

  /** The remedy for an action that is interrupted again and again. */
  static final String CHECK_AGENT =
      "The agent is executing this call again. Read the agent's log to see why it crashes or fails in this function.";

  private static final int MAX_LENGTH = 500;

  static String describe(WorkflowError error) {
    return truncate(error.detail().orElse(error.title()));
  }

  static String truncate(String text) {
    return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "…";
  }

  static String describeFailure(TaskRecord execution, WorkflowError error) {
    String attempts =
        execution.attempts > 0 ? " after " + (execution.attempts + 1) + " attempts" : "";
    if (execution.isIn(CallState.SUCCEEDED)) {
      return execution.name() + " succeeded, and then its task failed: " + describe(error);
    }
    return execution.wasSent()
        ? execution.name() + " failed with " + error.status() + attempts + ": " + describe(error)
        : describe(error);
  }

  static String expired(TaskRecord execution) {
    return "the approval “" + title(execution) + "” expired without a decision";
  }

  static String rejected(TaskRecord execution) {
    Optional<Vote> vote =
        execution.last(RunEvent.ApprovalDecided.class).map(it -> it.event().vote());
    String approver = vote.map(Vote::by).orElse("an approver");
    String reason = vote.flatMap(Vote::reason).map(it -> ": " + truncate(it)).orElse("");
    return approver + " rejected “" + title(execution) + "”" + reason;
  }

  static String title(TaskRecord execution) {
    var request = execution.last(RunEvent.ApprovalRequested.class);
    return truncate(request.map(it -> it.event().title()).orElse(execution.name()));
  }

  /** Returns the recommended action for a request that excludes the editor of its arguments. */
  static Optional<String> remedyAfterEdit(RunEvent.ApprovalRequested request) {
    String editor = request.details().path(ApprovalView.LAST_EDIT_FIELD).path("by").asText();
    return request
        .terms()
        .filter(it -> request.tool().isPresent() && it.neverBy().contains(editor))
        .map(
            _ ->
                editor
                    + " edited the arguments and therefore cannot approve them. Another approver has to decide. If there is none, have an administrator add one, or cancel the run and start it again with the right values.");
  }

  /** Returns the recommended action for a job's call that may repeat an earlier one. */
  static Optional<String> remedyForRepeat(RunEvent.ApprovalRequested request) {
    return request
        .terms()
        .filter(it -> it.rules().contains(RecordedApproval.RESTART))
        .filter(_ -> request.details().has(ApprovalView.EARLIER_CALLS_FIELD))
        .map(
            _ ->
                "%s The call may repeat an earlier one, which `signalbox approvals %s` lists. %s"
                    .formatted(
                        remedy(Kind.APPROVAL), request.approvalId(), ApprovalText.REPEAT_ADVICE));
  }

  /**
   * Returns the recommended action for a task's error.
   *
   * @param canRetry whether the run has faulted, so that it can be retried
   */
  static String remedy(Kind kind, TaskRecord execution, WorkflowError error, boolean canRetry) {
    ErrorCode code = error.errorCode();
    boolean isRefused = error.status() >= 400 && error.status() < 500;
    if (kind == Kind.LOST_NODE && code == ErrorCode.NODE_LOST) {
      return "A node of the gateway stopped during the call, which may have taken effect or been billed. Make the call again if you still need its result and a repetition is safe.";
    }
    if (kind == Kind.UNKNOWN_OUTCOME || kind == Kind.LOST_NODE) {
      return "Check in the other system whether the call took effect before you make it again.";
    }
    if (kind == Kind.CHILD_RUN) {
      var child = execution.last(RunEvent.ChildPinned.class).map(it -> it.event().run());
      String retry = canRetry ? " Once the cause is removed, retry this run." : "";
      return child
          .map(
              run ->
                  "Run `signalbox runs why " + run + "` to see why the child run failed." + retry)
          .orElseGet(code::remedy);
    }
    if (code == ErrorCode.MODEL_NOT_FOUND) {
      return code.remedy();
    }
    if (kind != Kind.TOOL_ERROR && kind != Kind.LIMIT) {
      return canRetry ? remedy(kind) : code.remedy();
    }
    return switch (code) {
      case ARGUMENTS_INVALID ->
          "Correct the arguments and make a new call, because a retry would send the same ones."
              + " GET /v1/tools/NAME returns their schema as `parameters`.";
      // The code's own remedy names a header, which only the caller has received.
      case UNAVAILABLE ->
          "Check that the service works again"
              + (canRetry ? ", then run `signalbox runs retry RUN`." : ".");
      // These codes do not say whether the service or the request is at fault.
      case COMMUNICATION_FAILED, MODEL_FAILED, RUNTIME_ERROR, VALIDATION_FAILED ->
          isRefused
              ? "The request itself was refused, so repeating it will not help. Correct or shorten it as the error says."
              : canRetry ? remedy(kind) : "Check that the called service works again.";
      default -> code.remedy();
    };
  }

  /**
   * Returns the command that resolves a call. It names the call, so it cannot resolve a later one.
   *
   * @param isAction whether the call is a function of the agent, which replays its result
   * @param canResend false if the call's task has ended
   */
  static String resolution(String run, String call, boolean isAction, boolean canResend) {
    if (isAction) {
      String command = "`signalbox runs resolve %s %s --call %s --reason \"I checked it.\"`";
      return remedy(Kind.UNKNOWN_OUTCOME)
          + " If it did, put its result in place of JSON: "
          + command.formatted(run, "succeeded --result JSON", call)
          + ". The result cannot be added later, so omit it only if the function returns nothing."
          + " If it did not, run "
          + command.formatted(run, canResend ? "retry" : "failed", call)
          + (canResend ? ", or replace `retry` with `failed` to give the call up." : ".");
    }
    return remedy(Kind.UNKNOWN_OUTCOME)
        + " If it did, run `signalbox runs resolve %s succeeded --call %s --reason \"I checked it.\"`,"
            .formatted(run, call)
        + " and add `--result JSON` if its result is needed, because that cannot be added later."
        + " If it did not, replace `succeeded` with `failed`"
        + (canResend ? ", or with `retry` to make the call again." : ".");
  }

  /** Returns the remedy for a write that the original of a restored database may have made. */
  static String resolutionAfterRestore(String run, String call) {
    return "The database was restored, so check in the external system whether the call was made after the backup. `signalbox runs unresolved` shows the arguments to look for."
        + " If it was, run `signalbox runs resolve %s succeeded --call %s --reason \"I checked it.\"`,"
            .formatted(run, call)
        + " and add `--result JSON` if its result is needed."
        + " Otherwise replace `succeeded` with `retry` to send it, or with `failed` to give it up."
        + " Give a compensation up if the original has completed the work.";
  }

  /** Returns the recommended action for a cause of this kind. */
  static String remedy(Kind kind) {
    return switch (kind) {
      case TIMEOUT ->
          "Find out why this step took so long, or raise its timeout. Then retry the run.";
      case LIMIT -> ErrorCode.LIMIT_EXCEEDED.remedy();
      case TOOL_ERROR, LOST_DATABASE ->
          "Check that the remote service works again, then retry the run. It continues from the"
              + " failed step, and an agent continues after the calls that it has made.";
      case RATE_LIMIT ->
          "Retry later, or send fewer calls at once. A budget with a rate limit spaces calls out.";
      case RESULT -> "Fix the response at its source or handle it in the workflow, then retry.";
      case POLICY -> "Ask the owner of the policy, or change the workflow. Then retry.";
      case BUDGET ->
          "Wait for the budget's next period or have it raised, then retry. If a token or money budget is not used up, a model call with a lower max_tokens may still fit.";
      case MODEL_REFUSAL -> "Rephrase the request to the agent, or use another model.";
      case EXPRESSION, RAISED ->
          "Correct the workflow and deploy it as a new version. Then migrate the run to it and retry it with `signalbox runs retry RUN --migrate VERSION`, which repeats no completed write.";
      case LOST_NODE, UNKNOWN_OUTCOME ->
          "Check in the other system whether the call took effect, then resolve the call.";
      case APPROVAL_EXPIRED -> "Retry to request approval again, and notify the approvers.";
      case APPROVAL_REJECTED ->
          "Talk to the approver who rejected it. A retry requests approval again.";
      case TOOL_CHANGED ->
          "Review the server's new definition of the tool, and accept it only if you trust it."
              + " Then retry.";
      case CONNECTION ->
          "Connect the account on the console's Connections page. A waiting run then continues, and a failed one can be retried.";
      case MISSING_SECRET -> "Configure the secret, then retry.";
      case INPUT -> "Start the workflow again with an input that contains the required values.";
      case CHILD_RUN -> "No action is needed. The run continues once the child run has ended.";
      case FROZEN -> "Lift the freeze once its cause is resolved. The run continues automatically.";
      case EGRESS -> "If the address is intended, allow it for outbound calls, then retry.";
      case GUARDRAIL ->
          "Review the guardrail's findings, then change the content or the guardrail.";
      case SUSPENDED -> "When the run may continue, resume it with `POST /v1/runs/{id}/resume`.";
      case APPROVAL -> "One of the approvers has to decide.";
      case EVENT, TIMER -> "No action is needed. The run continues automatically.";
      case FALLBACK -> "Check the route's preferred model. Its fallback may cost more.";
      case LATENCY, COST -> "Run `signalbox problems` to see since when, and what has changed.";
      case CANCELLED, OTHER -> "Read the history, starting at the first cause.";
    };
  }
}
