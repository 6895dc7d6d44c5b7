package io.signalbox.runtime.diagnosis;

import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.Diagnosis.Kind;
import java.util.Optional;

/** The texts that describe causes and recommend a remedy for each kind. */
final class Words {
  private static final int LONGEST = 500;

  private Words() {}

  static String told(WorkflowError error) {
    return cut(error.detail().orElse(error.title()));
  }

  static String cut(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "…";
  }

  static String of(Doing doing, WorkflowError error) {
    String who = doing.call.isPresent() ? doing.name() + " failed with " + error.status() : "";
    String times = doing.attempts > 0 ? " after " + (doing.attempts + 1) + " attempts" : "";
    return who.isEmpty() ? told(error) : who + times + ": " + told(error);
  }

  static String expired(Doing doing) {
    return "the approval “" + title(doing) + "” expired without a decision";
  }

  static String rejected(Doing doing) {
    Optional<Vote> vote = doing.decided.map(it -> it.fact().vote());
    return vote.map(Vote::by).orElse("an approver")
        + " rejected “"
        + title(doing)
        + "”"
        + vote.flatMap(Vote::reason).map(it -> ": " + cut(it)).orElse("");
  }

  static String title(Doing doing) {
    return cut(doing.question.map(it -> it.fact().title()).orElse(doing.name()));
  }

  /** Returns the recommended action for a cause of this kind. */
  static String next(Kind kind) {
    return switch (kind) {
      case TOOL_ERROR, TIMEOUT, LOST_DATABASE ->
          "Check that the remote service works again, then retry the run. It continues from the"
              + " failed step.";
      case RATE_LIMIT ->
          "Retry later, or send fewer calls at once. A budget with a rate limit spaces calls out.";
      case RESULT -> "Fix the response at its source or handle it in the workflow, then retry.";
      case POLICY -> "Ask the owner of the policy, or change the workflow. Then retry.";
      case BUDGET -> "Wait for the budget's next period or have it raised, then retry.";
      case MODEL_REFUSAL -> "Rephrase the request to the agent, or use another model.";
      case EXPRESSION, RAISED ->
          "Correct the workflow and deploy it as a new version. Then migrate the run to it, or"
              + " start a new run.";
      case LOST_NODE, UNKNOWN_OUTCOME ->
          "Check in the other system whether the call took effect, then resolve the call.";
      case APPROVAL_EXPIRED -> "Retry to request approval again, and notify the approvers.";
      case APPROVAL_REJECTED ->
          "Talk to the approver who rejected it. A retry requests approval again.";
      case TOOL_CHANGED ->
          "Review the server's new definition of the tool, and accept it only if you trust it."
              + " Then retry.";
      case MISSING_SECRET -> "Configure the secret, then retry.";
      case INPUT -> "Start the workflow again with an input that contains the required values.";
      case CHILD_RUN -> "Find out why the child run failed, then retry this run.";
      case FROZEN -> "Lift the freeze once its cause is resolved. The run continues automatically.";
      case EGRESS -> "If the address is intended, allow it for outbound calls, then retry.";
      case GUARDRAIL ->
          "Review the guardrail's findings, then change the content or the guardrail.";
      case SUSPENDED -> "Resume the run when it may continue.";
      case APPROVAL -> "One of the approvers has to decide.";
      case EVENT, TIMER -> "No action is needed. The run continues automatically.";
      case CANCELLED, OTHER -> "Read the history, starting at the first cause.";
    };
  }
}
