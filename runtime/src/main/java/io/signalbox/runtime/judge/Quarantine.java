package io.signalbox.runtime.judge;

import io.signalbox.protocol.tool.ToolDefinition;

/**
 * Refuses a tool of a federated server whose definition changed after it was accepted. The new
 * description may be an attempt to steer the model that reads it.
 */
final class Quarantine implements Step {
  @Override
  public Opinion judge(Question question) {
    return question
        .definition()
        .filter(Quarantine::held)
        .<Opinion>map(tool -> new Opinion.Refuse("mcp-pin", why(tool)))
        .orElseGet(Opinion.Silent::new);
  }

  private static boolean held(ToolDefinition tool) {
    return tool.kind().equals("mcp") && tool.config().path("quarantined").asBoolean(false);
  }

  private static String why(ToolDefinition tool) {
    String server = tool.config().path("server").asText();
    return "the server '%s' changed the definition of '%s' after it was accepted; see /v1/mcp-servers/%s"
        .formatted(server, tool.name(), server);
  }
}
