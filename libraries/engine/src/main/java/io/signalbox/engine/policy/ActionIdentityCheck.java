package io.signalbox.engine.policy;

import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/**
 * Requires approval for a call whose declared identity is that of an earlier action, or is missing.
 * The rule's name ends with a digest of the identity, so an approval does not cover edited
 * arguments that name another object.
 */
public final class ActionIdentityCheck implements PolicyCheck {
  public static final String RULE_PREFIX = "action-identity:";

  private static final int DIGEST_LENGTH = 12;

  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    Optional<ActionDeclaration> declared =
        request.definition().flatMap(ToolDefinition::action).filter(it -> !it.identity().isEmpty());
    if (declared.isEmpty()) {
      return PolicyCheckResult.NONE;
    }
    String fields = String.join(", ", declared.get().identity());
    if (declared.get().identityOf(request.arguments()).isEmpty()) {
      return ask(request, "missing", "the call has no usable " + fields + ", so it may repeat one");
    }
    Optional<String> digest = request.history().identity();
    if (digest.isEmpty()) {
      return PolicyCheckResult.NONE;
    }
    String reason =
        "an earlier call of %s with the same %s has taken effect, or still may"
            .formatted(request.tool(), fields);
    return ask(request, digest.get().substring(0, DIGEST_LENGTH), reason);
  }

  private static PolicyCheckResult ask(PolicyRequest request, String identity, String reason) {
    return new PolicyCheckResult.RequireApproval(
        RULE_PREFIX + identity,
        ChangedEffectCheck.approvers(request.rules(), request.definition().orElseThrow()),
        reason);
  }
}
