package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;

/**
 * All a model needs to go on with a message.
 *
 * @param tenant who asks
 * @param call number of this model call within the message, from 1
 * @param cues for scripts what {@code lines} say in words: {@code message}, {@code data}, {@code
 *     turn}, {@code heard}, {@code result}
 * @param live who follows the answer as it comes
 */
public record ModelRequest(
    String tenant,
    AgentDefinition agent,
    List<ToolDefinition> tools,
    String system,
    List<Line> lines,
    int call,
    JsonNode cues,
    Optional<Utterance> live) {
  public ModelRequest {
    tools = List.copyOf(tools);
    lines = List.copyOf(lines);
  }

  /** The model's name without its provider. */
  public String model() {
    return agent.model().substring(agent.model().indexOf('/') + 1);
  }
}
