package io.signalbox.agents.tool;

import static com.google.common.base.Preconditions.checkState;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The tools that exist without being deployed: {@code echo} and those of the extensions. */
final class BuiltinToolRegistry {
  private static final String ECHO = "echo";

  private final Map<String, ToolExecutor> executors = new HashMap<>();
  private final List<ToolDefinition> definitions = new ArrayList<>();

  BuiltinToolRegistry(ToolSettings settings, OutboundHttpTransport transport, SecretStore secrets) {
    executors.put(ECHO, call -> ToolOutcomes.succeeded(call.arguments()));
    definitions.addAll(readDefinitions(BuiltinToolRegistry.class));
    settings.toolSets().forEach(it -> add(it.definitions(), it.executors(transport, secrets)));
  }

  private void add(List<ToolDefinition> tools, Map<String, ToolExecutor> added) {
    List<String> names = tools.stream().map(ToolDefinition::name).toList();
    if (names.size() != added.size() || !added.keySet().equals(Set.copyOf(names))) {
      throw new IllegalArgumentException(
          "The declared tools %s do not match the executors %s.".formatted(names, added.keySet()));
    }
    for (String name : names) {
      if (executors.containsKey(name)
          || InternalTools.find(name).isPresent()
          || name.startsWith(InternalTools.CREW)) {
        throw new IllegalArgumentException(
            "The tool name '%s' is already in use. Rename the tool, or remove the extension that adds it."
                .formatted(name));
      }
    }
    definitions.addAll(tools);
    executors.putAll(added);
  }

  List<ToolDefinition> definitions() {
    return List.copyOf(definitions);
  }

  /** Returns whether the tool never blocks and therefore needs no thread of its own. */
  static boolean runsInline(String name) {
    return name.equals(ECHO);
  }

  Optional<ToolExecutor> findExecutor(String name) {
    return Optional.ofNullable(executors.get(name));
  }

  static List<ToolDefinition> readDefinitions(Class<?> owner) {
    try (var in = owner.getResourceAsStream("tools.json")) {
      checkState(in != null, "The resource tools.json of %s is missing.", owner);
      var tools = new ArrayList<ToolDefinition>();
      for (JsonNode declared : Json.MAPPER.readTree(in)) {
        var tool = (ObjectNode) declared;
        tool.put("kind", "builtin").putObject("config");
        tool.putArray("approvers");
        tools.add(Json.MAPPER.convertValue(tool, new TypeReference<ToolDefinition>() {}));
      }
      return tools;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
