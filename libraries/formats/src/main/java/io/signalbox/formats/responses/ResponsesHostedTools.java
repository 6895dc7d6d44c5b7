package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.mayHaveField;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Tells the tools and calls that run at the provider from those that the client executes. Each
 * question is answered on the safe side: an unknown tool needs the permission for hosted tools, and
 * an unknown call is held until the outcome is journalled.
 */
final class ResponsesHostedTools {
  private static final Pattern VERSION_SUFFIX =
      Pattern.compile("(_preview)?(_\\d{4}_?\\d{2}_?\\d{2})?$");
  private static final int MAX_TYPE_LENGTH = 60;
  private static final Set<String> HOSTED_CALLS =
      Set.of(
          "web_search_call",
          "file_search_call",
          "code_interpreter_call",
          "image_generation_call",
          "mcp_call",
          "clock_call",
          "program");

  /** Returns the types of the hosted tools that a request offers, at the top or in its input. */
  static Set<String> find(RawJson request) {
    Set<String> types = new TreeSet<>();
    for (String name : request.names()) {
      // Servers written in Go match names in any case.
      switch (name.toLowerCase(Locale.ROOT)) {
        case "tools" -> collect(request.read(name, RawJson.SHARED_TREE), types);
        case "prompt" -> {
          if (!request.field(name).isNull()) {
            types.add("prompt");
          }
        }
        case "input" ->
            request.elements(name).stream()
                .filter(it -> mayHaveField(request.bytes(), it, "tools"))
                .map(request::parse)
                // This item lists what a server offered and declares nothing.
                .filter(it -> !string(it, "type").equals("mcp_list_tools"))
                .forEach(it -> collectNested(it, types));
        default -> {}
      }
    }
    return Collections.unmodifiableSet(types);
  }

  private static void collect(JsonNode tools, Set<String> types) {
    if (tools.isArray()) {
      tools.forEach(it -> collectTool(it, types));
      return;
    }
    // A configuration update defines tools, or refers to tools that were defined before it.
    for (Map.Entry<String, JsonNode> list : tools.properties()) {
      if (!list.getKey().equals("remove")) {
        list.getValue()
            .valueStream()
            .filter(it -> it.size() != 1 || !it.has("reference"))
            .map(it -> it.size() == 1 && it.has("definition") ? it.get("definition") : it)
            .forEach(it -> collectTool(it, types));
      }
    }
  }

  private static void collectTool(JsonNode tool, Set<String> types) {
    if (isHosted(tool)) {
      types.add(typeName(tool));
    }
    collectNested(tool, types);
  }

  private static void collectNested(JsonNode parent, Set<String> types) {
    parent.properties().stream()
        .filter(it -> it.getKey().equalsIgnoreCase("tools"))
        .forEach(it -> collect(it.getValue(), types));
  }

  private static String typeName(JsonNode tool) {
    String type = string(tool, "type");
    String bounded = type.substring(0, Math.min(type.length(), MAX_TYPE_LENGTH));
    String name = VERSION_SUFFIX.matcher(bounded).replaceFirst("");
    return name.isEmpty() || hasAmbiguousType(tool) ? "unknown" : name;
  }

  private static boolean hasAmbiguousType(JsonNode tool) {
    return tool.properties().stream().filter(it -> it.getKey().equalsIgnoreCase("type")).count()
        > 1;
  }

  /** Returns whether a tool runs, or might run, at the provider. */
  static boolean isHosted(JsonNode tool) {
    return hasAmbiguousType(tool)
        || switch (string(tool, "type")) {
          case "function",
              "custom",
              "namespace",
              "local_shell",
              "apply_patch",
              "computer",
              "computer_use_preview" ->
              false;
          case "shell" ->
              tool.hasNonNull("environment")
                  && !string(tool.path("environment"), "type").equals("local");
          case "tool_search", "video_read" -> !string(tool, "execution").equals("client");
          default -> true;
        };
  }

  /** Returns whether an output item asks, or might ask, the client to act. */
  static boolean isClientCall(JsonNode item) {
    String type = string(item, "type");
    return switch (type) {
      case "shell_call" -> !string(item.path("environment"), "type").startsWith("container");
      case "tool_search_call" -> !string(item, "execution").equals("server");
      case "mcp_approval_request" -> true;
      default ->
          !HOSTED_CALLS.contains(type)
              && (type.endsWith("_call")
                  || (item.hasNonNull("call_id") && !type.endsWith("_output")));
    };
  }

  /** Returns whether an event is, or might be, part of a call that the client executes. */
  static boolean isClientCallEvent(String eventType) {
    return eventType.contains("_call")
        && HOSTED_CALLS.stream().noneMatch(it -> eventType.startsWith("response." + it));
  }
}
