package io.signalbox.protocol.mcp;

import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A Model Context Protocol server whose tools, prompts and resources the gateway offers.
 *
 * @param prefix the prefix for its tool and prompt names; may be empty
 * @param timeout the timeout of one call, unless the tool has its own
 * @param risk the risk of its tools, unless a rule overrides it
 * @param trustAnnotations whether the server's hints ({@code readOnlyHint}, {@code
 *     destructiveHint}, {@code idempotentHint}) are trusted
 * @param tools overrides for individual tools, by the server's own tool names
 * @param session which calls share a session at the server; by default, those of one caller
 * @param waitWhileDown how long a call waits while the server is unavailable
 */
public record McpServerDefinition(
    String name,
    String description,
    String prefix,
    McpTransportConfig reach,
    Duration timeout,
    ToolRisk risk,
    boolean trustAnnotations,
    Map<String, McpToolRule> tools,
    Optional<McpSessionScope> session,
    Optional<Duration> waitWhileDown) {
  public McpServerDefinition {
    tools = Map.copyOf(tools);
  }
}
