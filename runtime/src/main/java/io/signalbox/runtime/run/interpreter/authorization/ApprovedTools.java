package io.signalbox.runtime.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.ToolDigests;
import io.signalbox.runtime.policy.PolicyDecision;
import java.util.Optional;

/**
 * Binds an approval to what its tool did when the approval was requested, so that replacing the
 * tool cannot redirect an approved call. All methods are pure.
 */
public final class ApprovedTools {
  /** The field of an approval's details. Approvals of earlier versions do not have it. */
  private static final String DIGEST = "toolDigest";

  private ApprovedTools() {}

  /** Records the tool and its account in the details of an approval. */
  public static void recordIn(ObjectNode details, ToolDefinition tool) {
    details.put(DIGEST, ToolDigests.of(tool));
    ActingAccount.of(tool).ifPresent(it -> details.set(ActingAccount.FIELD, Json.tree(it)));
  }

  /** Returns whether the approval was requested for a tool that did something else. */
  public static boolean hasChanged(ApprovalView approval, ToolDefinition current) {
    JsonNode approved = approval.details().path(DIGEST);
    return approved.isTextual() && !approved.asText().equals(ToolDigests.of(current));
  }

  /** Returns whether the two definitions do different things. */
  public static boolean hasChanged(ToolDefinition earlier, ToolDefinition current) {
    return !ToolDigests.of(earlier).equals(ToolDigests.of(current));
  }

  public static PolicyDecision.Refused refusal(String tool) {
    return new PolicyDecision.Refused(
        "tool-changed",
        "the kind, config or connector of the tool "
            + tool
            + " changed while this call waited, so it was not sent; check the tool and request the call again");
  }

  /** Returns the refusal of a call whose approval named another account than the current one. */
  public static Optional<PolicyDecision.Refused> checkAccount(
      Optional<ActingAccount> approved, Optional<ActingAccount> current) {
    if (approved.isEmpty() || current.isEmpty() || current.get().continues(approved.get())) {
      return Optional.empty();
    }
    String reason =
        "the call was approved for %s, but that connection has ended or changed, so it was not sent; request the call again"
            .formatted(approved.get().describe());
    return Optional.of(new PolicyDecision.Refused("account-changed", reason));
  }
}
