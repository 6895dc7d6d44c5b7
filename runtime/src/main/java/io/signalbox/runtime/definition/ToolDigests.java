package io.signalbox.runtime.definition;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolDefinition;

/** Identifies what a tool does, so that approvals and standing grants can be bound to it. */
public final class ToolDigests {
  private ToolDigests() {}

  /** Hashes the kind, connector and config. An MCP tool's config includes its server's address. */
  public static String of(ToolDefinition tool) {
    return JsonHashes.of(
        Json.object()
            .put("kind", tool.kind())
            .put("connector", tool.connector().orElse(""))
            .set("config", tool.config()));
  }
}
