package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads one request of the Messages API into the neutral model. */
final class AnthropicRequestReader {
  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          "model",
          "stream",
          "messages",
          "system",
          "tools",
          "tool_choice",
          "max_tokens",
          "temperature",
          "top_p",
          "top_k",
          "stop_sequences",
          "thinking",
          "output_config",
          "output_format",
          "cache_control",
          "metadata",
          "service_tier",
          "mcp_servers",
          "container");
  private static final Set<String> KNOWN_TOOL_FIELDS =
      Set.of(
          "type",
          "name",
          "description",
          "input_schema",
          "input_examples",
          "strict",
          "cache_control");

  /** Claude Code sends this line for Anthropic. It changes often, and Bedrock refuses it. */
  private static final String BILLING_LINE = "x-anthropic-billing-header:";

  /** OpenAI refuses a longer id, and Claude Code sends one. */
  private static final int MAX_USER_LENGTH = 64;

  private final JsonNode request;
  private final TranslationLosses losses;
  private final AnthropicToolNames names = new AnthropicToolNames();
  private final AnthropicBlockReader blocks;

  AnthropicRequestReader(JsonNode request, TranslationLosses losses) {
    this.request = request;
    this.losses = losses;
    blocks = new AnthropicBlockReader(names, losses);
  }

  AnthropicTranslation read() {
    if (AnthropicThreads.continues(request.path(AnthropicThreads.FIELD))) {
      throw AnthropicThreads.refuseForProvider();
    }
    losses.reportUnknown("", request, KNOWN_FIELDS);
    List<Prompt.Turn> turns = turns();
    return new AnthropicTranslation(new Prompt(system(), turns, tools(), options()), names, losses);
  }

  private List<ContentBlock.Text> system() {
    if (!request.hasNonNull("system")) {
      return List.of();
    }
    List<ContentBlock.Text> system = new ArrayList<>();
    for (ContentBlock block : blocks.read(request.get("system"), "system")) {
      if (!(block instanceof ContentBlock.Text text)) {
        throw RefusalException.invalid("'system' may hold only text blocks.");
      }
      if (text.text().startsWith(BILLING_LINE) && text.text().strip().indexOf('\n') < 0) {
        losses.report("system.x-anthropic-billing-header");
      } else if (!text.text().isEmpty()) {
        system.add(text);
      }
    }
    return system;
  }

  private List<Prompt.Turn> turns() {
    JsonNode messages = request.path("messages");
    if (!messages.isArray() || messages.isEmpty()) {
      throw RefusalException.invalid("'messages' must be an array with at least one message.");
    }
    int lastUser = messages.size() - 1;
    while (lastUser > 0 && !messages.get(lastUser).path("role").asText().equals("user")) {
      lastUser--;
    }
    List<Prompt.Turn> turns = new ArrayList<>();
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = messages.get(i);
      String path = "messages." + i;
      Prompt.Role role = role(message, path);
      losses.reportUnknown(
          "messages.", message, Set.of("role", "content", "clear_at", "output_config"));
      boolean cleared =
          i < lastUser && message.path("clear_at").asText().equals("next_user_message");
      if (role != Prompt.Role.SYSTEM || (message.hasNonNull("content") && !cleared)) {
        List<ContentBlock> content = blocks.read(message.path("content"), path + ".content");
        if (role != Prompt.Role.SYSTEM || !content.isEmpty()) {
          turns.add(new Prompt.Turn(role, content));
        }
      }
    }
    return turns;
  }

  private static Prompt.Role role(JsonNode message, String path) {
    String role = AnthropicBlockReader.requireText(message, "role", path);
    return switch (role) {
      case "user" -> Prompt.Role.USER;
      case "assistant" -> Prompt.Role.ASSISTANT;
      case "system" -> Prompt.Role.SYSTEM;
      default ->
          throw RefusalException.invalid(
              "'%s.role' is '%s'. Use user, assistant or system.".formatted(path, role));
    };
  }

  private Prompt.Tools tools() {
    List<PromptTool> offered = new ArrayList<>();
    definitions().forEach(it -> tool(it).ifPresent(offered::add));
    for (String field : AnthropicHostedTools.FIELDS) {
      if (AnthropicHostedTools.isSet(request.path(field))) {
        offered.add(new PromptTool.Native(ModelApi.ANTHROPIC, field, request.get(field)));
      }
    }
    JsonNode choice = request.path("tool_choice");
    JsonNode serial = choice.path("disable_parallel_tool_use");
    return new Prompt.Tools(
        offered,
        request.hasNonNull("tool_choice") ? Optional.of(choice(choice)) : Optional.empty(),
        serial.isBoolean() ? Optional.of(!serial.booleanValue()) : Optional.empty());
  }

  /** Returns the tools that remain after the conversation has added and removed some. */
  private List<JsonNode> definitions() {
    if (request.hasNonNull("tools") && !request.get("tools").isArray()) {
      throw RefusalException.invalid("'tools' must be an array.");
    }
    List<JsonNode> tools = new ArrayList<>(request.path("tools").valueStream().toList());
    Map<String, Integer> positions = new HashMap<>();
    for (int i = 0; i < tools.size(); i++) {
      positions.put(nameOf(tools.get(i)), i);
    }
    Set<String> removed = new HashSet<>();
    Stream<JsonNode> messages = request.path("messages").valueStream();
    for (JsonNode change : messages.flatMap(AnthropicHostedTools::toolChanges).toList()) {
      JsonNode definition = change.at("/tool/definition");
      String name = nameOf(definition.isObject() ? definition : change.path("tool"));
      if (change.path("type").asText().equals("tool_removal")) {
        removed.add(name);
        continue;
      }
      removed.remove(name);
      if (definition.isObject() && positions.putIfAbsent(name, tools.size()) == null) {
        tools.add(definition);
      } else if (definition.isObject()) {
        tools.set(positions.getOrDefault(name, 0), definition);
      }
    }
    tools.removeIf(it -> removed.contains(nameOf(it)));
    return tools;
  }

  private static String nameOf(JsonNode tool) {
    return tool.path("name").asText(tool.path("type").asText());
  }

  /** Deferred tools are offered from the start, so a search among them is not needed. */
  private Optional<PromptTool> tool(JsonNode tool) {
    String type = AnthropicHostedTools.typeOf(tool);
    Optional<CacheMarker> marker = AnthropicBlockReader.marker(tool);
    if (type.equals("tool_search")) {
      losses.report("tools.tool_search");
      return Optional.empty();
    }
    if (!type.equals("custom")) {
      return AnthropicClientTools.toFunction(tool, tool.path("name").asText(type), marker)
          .or(() -> Optional.of(new PromptTool.Native(ModelApi.ANTHROPIC, type, tool)));
    }
    String name = AnthropicBlockReader.requireText(tool, "name", "tools[]");
    if (!tool.path("input_schema").isObject()) {
      throw RefusalException.invalid("The tool '" + name + "' needs an object as 'input_schema'.");
    }
    losses.reportUnknown("tools.", tool, KNOWN_TOOL_FIELDS);
    JsonNode examples = tool.path("input_examples");
    String providerName = names.toProviderName(name);
    String usage = examples.isEmpty() ? "" : "\n\nExamples of arguments: " + examples;
    String description = tool.path("description").asText("") + usage;
    JsonNode schema = tool.get("input_schema");
    boolean isStrict = tool.path("strict").asBoolean() && canBeStrict(schema, "tools.strict");
    return Optional.of(
        new PromptTool.Function(providerName, description, schema, isStrict, marker));
  }

  private Prompt.ToolChoice choice(JsonNode choice) {
    String type = AnthropicBlockReader.requireText(choice, "type", "tool_choice");
    return switch (type) {
      case "auto" -> new Prompt.ToolChoice.Auto();
      case "none" -> new Prompt.ToolChoice.None();
      case "any" -> new Prompt.ToolChoice.Required();
      case "tool" ->
          new Prompt.ToolChoice.Named(
              names.toProviderName(
                  AnthropicBlockReader.requireText(choice, "name", "tool_choice")));
      default ->
          throw RefusalException.invalid(
              "'tool_choice.type' is '" + type + "'. Use auto, any, tool or none.");
    };
  }

  private GenerationOptions options() {
    losses.reportUnknown(
        "output_config.", request.path("output_config"), Set.of("effort", "format"));
    var maxTokens = count(request.path("max_tokens"), "max_tokens");
    var temperature = number("temperature");
    var topP = number("top_p");
    var topK = count(request.path("top_k"), "top_k");
    var stops = stopSequences(request.path("stop_sequences"));
    var sampling = new GenerationOptions.Sampling(temperature, topP, topK, stops);
    return new GenerationOptions(
        maxTokens, sampling, thinking(), format(), AnthropicBlockReader.marker(request), extras());
  }

  /** Reads a whole number that is not negative. */
  static Optional<Integer> count(JsonNode value, String name) {
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (!value.canConvertToExactIntegral() || !value.canConvertToInt() || value.intValue() < 0) {
      throw RefusalException.invalid(
          "'%s' must be a whole number from 0 to %d.".formatted(name, Integer.MAX_VALUE));
    }
    return Optional.of(value.intValue());
  }

  private Optional<Double> number(String name) {
    if (request.hasNonNull(name) && !request.get(name).isNumber()) {
      throw RefusalException.invalid("'" + name + "' must be a number.");
    }
    return Optional.of(request.path(name)).filter(JsonNode::isNumber).map(JsonNode::doubleValue);
  }

  private static List<String> stopSequences(JsonNode stops) {
    if (AnthropicHostedTools.isSet(stops)
        && !(stops.isArray() && stops.valueStream().allMatch(JsonNode::isTextual))) {
      throw RefusalException.invalid("'stop_sequences' must be an array of strings.");
    }
    return stops.valueStream().map(JsonNode::textValue).toList();
  }

  private Optional<GenerationOptions.Thinking> thinking() {
    JsonNode thinking = request.path("thinking");
    losses.reportUnknown("thinking.", thinking, Set.of("type", "budget_tokens", "display"));
    // A system message can change the effort for the turns that follow it.
    var holders = Stream.concat(Stream.of(request), request.path("messages").valueStream());
    var efforts = holders.map(it -> it.at("/output_config/effort")).filter(JsonNode::isTextual);
    Optional<String> effort = efforts.map(JsonNode::textValue).reduce((_, later) -> later);
    String type = thinking.path("type").asText("");
    if (type.equals("disabled") || type.equals("between_tools")) {
      effort.ifPresent(_ -> losses.report("output_config.effort"));
      return Optional.of(
          new GenerationOptions.Thinking(Optional.of("none"), Optional.empty(), false));
    }
    if (type.equals("enabled") || type.equals("adaptive")) {
      var budget = count(thinking.path("budget_tokens"), "thinking.budget_tokens");
      boolean isShown = !thinking.path("display").asText().equals("omitted");
      return Optional.of(new GenerationOptions.Thinking(effort, budget, isShown));
    }
    if (request.hasNonNull("thinking")) {
      losses.report("thinking");
    }
    return effort.map(_ -> new GenerationOptions.Thinking(effort, Optional.empty(), false));
  }

  private Optional<GenerationOptions.OutputFormat> format() {
    boolean isConfigured = request.path("output_config").hasNonNull("format");
    JsonNode format =
        isConfigured ? request.at("/output_config/format") : request.path("output_format");
    if (format.isMissingNode() || format.isNull()) {
      return Optional.empty();
    }
    if (!format.path("schema").isObject()) {
      throw RefusalException.invalid("'output_config.format.schema' must be a JSON Schema object.");
    }
    JsonNode schema = format.get("schema");
    return Optional.of(
        new GenerationOptions.OutputFormat(
            "response", Optional.of(schema), canBeStrict(schema, "output_config.format.strict")));
  }

  /**
   * Returns whether every object requires all its properties and allows no others, and reports the
   * name if not. Anthropic enforces schemas with optional properties too, but OpenAI refuses them
   * in strict mode.
   */
  private boolean canBeStrict(JsonNode schema, String name) {
    boolean closed = isClosed(schema);
    if (!closed) {
      losses.report(name);
    }
    return closed;
  }

  private static boolean isClosed(JsonNode schema) {
    return schema.findParents("properties").stream()
        .allMatch(AnthropicRequestReader::isClosedObject);
  }

  private static boolean isClosedObject(JsonNode object) {
    return !object.path("additionalProperties").asBoolean(true)
        && object.path("required").size() == object.path("properties").size()
        && object.path("properties").valueStream().allMatch(AnthropicRequestReader::isClosed);
  }

  private Map<String, JsonNode> extras() {
    Map<String, JsonNode> extras = new HashMap<>();
    losses.reportUnknown("metadata.", request.path("metadata"), Set.of("user_id"));
    JsonNode user = request.at("/metadata/user_id");
    if (user.isTextual()) {
      boolean isTooLong = user.textValue().length() > MAX_USER_LENGTH;
      extras.put("user", isTooLong ? TextNode.valueOf(JsonDigest.of(user)) : user);
    }
    String tier = request.path("service_tier").asText("auto");
    if (tier.equals("standard_only")) {
      extras.put("service_tier", TextNode.valueOf("default"));
    } else if (!tier.equals("auto")) {
      losses.report("service_tier");
    }
    return extras;
  }

  /**
   * Describes the tools that Anthropic defines and the client runs. Claude knows them by their
   * type, and any other model needs a schema.
   */
  private static final class AnthropicClientTools {
    /** Returns the tool as a function, if its type is known. */
    static Optional<PromptTool> toFunction(
        JsonNode tool, String name, Optional<CacheMarker> cache) {
      Schema schema = new Schema();
      String description =
          switch (AnthropicHostedTools.typeOf(tool)) {
            case "bash" -> bash(schema);
            case "text_editor" -> editor(schema, tool.path("type").asText());
            case "memory" -> memory(schema);
            case "computer" -> computer(schema, tool);
            default -> "";
          };
      return description.isEmpty()
          ? Optional.empty()
          : Optional.of(new PromptTool.Function(name, description, schema.root, false, cache));
    }

    private static String bash(Schema schema) {
      schema.add("command", "string", "The command to run.");
      schema.add("restart", "boolean", "Restarts the shell instead of running a command.");
      return "Runs a command in a bash shell that keeps its state between calls.";
    }

    private static String editor(Schema schema, String type) {
      addFileFields(schema, "view", "create", "str_replace", "insert");
      schema.root.withArrayProperty("required").add("path");
      if (type.compareTo("text_editor_20250728") < 0) {
        schema.root.withObjectProperty("properties").remove("insert_text");
        schema.add("new_str", "string", "For str_replace and insert: the new text.");
      }
      return "Views files and directories, and creates and edits text files.";
    }

    private static String memory(Schema schema) {
      addFileFields(schema, "view", "create", "str_replace", "insert", "delete", "rename");
      schema.add("old_path", "string", "For rename: the present path.");
      schema.add("new_path", "string", "For rename: the new path.");
      return "Keeps notes between conversations in files below /memories. View that directory before"
          + " you begin a task.";
    }

    private static void addFileFields(Schema schema, String... commands) {
      schema.addChoice("command", commands);
      schema.add("path", "string", "The path of the file or directory.");
      schema.addPair("view_range", "For view: the first and the last line, counted from 1.");
      schema.add("file_text", "string", "For create: the content of the file.");
      schema.add(
          "old_str", "string", "For str_replace: text that occurs exactly once in the file.");
      schema.add("new_str", "string", "For str_replace: the new text.");
      schema.add("insert_line", "integer", "For insert: the line after which the text goes.");
      schema.add("insert_text", "string", "For insert: the new text.");
    }

    private static String computer(Schema schema, JsonNode tool) {
      schema.addChoice(
          "action",
          "screenshot",
          "key",
          "type",
          "mouse_move",
          "left_click",
          "right_click",
          "middle_click",
          "double_click",
          "left_click_drag",
          "cursor_position",
          "scroll",
          "wait");
      schema.addPair("coordinate", "The x and y position in pixels.");
      schema.addPair("start_coordinate", "For left_click_drag: the position where it begins.");
      schema.add("text", "string", "The text to type, or the keys to press, such as ctrl+s.");
      schema.add("scroll_direction", "string", "For scroll: up, down, left or right.");
      schema.add("scroll_amount", "integer", "For scroll: the number of steps.");
      schema.add("duration", "number", "For wait: the number of seconds.");
      return "Operates the mouse and keyboard of a computer whose screen has %d by %d pixels."
          .formatted(tool.path("display_width_px").asInt(), tool.path("display_height_px").asInt());
    }

    /** The schema of an object that is being built. */
    private static final class Schema {
      private final ObjectNode root = Json.object().put("type", "object");

      ObjectNode add(String name, String type, String description) {
        ObjectNode property = root.withObjectProperty("properties").putObject(name);
        return property.put("type", type).put("description", description);
      }

      void addPair(String name, String description) {
        add(name, "array", description).putObject("items").put("type", "integer");
      }

      void addChoice(String name, String... values) {
        Stream.of(values).forEach(add(name, "string", "The operation.").putArray("enum")::add);
        root.withArrayProperty("required").add(name);
      }
    }
  }
}
