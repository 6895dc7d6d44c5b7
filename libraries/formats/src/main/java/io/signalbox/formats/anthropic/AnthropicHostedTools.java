package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the tools of a request that run at the provider. */
final class AnthropicHostedTools {
  /** The top-level fields that make the provider call servers or run code. */
  static final List<String> FIELDS = List.of("mcp_servers", "container");

  private static final Set<String> RUN_BY_CLIENT =
      Set.of(
          "custom",
          "bash",
          "text_editor",
          "computer",
          "computer_toolset",
          "browser_toolset",
          "memory",
          "wait");
  private static final Set<String> TOOL_CHANGES = Set.of("tool_addition", "tool_removal");
  private static final Pattern VERSION = Pattern.compile("_\\d{8}$");

  static Set<String> of(RawJson request) {
    Set<String> types = new TreeSet<>();
    if (request.read("tools", RawJson.SHARED_TREE) instanceof ArrayNode tools) {
      tools.forEach(it -> add(typeOf(it), types));
    }
    if (isSet(request.field("mcp_servers"))) {
      types.add("mcp");
    }
    if (isSet(request.field("container").path("skills"))) {
      types.add("skills");
    }
    for (RawJson.Span message : request.elements("messages")) {
      if (mayDefineTool(request, message)) {
        toolChanges(request.parse(message))
            .map(it -> it.at("/tool/definition"))
            .forEach(it -> add(typeOf(it), types));
      }
    }
    return types;
  }

  /** Returns the blocks with which a message adds and removes tools. */
  static Stream<JsonNode> toolChanges(JsonNode message) {
    return message
        .path("content")
        .valueStream()
        .flatMap(it -> Stream.concat(Stream.of(it), it.path("tool_changes").valueStream()))
        .filter(it -> TOOL_CHANGES.contains(it.path("type").asText()));
  }

  /** Returns a tool's type without its version. */
  static String typeOf(JsonNode tool) {
    if (!tool.hasNonNull("type")) {
      return "custom";
    }
    String type = VERSION.matcher(tool.get("type").asText()).replaceFirst("");
    if (type.startsWith("tool_search")) {
      return "tool_search";
    }
    return type.equals("mcp_toolset") ? "mcp" : type.isEmpty() ? "unknown" : type;
  }

  static boolean isSet(JsonNode field) {
    return field.isValueNode() ? !field.isNull() : !field.isEmpty();
  }

  private static void add(String type, Set<String> types) {
    if (!RUN_BY_CLIENT.contains(type)) {
      types.add(type);
    }
  }

  /** Spares most messages the parsing. The field's name might be written with escaped letters. */
  private static boolean mayDefineTool(RawJson request, RawJson.Span message) {
    String text =
        new String(request.bytes(), message.start(), message.length(), StandardCharsets.ISO_8859_1);
    return text.contains("\"definition\"") || text.contains("\\u006") || text.contains("\\u007");
  }
}
