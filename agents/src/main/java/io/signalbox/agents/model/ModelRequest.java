package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.model.ModelRoute;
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
    Optional<Utterance> live,
    Pace pace) {
  public ModelRequest {
    tools = List.copyOf(tools);
    lines = List.copyOf(lines);
  }

  /** The model's name without its provider. */
  public String model() {
    return agent.model().substring(agent.model().indexOf('/') + 1);
  }

  /** The same of one model of a route. */
  public ModelRequest to(ModelRoute.Leg leg, Pace within) {
    int most =
        Math.min(agent.limits().maxOutputTokens(), leg.maxOutputTokens().orElse(Integer.MAX_VALUE));
    return new ModelRequest(
        tenant,
        new AgentDefinition(
            agent.name(),
            agent.role(),
            agent.goal(),
            agent.instructions(),
            leg.model(),
            agent.tools(),
            agent.outputSchema(),
            new AgentDefinition.Limits(agent.limits().modelCalls(), most),
            agent.script()),
        tools,
        system,
        lines,
        call,
        cues,
        live,
        within);
  }
}
