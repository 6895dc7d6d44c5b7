package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyCheckResult;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.SteeredCallConfirmation;
import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.engine.run.interpreter.authorization.HeldArgumentCheck;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent.CallHeld;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds a tool call until the sender of the agent's message confirms it or runs it. Such a hold is
 * no approval, so votes, standing grants and notifications never concern it.
 */
public record AnswerRequester(DecisionContext context, CallRefuser refuser) {
  /** The sender is in a conversation, and does not expect a call to be made much later. */
  private static final Duration EXPIRY = Duration.ofMinutes(15);

  /**
   * Holds or refuses a call that lacks its confirmation, and returns whether it did. A replay takes
   * the answer from the call's recorded outcome.
   *
   * @param approvals the approvals that follow, which a later decision could not always find again
   */
  boolean stopIfUnconfirmed(
      TaskExecution execution,
      ToolDefinition tool,
      JsonNode arguments,
      Set<String> granted,
      List<PolicyCheckResult.RequireApproval> approvals) {
    if (!isUnconfirmed(tool, granted)
        && approvals.stream().allMatch(it -> SteeredCallConfirmation.ruleOf(it).isEmpty())) {
      return false;
    }
    if (!SenderTools.canAskSender(context.state().startInfo()) || execution.asked().isEmpty()) {
      String reason =
          "the tool %s needs an end user's confirmation, so only an agent can call it, in a chat session"
              .formatted(tool.name());
      refuser.refuse(execution, new PolicyDecision.Refused(CallHeld.CONFIRMATION_RULE, reason));
      return true;
    }
    if (failIfInvalid(execution, tool, arguments)) {
      return true;
    }
    if (context.isReplay()) {
      return false;
    }
    hold(execution, tool, arguments, 0, granted, Optional.of(Json.tree(approvals)));
    return true;
  }

  boolean isUnconfirmed(ToolDefinition tool, Set<String> granted) {
    return tool.confirm()
        && !granted.contains(CallHeld.CONFIRMATION_RULE)
        && context.state().replay().filter(ReplayMode::confirmed).isEmpty();
  }

  /** Hands a call that has passed the policies and the guardrails to the client. */
  public void awaitClient(TaskExecution execution, TaskState.Calling call, JsonNode arguments) {
    ToolDefinition tool = call.tool().orElseThrow();
    if (!failIfInvalid(execution, tool, arguments)) {
      hold(execution, tool, arguments, call.attempt(), Set.of(), Optional.empty());
    }
  }

  private boolean failIfInvalid(TaskExecution execution, ToolDefinition tool, JsonNode arguments) {
    Optional<String> error =
        HeldArgumentCheck.findRefusal(tool.parameters(), Optional.empty(), arguments);
    error.ifPresent(it -> refuser.failInvalidArguments(execution, it));
    return error.isPresent();
  }

  private void hold(
      TaskExecution execution,
      ToolDefinition tool,
      JsonNode arguments,
      int attempt,
      Set<String> granted,
      Optional<JsonNode> approvals) {
    context.record(
        new CallHeld(
            execution.id(),
            execution.task(),
            context.keyOf(execution),
            attempt,
            CallKind.TOOL,
            tool.name(),
            arguments,
            Optional.of(tool),
            tool.onUnknownOutcome(),
            approvals.isPresent() ? CallHeld.CONFIRMATION_RULE : CallHeld.CLIENT_RULE,
            approvals.isPresent()
                ? "the end user must confirm the call"
                : "the client must run the tool",
            Optional.of(context.now().plus(EXPIRY)),
            Optional.of(granted.stream().sorted().toList()),
            Optional.empty(),
            approvals));
  }
}
