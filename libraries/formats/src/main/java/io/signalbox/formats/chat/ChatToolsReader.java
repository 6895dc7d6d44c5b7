package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;
import static io.signalbox.formats.chat.ChatParts.nonEmpty;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the tools of a client's request. */
final class ChatToolsReader {
  static final String WEB_SEARCH_OPTIONS = "web_search_options";
  static final String WEB_SEARCH = "web_search";

  /** Matches OpenRouter's prefix and the version suffix of a tool's type. */
  private static final Pattern DECORATIONS =
      Pattern.compile("^openrouter:|(_preview)?([_-]\\d{4}[_-]?\\d\\d[_-]?\\d\\d)?$");

  private static final RawJson.FieldReader<Set<String>> HOSTED_TYPES =
      new RawJson.FieldReader<>(ChatToolsReader::hostedTypes);

  static Prompt.Tools read(JsonNode request, TranslationLosses losses) {
    List<PromptTool> offered = new ArrayList<>();
    list(request, "tools").forEach(it -> offered.add(readTool(it, losses)));
    list(request, "functions").forEach(it -> offered.add(readFunction(it, it)));
    if (request.hasNonNull(WEB_SEARCH_OPTIONS)) {
      offered.add(
          new PromptTool.Native(ModelApi.CHAT, WEB_SEARCH, request.get(WEB_SEARCH_OPTIONS)));
    }
    JsonNode choice =
        request.path(request.hasNonNull("tool_choice") ? "tool_choice" : "function_call");
    if (choice.path("allowed_tools") instanceof ObjectNode allowed) {
      losses.report("tool_choice.allowed_tools"); // Other APIs get only the allowed tools.

      Stream<String> listed = elements(allowed.path("tools")).stream().map(ChatToolsReader::name);
      Set<String> names = listed.collect(Collectors.toSet());
      offered.removeIf(it -> it instanceof PromptTool.Function f && !names.contains(f.name()));
      choice = allowed.path("mode");
    }
    JsonNode parallel = request.path("parallel_tool_calls");
    return new Prompt.Tools(
        offered,
        readChoice(choice),
        parallel.isBoolean()
            ? Optional.of(parallel.booleanValue())
            : usesLegacyFunctions(request) ? Optional.of(false) : Optional.empty());
  }

  /** Returns whether the client expects its one call in the field {@code function_call}. */
  static boolean usesLegacyFunctions(JsonNode request) {
    return !request.path("functions").isEmpty() && request.path("tools").isEmpty();
  }

  static Set<String> customToolNames(JsonNode request) {
    return elements(request.path("tools")).stream()
        .filter(it -> string(it.path("type")).equals("custom"))
        .map(ChatToolsReader::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static List<JsonNode> list(JsonNode request, String name) {
    if (request.hasNonNull(name) && !request.get(name).isArray()) {
      throw RefusalException.invalid("'" + name + "' must be a list.");
    }
    return elements(request.path(name));
  }

  private static String name(JsonNode tool) {
    String error = "Each function in 'tools', 'functions' and 'tool_choice' must have a name.";
    return Stream.of(tool.path("function"), tool.path("custom"), tool)
        .flatMap(it -> nonEmpty(it.path("name")).stream())
        .findFirst()
        .orElseThrow(() -> RefusalException.invalid(error));
  }

  private static PromptTool readTool(JsonNode tool, TranslationLosses losses) {
    if (tool.size() == 1 && tool.path("googleSearch").isObject()) {
      return new PromptTool.Native(ModelApi.CHAT, "googleSearch", tool);
    }
    String type = nonEmpty(tool.path("type")).orElse(tool.has("function") ? "function" : "unknown");
    return switch (type) {
      case "function" -> readFunction(tool, tool.has("function") ? tool.get("function") : tool);
      case "custom" -> readCustom(tool, losses);
      default -> new PromptTool.Native(ModelApi.CHAT, type, tool);
    };
  }

  private static PromptTool readFunction(JsonNode tool, JsonNode function) {
    return new PromptTool.Function(
        name(tool),
        string(function.path("description")),
        function.path("parameters") instanceof ObjectNode schema && !schema.isEmpty()
            ? schema
            : objectSchema(),
        function.path("strict").asBoolean(),
        ChatParts.readCache(tool).or(() -> ChatParts.readCache(function)));
  }

  private static ObjectNode objectSchema() {
    return Json.object().put("type", "object").set("properties", Json.object());
  }

  /** The grammar becomes part of the description, so the provider does not enforce it. */
  private static PromptTool readCustom(JsonNode tool, TranslationLosses losses) {
    JsonNode grammar = tool.at("/custom/format/grammar");
    String description = "The tool's input, as plain text.";
    if (grammar.isObject()) {
      losses.report("tools.custom.format");
      description +=
          " It must match this %s grammar:\n%s"
              .formatted(string(grammar.path("syntax")), string(grammar.path("definition")));
    }
    ObjectNode schema = objectSchema();
    var input = schema.withObjectProperty("properties").putObject(ChatToolCalls.CUSTOM_INPUT);
    input.put("type", "string").put("description", description);
    schema.putArray("required").add(ChatToolCalls.CUSTOM_INPUT);
    String summary = string(tool.at("/custom/description"));
    return new PromptTool.Function(name(tool), summary, schema, false, ChatParts.readCache(tool));
  }

  private static Optional<Prompt.ToolChoice> readChoice(JsonNode choice) {
    if (ChatParts.isUnset(choice)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (string(choice.isObject() ? choice.path("type") : choice)) {
          case "auto" -> new Prompt.ToolChoice.Auto();
          case "none" -> new Prompt.ToolChoice.None();
          case "required", "any" -> new Prompt.ToolChoice.Required();
          default -> {
            if (!choice.isObject()) {
              throw RefusalException.invalid(
                  "'tool_choice' must be auto, none, required or an object that names a tool.");
            }
            yield new Prompt.ToolChoice.Named(name(choice));
          }
        });
  }

  /** Finds the hosted tools. Names match in any case, as they do on servers written in Go. */
  static Set<String> hostedTools(RawJson request) {
    Set<String> types = new TreeSet<>();
    for (String name : request.names()) {
      switch (name.toLowerCase(Locale.ROOT)) {
        case "tools" -> types.addAll(request.read(name, HOSTED_TYPES));
        // These fields turn on a search at OpenAI, xAI and Alibaba.
        case WEB_SEARCH_OPTIONS, "search_parameters", "enable_search" -> {
          JsonNode value = request.field(name);
          if (value.asBoolean(!value.isNull()) && !string(value.path("mode")).equals("off")) {
            types.add(WEB_SEARCH);
          }
        }
        // OpenRouter's search is a plugin.
        case "plugins" -> {
          if (request.field(name).findValuesAsText("id").contains("web")) {
            types.add(WEB_SEARCH);
          }
        }
        default -> {}
      }
    }

    return types;
  }

  private static Set<String> hostedTypes(RawJson request, String name) {
    Set<String> types = new TreeSet<>();
    request.elements(name).forEach(it -> addTypes(request, it, types));
    if (request.elements(name).isEmpty() && !ChatParts.isUnset(request.field(name))) {
      types.add("unknown");
    }
    return types;
  }

  /** Reads only a tool's own fields, because its schema may be large. */
  private static void addTypes(RawJson request, RawJson.Span tool, Set<String> types) {
    try (JsonParser parser =
        Json.MAPPER.createParser(request.bytes(), tool.start(), tool.length())) {
      List<String> stated = new ArrayList<>();
      List<String> fields = new ArrayList<>();
      boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
      while (isObject && parser.nextToken() == JsonToken.FIELD_NAME) {
        String field = parser.currentName();
        if (parser.nextToken() == JsonToken.VALUE_STRING && field.equalsIgnoreCase("type")) {
          stated.add(parser.getText());
        } else if (parser.currentToken().isStructStart()
            && !field.equals(ChatParts.CACHE_CONTROL)) {
          fields.add(field);
        }
        parser.skipChildren();
      }
      // A tool without a type is named after its field, as in {"google_search": {}}.
      (!stated.isEmpty() ? stated : fields.isEmpty() ? List.of("unknown") : fields)
          .stream()
              .filter(it -> !it.equals("function") && !it.equals("custom"))
              .forEach(it -> types.add(DECORATIONS.matcher(it).replaceAll("")));
    } catch (IOException _) {
      types.add("unknown");
    }
  }
}
