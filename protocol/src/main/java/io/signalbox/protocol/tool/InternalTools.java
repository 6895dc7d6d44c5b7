package io.signalbox.protocol.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tools that execute inside the gateway: messages, conversations, memory and crews. A tenant's tool
 * with the same name takes precedence.
 */
public final class InternalTools {
  public static final String ASK = "message.ask";
  public static final String TELL = "message.tell";
  public static final String PUBLISH = "message.publish";
  public static final String BROADCAST = "message.broadcast";
  public static final String HANDOFF = "message.handoff";
  public static final String FINISH = "turn.finish";
  public static final String PIN = "turn.pin";
  public static final String WITHDRAW = "turn.withdraw";
  public static final String SEARCH = "memory.search";
  public static final String ADD = "memory.add";

  /** The name of an agent's {@code record} in a run's history. No tool has this name. */
  public static final String RECORD = "memory.record";

  /** The id of the search that an agent with {@code recall} makes before a turn. */
  public static final String RECALL_CALL_ID = "recall";

  /** The argument with which a replay marks a live search. A caller cannot set it. */
  public static final String IN_REPLAY = "inReplay";

  /** The argument that marks an agent's search, in which answers precede earlier questions. */
  public static final String ANSWERS_FIRST = "answersFirst";

  public static final String SAY = "conversation.say";
  public static final String READ = "conversation.read";

  /** The prefix of a crew's tool name. */
  public static final String CREW = "crew.";

  /** The namespace of the workflows that crews compile to. */
  public static final String CREWS = "crews";

  private static final Map<String, ToolDefinition> ALL = load();

  private InternalTools() {}

  public static Optional<ToolDefinition> find(String name) {
    return name.startsWith(CREW)
        ? Optional.ofNullable(ALL.get(CREW))
            .map(it -> tool(name, it.description(), it.parameters(), it.risk()))
        : Optional.ofNullable(ALL.get(name));
  }

  public static boolean isInternal(ToolDefinition tool) {
    return tool.kind().equals("builtin") && find(tool.name()).isPresent();
  }

  /** Returns whether the tool sends a message to another agent. */
  public static boolean sendsMessage(ToolDefinition tool) {
    return isMessage(tool.name()) && isInternal(tool);
  }

  /** Returns whether the tool searches or adds memories. */
  public static boolean usesMemory(ToolDefinition tool) {
    return (tool.name().equals(SEARCH) || tool.name().equals(ADD)) && isInternal(tool);
  }

  public static boolean isMessage(String name) {
    return name.startsWith("message.") && ALL.containsKey(name);
  }

  /** Returns whether the tool passes work to other agents. */
  public static boolean isDelegation(String tool) {
    return isMessage(tool) || tool.startsWith(CREW);
  }

  /** Returns the tool as offered to a model, with one argument restricted to the given values. */
  public static ToolDefinition withAllowedValues(
      ToolDefinition tool, String argument, List<String> values) {
    JsonNode parameters = tool.parameters().deepCopy();
    if (parameters.path("properties").path(argument) instanceof ObjectNode it) {
      it.set("enum", Json.tree(values));
    }
    return withParameters(tool, parameters);
  }

  /** Returns a copy with different parameters. */
  public static ToolDefinition withParameters(ToolDefinition tool, JsonNode parameters) {
    return tool(tool.name(), tool.description(), parameters, tool.risk());
  }

  private static ToolDefinition tool(
      String name, String description, JsonNode parameters, ToolRisk risk) {
    return new ToolDefinition(
        name,
        "builtin",
        description,
        parameters,
        Optional.empty(),
        risk,
        OnUnknownOutcome.IDEMPOTENT,
        Duration.ofSeconds(40),
        List.of(),
        Json.object());
  }

  private static Map<String, ToolDefinition> load() {
    try (InputStream in = InternalTools.class.getResourceAsStream("own.json")) {
      List<ToolDefinition> tools = new ArrayList<>();
      for (JsonNode entry : Json.MAPPER.readTree(in)) {
        String description = entry.path("description").asText();
        ToolRisk risk = Json.MAPPER.convertValue(entry.path("risk"), ToolRisk.class);
        tools.add(tool(entry.path("name").asText(), description, entry.path("parameters"), risk));
      }
      return tools.stream().collect(Collectors.toUnmodifiableMap(ToolDefinition::name, it -> it));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
