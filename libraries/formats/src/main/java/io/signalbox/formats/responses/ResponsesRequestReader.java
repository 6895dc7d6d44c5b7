package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.invalid;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads one client's request into the neutral model, and reports the options that no other API has.
 */
final class ResponsesRequestReader {
  static final String MAX_OUTPUT_TOKENS = "max_output_tokens";

  /** These options have the same name and meaning in the Chat Completions API. */
  static final List<String> SHARED_WITH_CHAT =
      List.of(
          "user",
          "safety_identifier",
          "service_tier",
          "prompt_cache_key",
          "prompt_cache_retention",
          "prompt_cache_options");

  /** The gateway itself stores responses, echoes their metadata and writes their streams. */
  private static final Set<String> HANDLED =
      Stream.concat(
              SHARED_WITH_CHAT.stream(),
              Stream.of(
                  "model",
                  "input",
                  "instructions",
                  "tools",
                  "tool_choice",
                  "parallel_tool_calls",
                  "temperature",
                  "top_p",
                  MAX_OUTPUT_TOKENS,
                  "reasoning",
                  "text",
                  "include",
                  "truncation",
                  "background",
                  "store",
                  "metadata",
                  "stream",
                  "stream_options"))
          .collect(Collectors.toUnmodifiableSet());

  private record OpenTurn(Prompt.Role role, List<ContentBlock> blocks) {}

  private final JsonNode request;
  private final ResponsesToolset toolset;
  private final TranslationLosses losses;
  private final List<ContentBlock.Text> system = new ArrayList<>();
  private final List<OpenTurn> turns = new ArrayList<>();
  private final ObjectNode settings;

  /** Creates a reader that adds the tools which the request declares to the toolset. */
  ResponsesRequestReader(JsonNode request, ResponsesToolset toolset, TranslationLosses losses) {
    this.request = request;
    this.toolset = toolset;
    this.losses = losses;
    this.settings = shallowCopy(request);
  }

  Prompt read() {
    toolset.offer(request.path("tools"));
    if (request.hasNonNull("instructions") && !request.path("instructions").isTextual()) {
      throw invalid("instructions", "must be a string.");
    }
    optionalString(request, "instructions").map(ContentBlock.Text::new).ifPresent(system::add);
    JsonNode input = request.path("input");
    if (input.isTextual()) {
      addTurn(Prompt.Role.USER, ResponsesContent.read(input));
    } else if (input.isArray()) {
      input.forEach(this::readItem);
    }
    if ((!input.isTextual() && !input.isArray()) || (turns.isEmpty() && system.isEmpty())) {
      throw invalid("input", "must be a string or a list of items with at least one message.");
    }
    var history = turns.stream().map(it -> new Prompt.Turn(it.role(), it.blocks())).toList();
    return new Prompt(system, history, toolset.toTools(request), readOptions(settings));
  }

  private void readItem(JsonNode item) {
    String type = optionalString(item, "type").orElse("message");
    switch (type) {
      case "message" -> readMessage(item);
      // Codex delivers the messages of its other agents in these items.
      case "agent_message" ->
          addTurn(Prompt.Role.USER, ResponsesContent.read(item.path("content")));
      case "current_time_reminder" ->
          addInstructions(
              List.of(
                  new ContentBlock.Text("The current time is " + string(item, "current_time"))));
      case "reasoning" -> ResponsesReasoning.read(item).ifPresent(this::addOutput);
      case "compaction" ->
          ResponsesCompaction.toMessage(item)
              .ifPresentOrElse(this::readMessage, () -> readCall(type, item));
      case "additional_tools" -> toolset.offer(item.path("tools"));
      case "configuration_update" -> updateConfiguration(item);
      case "function_call_output", "custom_tool_call_output", "local_shell_call_output" ->
          addResult(item, ResponsesContent.read(item.path("output")), false);
      case "apply_patch_call_output" -> {
        var output = text(optionalString(item, "output").orElse(string(item, "status")));
        addResult(item, output, string(item, "status").equals("failed"));
      }
      case "shell_call_output" -> addResult(item, text(item.path("output").toString()), false);
      case "tool_search_output" -> readFoundTools(item);
      case "image_generation_call" ->
          ResponsesContent.readGeneratedImage(item).ifPresent(this::addOutput);
      // These items record that something happened, but they hold no result for the model.
      case "web_search_call", "mcp_list_tools", "reasoning_deadline", ResponsesCompaction.TRIGGER ->
          losses.report("input." + type);
      default -> readCall(type, item);
    }
  }

  private void readMessage(JsonNode item) {
    List<ContentBlock> blocks = ResponsesContent.read(item.path("content"));
    switch (string(item, "role")) {
      case "system", "developer" -> addInstructions(blocks);
      case "user" -> addTurn(Prompt.Role.USER, blocks);
      case "assistant" -> {
        if (lastBlock(Prompt.Role.ASSISTANT)
            .filter(ContentBlock.Text.class::isInstance)
            .isPresent()) {
          addTurn(Prompt.Role.ASSISTANT, blocks);
        } else {
          blocks.forEach(this::addOutput);
        }
      }
      default ->
          throw invalid(
              "input",
              "has a message with the role "
                  + quote(string(item, "role"))
                  + ". Use user, assistant, system or developer.");
    }
  }

  private void readCall(String type, JsonNode item) {
    ResponsesCallKind kind = ResponsesCallKind.ofItem(type).orElse(null);
    if (kind == null) {
      String remedy =
          ", which only a provider of the Responses API can read. Remove the"
              + " item or use a model of such a provider.";
      throw invalid("input", "has an item of type " + quote(type) + remedy);
    }
    if (kind == ResponsesCallKind.TOOL_SEARCH && ranAtProvider(item)) {
      losses.report("input." + type);
      return;
    }
    String name = toolset.flatName(kind, string(item, "namespace"), kind.nameIn(item));
    addOutput(new ContentBlock.ToolCall(callId(item), name, kind.arguments(item)));
  }

  private void readFoundTools(JsonNode item) {
    List<String> names = toolset.offer(item.path("tools"));
    if (!ranAtProvider(item)) {
      String notice =
          names.isEmpty()
              ? "No tools were found."
              : "These tools are now available: " + String.join(", ", names);
      addResult(item, text(notice), false);
    }
  }

  private static boolean ranAtProvider(JsonNode search) {
    return string(search, "execution").equals("server") || !search.hasNonNull("call_id");
  }

  /** Other APIs have one configuration per request, so the last update applies to the reply. */
  private void updateConfiguration(JsonNode item) {
    losses.reportUnknown(
        "configuration_update.", item, Set.of("type", "id", "reasoning", "text", "tools"));
    for (String group : List.of("reasoning", "text")) {
      if (item.path(group) instanceof ObjectNode update) {
        settings.set(group, shallowCopy(settings.path(group)).setAll(update));
      }
    }
    toolset.update(item.path("tools"));
  }

  private static String callId(JsonNode item) {
    // The output of a local shell call has the call's id in the field "id".
    Optional<String> id = optionalString(item, "call_id").or(() -> optionalString(item, "id"));
    if (id.isEmpty()) {
      String type = quote(string(item, "type"));
      throw invalid("input", "has an item of type %s without a call_id.".formatted(type));
    }
    return id.get();
  }

  private static List<ContentBlock> text(String text) {
    return List.of(new ContentBlock.Text(text));
  }

  private void addInstructions(List<ContentBlock> blocks) {
    if (!blocks.stream().allMatch(ContentBlock.Text.class::isInstance)) {
      // No other API takes images or files from the system.
      addTurn(Prompt.Role.USER, blocks);
    } else if (turns.isEmpty()) {
      blocks.forEach(it -> system.add((ContentBlock.Text) it));
    } else {
      addTurn(Prompt.Role.SYSTEM, blocks);
    }
  }

  private void addResult(JsonNode item, List<ContentBlock> content, boolean failed) {
    if (!item.hasNonNull("call_id") && item.hasNonNull("name")) {
      // An output may stand alone, but other APIs accept a result only after its call.
      addTurn(Prompt.Role.USER, text("Output of the tool " + string(item, "name") + ":\n"));
      turns.getLast().blocks().addAll(content);
      return;
    }
    ContentBlock result =
        new ContentBlock.ToolResult(callId(item), content, failed, Optional.empty());
    if (lastBlock(Prompt.Role.USER).filter(ContentBlock.ToolResult.class::isInstance).isPresent()) {
      turns.getLast().blocks().add(result);
    } else {
      addTurn(Prompt.Role.USER, List.of(result));
    }
  }

  /** The reasoning, the text and the calls of one reply are separate items but form one turn. */
  private void addOutput(ContentBlock block) {
    if (lastBlock(Prompt.Role.ASSISTANT).isPresent()) {
      turns.getLast().blocks().add(block);
    } else {
      addTurn(Prompt.Role.ASSISTANT, List.of(block));
    }
  }

  private void addTurn(Prompt.Role role, List<ContentBlock> blocks) {
    if (!blocks.isEmpty()) {
      turns.add(new OpenTurn(role, new ArrayList<>(blocks)));
    }
  }

  private Optional<ContentBlock> lastBlock(Prompt.Role role) {
    return turns.isEmpty() || turns.getLast().role() != role
        ? Optional.empty()
        : Optional.of(turns.getLast().blocks().getLast());
  }

  private GenerationOptions readOptions(JsonNode request) {
    for (String field : List.of("conversation", "prompt", "background", "previous_response_id")) {
      if (request.hasNonNull(field) && !request.get(field).equals(BooleanNode.FALSE)) {
        throw invalid(
            field,
            "needs state at a provider of the Responses API, which this model does not have. Send"
                + " the conversation in 'input'.");
      }
    }
    reportLosses(request);
    Map<String, JsonNode> extras = new HashMap<>();
    SHARED_WITH_CHAT.stream()
        .filter(request::hasNonNull)
        .forEach(it -> extras.put(it, request.get(it)));
    if (request.path("text").hasNonNull("verbosity")) {
      extras.put("verbosity", request.at("/text/verbosity"));
    }
    return new GenerationOptions(
        maxOutputTokens(request.path(MAX_OUTPUT_TOKENS)),
        new GenerationOptions.Sampling(
            number(request, "temperature"), number(request, "top_p"), Optional.empty(), List.of()),
        thinking(request.path("reasoning")),
        format(request.at("/text/format")),
        cache(request),
        extras);
  }

  private void reportLosses(JsonNode request) {
    losses.reportUnknown("", request, HANDLED);
    losses.reportUnknown(
        "reasoning.", request.path("reasoning"), Set.of("effort", "summary", "generate_summary"));
    losses.reportUnknown("text.", request.path("text"), Set.of("format", "verbosity"));
    Stream<String> included = request.path("include").valueStream().map(JsonNode::asText);
    Stream<String> unsupported = included.filter(it -> !it.equals("reasoning.encrypted_content"));
    unsupported.forEach(it -> losses.report("include." + it));
    if (string(request, "truncation").equals("auto")) {
      losses.report("truncation");
    }
  }

  /** Reads the value of the output limit. */
  static Optional<Integer> maxOutputTokens(JsonNode limit) {
    if (limit.isMissingNode() || limit.isNull()) {
      return Optional.empty();
    }
    if (!limit.canConvertToExactIntegral() || !limit.canConvertToInt() || limit.intValue() < 1) {
      throw invalid(MAX_OUTPUT_TOKENS, "must be a positive integer.");
    }
    return Optional.of(limit.intValue());
  }

  private static Optional<Double> number(JsonNode request, String field) {
    if (request.hasNonNull(field) && !request.get(field).isNumber()) {
      throw invalid(field, "must be a number.");
    }
    return Optional.of(request.path(field)).filter(JsonNode::isNumber).map(JsonNode::doubleValue);
  }

  private static Optional<GenerationOptions.Thinking> thinking(JsonNode reasoning) {
    Optional<String> effort = optionalString(reasoning, "effort");
    boolean visible = reasoning.hasNonNull("summary") || reasoning.hasNonNull("generate_summary");
    return effort.isPresent() || visible
        ? Optional.of(new GenerationOptions.Thinking(effort, Optional.empty(), visible))
        : Optional.empty();
  }

  private Optional<GenerationOptions.OutputFormat> format(JsonNode format) {
    String type = optionalString(format, "type").orElse("text");
    if (type.equals("text")) {
      return Optional.empty();
    }
    Optional<JsonNode> schema = Optional.of(format.path("schema")).filter(JsonNode::isObject);
    if (!type.equals(schema.isPresent() ? "json_schema" : "json_object")) {
      throw invalid(
          "text", "must have the format text, json_object, or json_schema with a schema.");
    }
    losses.reportUnknown("text.format.", format, Set.of("type", "name", "schema", "strict"));
    String name = optionalString(format, "name").orElse("response");
    return Optional.of(
        new GenerationOptions.OutputFormat(name, schema, format.path("strict").booleanValue()));
  }

  /**
   * OpenAI caches without being asked, but other providers charge for it. A client that sets a
   * cache option has shown that it will send the same prefix again.
   */
  private static Optional<CacheMarker> cache(JsonNode request) {
    boolean wanted =
        SHARED_WITH_CHAT.stream()
                .anyMatch(it -> it.startsWith("prompt_cache") && request.hasNonNull(it))
            && !string(request.path("prompt_cache_options"), "mode").equals("explicit");
    return wanted ? Optional.of(CacheMarker.STANDARD) : Optional.empty();
  }
}
