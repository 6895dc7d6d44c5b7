package io.signalbox.runtime.policy;

import io.signalbox.protocol.tool.ToolDefinition;

/**
 * Refuses a tool of a federated server whose definition changed after it was accepted. The new
 * description may be an attempt to steer the model that reads it.
 */
final class QuarantineCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    return request
        .definition()
        .filter(QuarantineCheck::isQuarantined)
        .<PolicyCheckResult>map(tool -> new PolicyCheckResult.Refuse("mcp-pin", reason(tool)))
        .orElseGet(PolicyCheckResult.Abstain::new);
  }

  private static boolean isQuarantined(ToolDefinition tool) {
    return tool.kind().equals("mcp") && tool.config().path("quarantined").asBoolean(false);
  }

  private static String reason(ToolDefinition tool) {
    String server = tool.config().path("server").asText();
    return "the server '%s' changed the definition of '%s' after it was accepted; see /v1/mcp-servers/%s"
        .formatted(server, tool.name(), server);
  }
}
