package io.signalbox.agents.tool;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.codescan.CodeScanExecutor;
import io.signalbox.agents.tool.github.GitHubTools;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.jira.JiraTools;
import io.signalbox.agents.tool.slack.SlackTools;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The tools that ship with the gateway. Each is declared in {@code tools/*.json} and has an
 * executor.
 */
final class BuiltinToolRegistry {
  private static final String ECHO = "echo";
  private static final List<String> FILES = List.of("core", "github", "jira", "slack");

  private final Map<String, ToolExecutor> executors = new HashMap<>();
  private final List<ToolDefinition> definitions = new ArrayList<>();

  BuiltinToolRegistry(ToolSettings settings, OutboundHttpTransport transport) {
    executors.put(ECHO, call -> ToolOutcomes.succeeded(call.arguments()));
    executors.put("policy.scan", new CodeScanExecutor());
    executors.putAll(GitHubTools.executors(settings.github(), transport));
    executors.putAll(JiraTools.executors(settings.jira(), transport));
    executors.putAll(SlackTools.executors(settings.slack(), transport));
    FILES.forEach(file -> definitions.addAll(readDefinitions(file)));
    var declared = definitions.stream().map(ToolDefinition::name).toList();
    if (declared.size() != executors.size() || !executors.keySet().containsAll(declared)) {
      throw new IllegalStateException(
          "The declared built-in tools "
              + declared
              + " do not match the executors "
              + executors.keySet()
              + ".");
    }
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

  static List<ToolDefinition> readDefinitions(String file) {
    try (var in = BuiltinToolRegistry.class.getResourceAsStream("tools/" + file + ".json")) {
      if (in == null) {
        throw new IllegalStateException("The resource tools/" + file + ".json is missing.");
      }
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
