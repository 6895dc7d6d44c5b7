package io.signalbox.engine.policy;

import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;

/**
 * Tells the reviewers of a call that it may repeat one whose outcome its requester has missed. This
 * is a rule of its own, so neither a standing grant nor a change of the other rules ends the
 * review. As a check, it covers the writes of a workflow whose whole request may be such a
 * repetition.
 */
public final class UnreportedActionCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    if (!request.run().labels().containsKey(ReservedLabels.MCP_MAY_REPEAT)) {
      return PolicyCheckResult.NONE;
    }
    return request
        .definition()
        .filter(it -> it.risk() != ToolRisk.READ)
        .<PolicyCheckResult>map(it -> ask(ChangedEffectCheck.approvers(request.rules(), it)))
        .orElse(PolicyCheckResult.NONE);
  }

  /** Returns the requirement, which shares the request of any other rule with these approvers. */
  public static PolicyCheckResult.RequireApproval ask(List<String> approvers) {
    return new PolicyCheckResult.RequireApproval(
        Action.UNREPORTED_RULE,
        approvers,
        "the requester had not learned the outcome of an earlier call with other arguments, so check that this call repeats none of the related actions");
  }
}
