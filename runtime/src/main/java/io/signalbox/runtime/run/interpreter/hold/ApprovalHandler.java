package io.signalbox.runtime.run.interpreter.hold;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.runtime.run.interpreter.authorization.ApprovalRules;
import io.signalbox.runtime.run.interpreter.authorization.LocalCallHandler;
import io.signalbox.runtime.run.interpreter.call.CallRefuser;
import io.signalbox.runtime.run.interpreter.call.OutgoingCall;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.interpreter.tool.ToolCallHandler;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.GuardrailHold;
import io.signalbox.runtime.run.state.LocalCallHolds;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Continues a task or a held call once its approval is decided. */
public record ApprovalHandler(
    DecisionContext context,
    TaskCompleter completer,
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
    boolean isExpired = approval.status().equals("expired");
    JsonNode output =
        taskOutput(approval.decisions(), approval.arguments(), isExpired, context.now());
    completer.complete(execution, output);
  }

  /** Returns the output of a {@code call: approval} task that ended with these votes. */
  public static JsonNode taskOutput(
      List<Vote> votes, Optional<JsonNode> data, boolean isExpired, Instant now) {
    // A request can expire with fewer approvals than its quorum.

    Optional<Vote> last =
        isExpired || votes.isEmpty() ? Optional.empty() : Optional.of(votes.getLast());
    var output =
        Json.object()
            .put("decision", last.map(Vote::decision).orElse("expire"))
            .put("by", last.map(Vote::by).orElse("system"))
            .put("reason", last.flatMap(Vote::reason).orElse(""))
            .put("at", last.map(Vote::at).orElse(now).toString());
    data.ifPresent(it -> output.set("data", it));
    return output.set("decisions", Json.tree(votes));
  }

  private void continueHeldCall(TaskExecution execution, ApprovalView approval) {
    Optional<GuardrailHold> hold = GuardrailHold.find(approval);
    boolean isApproved = approval.status().equals("approved");
    if (hold.isPresent()
        && ((isApproved && guards.askAgainIfOutdated(execution, approval))
            || guards.settleResult(execution, approval, hold.get()))) {
      return;
    }
    if (isApproved) {
      toolCalls.continueApproved(execution, heldCall(approval, hold));
    } else {
      refuser.refuse(execution, ApprovalRules.rejectionReason(approval), "tool-approvers");
    }
  }

  /** Returns the call with the arguments that the approvers have left. */
  private OutgoingCall heldCall(ApprovalView approval, Optional<GuardrailHold> hold) {
    JsonNode arguments = approval.arguments().orElseGet(Json::object);
    if (hold.isPresent()) {
      GuardrailHold held = hold.get();
      return CallEventApplier.heldUnknownCall(context.state(), approval)
          .map(it -> OutgoingCall.again(it, "an approver released it", Optional.empty()))
          .orElseGet(
              () ->
                  OutgoingCall.of(held.kind(), held.target(), arguments, held.onUnknownOutcome()));
    }
    return TaskCall.find(approval.tool(), approval.details())
        .map(it -> OutgoingCall.of(it.kind(), it.target(), arguments, it.onUnknownOutcome()))
        .orElseGet(
            () -> OutgoingCall.ofTool(approval.tool().orElseThrow(), arguments, Optional.empty()));
  }
}
