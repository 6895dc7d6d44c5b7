package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;

/** Identifies what a tool does, so that approvals and standing grants can be bound to it. */
public final class ToolDigests {
  private ToolDigests() {}

  /** Hashes the kind, connector and config. An MCP tool's config includes its server's address. */
  public static String of(ToolDefinition tool) {
    JsonNode config = tool.config().deepCopy();
    if (config instanceof ObjectNode fields) {
      // The account belongs to one call, and is compared separately.
      fields.remove(ActingAccount.FIELD);
      // These say only how clients are shown the tool.
      fields.remove(List.of(McpToolMetadata.APP_ONLY, McpToolMetadata.VARIANTS));
    }
    ObjectNode identity = Json.object().put("kind", tool.kind());
    identity.put("connector", tool.connector().orElse("")).set("config", config);
    return JsonHashes.of(identity);
  }
}
