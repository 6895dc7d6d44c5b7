package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Pattern;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * An agent: who it is, which model thinks for it and which tools it may ask for.
 *
 * @param model {@code provider/model}, such as {@code openai/gpt-5-mini}, {@code
 *     anthropic/claude-sonnet-4-5}, {@code ollama/llama3.2} or {@code scripted/NAME}
 * @param tools names or patterns of the tools it may ask its run for; everything else is refused
 * @param script for the scripted provider: the replies in order
 * @param outputSchema JSON Schema the final reply must satisfy, if set
 * @param limits bounds of one message
 * @param owner who answers for it, such as {@code user:ada}; a tool may keep them from approving
 */
public record AgentDefinition(
    String name,
    String role,
    String goal,
    String instructions,
    String model,
    List<String> tools,
    Optional<JsonNode> outputSchema,
    Limits limits,
    Optional<JsonNode> script,
    Optional<String> owner,
    @JsonUnwrapped Abilities abilities) {
  @JsonCreator
  public AgentDefinition {
    tools = List.copyOf(tools);
  }

  /** An agent that belongs to nobody. */
  public AgentDefinition(
      String name,
      String role,
      String goal,
      String instructions,
      String model,
      List<String> tools,
      Optional<JsonNode> outputSchema,
      Limits limits,
      Optional<JsonNode> script) {
    this(
        name,
        role,
        goal,
        instructions,
        model,
        tools,
        outputSchema,
        limits,
        script,
        Optional.empty(),
        Abilities.NONE);
  }

  /** Whether one of its names or patterns fits the tool. */
  public boolean has(String tool) {
    return tools.stream().anyMatch(it -> Pattern.matches(it, tool));
  }

  /** The same with another model, or held to another schema. */
  public AgentDefinition with(String otherModel, Optional<JsonNode> schema) {
    return new AgentDefinition(
        name,
        role,
        goal,
        instructions,
        otherModel,
        tools,
        schema,
        limits,
        script,
        owner,
        abilities);
  }

  /**
   * Bounds of one message; {@code maxOutputTokens} is of one model reply.
   *
   * @param hops how many messages may have led to one that it sends, that one included
   * @param tokens after which the model is not asked again
   * @param money dollars, the same
   * @param repairs how often a reply that does not fit the schema is sent back
   */
  public record Limits(
      int modelCalls,
      int maxOutputTokens,
      Optional<Integer> hops,
      Optional<Integer> tokens,
      Optional<BigDecimal> money,
      Optional<Integer> repairs) {
    public static final Limits STANDARD = new Limits(12, 4096);

    @JsonCreator
    public Limits {}

    public Limits(int modelCalls, int maxOutputTokens) {
      this(
          modelCalls,
          maxOutputTokens,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }
}
