package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.tool.ToolDefinition;

/** Identifies what a tool does, so that approvals and standing grants can be bound to it. */
public final class ToolDigests {
  private ToolDigests() {}

  /** Hashes the kind, connector and config. An MCP tool's config includes its server's address. */
  public static String of(ToolDefinition tool) {
    // The account belongs to one call, and is compared separately.
    JsonNode config =
        tool.config().has(ActingAccount.FIELD)
            ? tool.config().<ObjectNode>deepCopy().without(ActingAccount.FIELD)
            : tool.config();
    return JsonHashes.of(
        Json.object()
            .put("kind", tool.kind())
            .put("connector", tool.connector().orElse(""))
            .set("config", config));
  }
}
