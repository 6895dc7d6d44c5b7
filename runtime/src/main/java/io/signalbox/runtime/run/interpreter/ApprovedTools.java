package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.policy.PolicyDecision;
import java.util.List;

/**
 * Binds an approval to what its tool did when the approval was requested, so that replacing the
 * tool cannot redirect an approved call. All methods are pure.
 */
final class ApprovedTools {
  /** The field of an approval's details. Approvals of earlier versions do not have it. */
  private static final String DIGEST = "toolDigest";

  private ApprovedTools() {}

  /** Records the tool in the details of an approval. */
  static void recordIn(ObjectNode details, ToolDefinition tool) {
    details.put(DIGEST, digest(tool));
  }

  /** Returns whether the approval was requested for a tool that did something else. */
  static boolean hasChanged(ApprovalView approval, ToolDefinition current) {
    JsonNode approved = approval.details().path(DIGEST);
    return approved.isTextual() && !approved.asText().equals(digest(current));
  }

  /** Returns whether the two definitions do different things. */
  static boolean hasChanged(ToolDefinition earlier, ToolDefinition current) {
    return !digest(earlier).equals(digest(current));
  }

  static PolicyDecision.Refused refusal(String tool) {
    return new PolicyDecision.Refused(
        "tool-changed",
        "the kind, config or connector of the tool "
            + tool
            + " changed while this call waited, so it was not sent; check the tool and request the call again",
        List.of());
  }

  /** An MCP tool's config includes the address of its server. */
  private static String digest(ToolDefinition tool) {
    return JsonHashes.of(
        Json.object()
            .put("kind", tool.kind())
            .put("connector", tool.connector().orElse(""))
            .set("config", tool.config()));
  }
}
