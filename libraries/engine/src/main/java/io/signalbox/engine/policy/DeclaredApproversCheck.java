package io.signalbox.engine.policy;

import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;

/** Requires approval for every call of a tool whose definition names approvers. */
final class DeclaredApproversCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    List<String> approvers = request.definition().map(ToolDefinition::approvers).orElse(List.of());
    return approvers.isEmpty()
        ? PolicyCheckResult.NONE
        : new PolicyCheckResult.RequireApproval(
            "tool-approvers", approvers, "the tool is declared to need an approval");
  }
}
