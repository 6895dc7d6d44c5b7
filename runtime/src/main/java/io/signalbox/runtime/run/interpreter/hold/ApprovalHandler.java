package io.signalbox.runtime.run.interpreter.hold;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.interpreter.authorization.ApprovalRules;
import io.signalbox.runtime.run.interpreter.authorization.ApprovedTools;
import io.signalbox.runtime.run.interpreter.authorization.LocalCallHandler;
import io.signalbox.runtime.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.runtime.run.interpreter.call.CallRefuser;
import io.signalbox.runtime.run.interpreter.decision.AccountSelector;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.interpreter.tool.ToolCallHandler;
import io.signalbox.runtime.run.state.GuardrailHold;
import io.signalbox.runtime.run.state.LocalCallHolds;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Continues a task or a held call once its approval is decided. */
public record ApprovalHandler(
    DecisionContext context,
    TaskCompleter completer,
    ToolCallAuthorizer policies,
    LocalCallHandler localCalls,
    CallRefuser refuser,
    ToolCallHandler toolCalls,
    GuardrailHoldHandler guards) {
  /** Continues after a decision: the task completes, or the held call is sent or refused. */
  public void onDecided(TaskExecution execution, ApprovalView approval) {
    if (approval.status().equals("open")) {
      return;
    }
    if (LocalCallHolds.isHold(execution)) {
      localCalls.onDecided(execution, approval);
      return;
    }
    if (approval.tool().isPresent()) {
      continueHeldCall(execution, approval);
      return;
    }
    completer.complete(execution, taskOutput(approval.decisions(), context.now()));
  }

  /** Returns the output of a {@code call: approval} task that ended with these votes. */
  public static JsonNode taskOutput(List<Vote> votes, Instant now) {
    Optional<Vote> last = votes.isEmpty() ? Optional.empty() : Optional.of(votes.getLast());
    var output =
        Json.object()
            .put("decision", last.map(Vote::decision).orElse("expire"))
            .put("by", last.map(Vote::by).orElse("system"))
            .put("reason", last.flatMap(Vote::reason).orElse(""))
            .put("at", last.map(Vote::at).orElse(now).toString());
    return output.set("decisions", Json.tree(votes));
  }

  private void continueHeldCall(TaskExecution execution, ApprovalView approval) {
    Optional<GuardrailHold> hold = GuardrailHold.find(approval);
    Optional<PolicyDecision.Refused> voided =
        checkAccount(execution, approval)
            .filter(_ -> hold.flatMap(GuardrailHold::result).isEmpty());
    if (voided.isPresent() && approval.status().equals("approved")) {
      refuser.refuse(execution, voided.get());
      return;
    }
    if (hold.isPresent() && approval.status().equals("approved")) {
      guards.release(execution, approval, hold.get());
      return;
    }
    if (hold.isPresent() && guards.withholdResult(execution, approval, hold.get())) {
      return;
    }
    JsonNode arguments = approval.arguments().orElse(Json.object());
    boolean argumentsMatch = approval.argumentsHash().equals(Optional.of(JsonHashes.of(arguments)));
    if (!approval.status().equals("approved") || !argumentsMatch) {
      refuser.refuse(execution, ApprovalRules.rejectionReason(approval), "tool-approvers");
      return;
    }
    // The rules may have changed while the approval was open, and approvers may have edited the
    // arguments.
    Set<String> granted = new TreeSet<>(approval.termsOrDefault().rules());
    granted.addAll(approval.termsOrDefault().granted());
    switch (policies.decideAgain(execution, approval.tool().orElseThrow(), arguments, granted)) {
      case PolicyDecision.Allowed allowed when ApprovedTools.hasChanged(approval, allowed.tool()) ->
          refuser.refuse(execution, ApprovedTools.refusal(allowed.tool().name()));
      case PolicyDecision.Held held when ApprovedTools.hasChanged(approval, held.tool()) ->
          refuser.refuse(execution, ApprovedTools.refusal(held.tool().name()));
      case PolicyDecision.Allowed allowed ->
          toolCalls.dispatch(execution, allowed.tool(), arguments, granted);
      case PolicyDecision.Held heldAgain ->
          toolCalls.hold(execution, heldAgain, arguments, granted);
      case PolicyDecision.Refused refusal -> refuser.refuse(execution, refusal);
    }
  }

  private Optional<PolicyDecision.Refused> checkAccount(
      TaskExecution execution, ApprovalView approval) {
    return ApprovedTools.checkAccount(
        ActingAccount.of(approval),
        approval
            .tool()
            .flatMap(context.rules()::tool)
            .flatMap(new AccountSelector(context, execution)::select));
  }
}
