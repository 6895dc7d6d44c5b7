package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Converts a client's request to the neutral model. */
final class GeminiRequestReader {
  /** The options of {@code generationConfig} that the neutral model keeps as extras. */
  static final Map<String, String> EXTRAS =
      Map.of(
          "seed", "seed",
          "presencePenalty", "presence_penalty",
          "frequencyPenalty", "frequency_penalty");

  private static final Set<String> REQUEST_FIELDS =
      Set.of("model", "contents", "systemInstruction", "tools", "toolConfig", "generationConfig");
  private static final Set<String> CONFIG_FIELDS =
      Set.of(
          "maxOutputTokens",
          "temperature",
          "topP",
          "topK",
          "stopSequences",
          "thinkingConfig",
          "responseMimeType",
          "responseSchema",
          "responseJsonSchema",
          "responseModalities",
          "responseFormat",
          "candidateCount",
          "seed",
          "presencePenalty",
          "frequencyPenalty");
  private static final Set<String> TRANSLATED = Set.of("text", "thought", GeminiSignatures.FIELD);

  private final TranslationLosses losses;
  private final GeminiCallIds ids = new GeminiCallIds("");

  GeminiRequestReader(TranslationLosses losses) {
    this.losses = losses;
  }

  Prompt read(JsonNode written) {
    ObjectNode request = GeminiFields.normalize(written, "body");
    for (String field : List.of("cachedContent", "continuationToken")) {
      if (!request.path(field).asText().isEmpty()) {
        throw RefusalException.invalid(
            "'"
                + field
                + "' refers to content that only Google can read. Send the content in 'contents' or use a Gemini model.");
      }
    }
    losses.reportUnknown("", request, REQUEST_FIELDS);

    return new Prompt(
        readSystem(request.path("systemInstruction")),
        readTurns(request.path("contents")),
        readTools(request),
        readOptions(child(request, "generationConfig")));
  }

  private static ObjectNode child(JsonNode parent, String name) {
    return GeminiFields.normalize(parent.path(name), name);
  }

  private Prompt.Tools readTools(ObjectNode request) {
    List<PromptTool> offered = new ArrayList<>();
    for (JsonNode tool : GeminiFields.list(request.path("tools"))) {
      for (var field : GeminiFields.normalize(tool, "tools[]").properties()) {
        String kind = field.getKey();
        JsonNode value = field.getValue();
        if (kind.equals("functionDeclarations")) {
          GeminiFields.list(value).forEach(it -> offered.add(readFunction(it)));
        } else {
          String type = GeminiFields.snakeCase(kind);
          offered.add(new PromptTool.Native(ModelApi.GEMINI, type, Json.object().set(kind, value)));
        }
      }
    }
    ObjectNode toolConfig = child(request, "toolConfig");
    losses.reportUnknown("toolConfig.", toolConfig, Set.of("functionCallingConfig"));
    ObjectNode calling = child(toolConfig, "functionCallingConfig");
    losses.reportUnknown("functionCallingConfig.", calling, Set.of("mode", "allowedFunctionNames"));
    Set<String> allowed = Set.copyOf(strings(calling.path("allowedFunctionNames")));
    Optional<Prompt.ToolChoice> choice = readChoice(calling.path("mode").asText(), allowed);
    if (!allowed.isEmpty() && !(choice.orElse(null) instanceof Prompt.ToolChoice.Named)) {
      offered.removeIf(it -> it instanceof PromptTool.Function f && !allowed.contains(f.name()));
    }
    return new Prompt.Tools(offered, choice, Optional.empty());
  }

  private Optional<Prompt.ToolChoice> readChoice(String mode, Set<String> allowed) {
    return switch (mode.toUpperCase(Locale.ROOT)) {
      case "", "MODE_UNSPECIFIED" -> Optional.empty();
      case "AUTO" -> Optional.of(new Prompt.ToolChoice.Auto());
      case "NONE" -> Optional.of(new Prompt.ToolChoice.None());
      case "ANY" ->
          Optional.of(
              allowed.size() == 1
                  ? new Prompt.ToolChoice.Named(allowed.iterator().next())
                  : new Prompt.ToolChoice.Required());
      case "VALIDATED" -> {
        // The strict modes of other APIs refuse many schemas that Gemini accepts.
        losses.report("functionCallingConfig.mode");
        yield Optional.of(new Prompt.ToolChoice.Auto());
      }
      default ->
          throw RefusalException.invalid(
              "'functionCallingConfig.mode' must be AUTO, ANY, NONE or VALIDATED, but it is '%s'."
                  .formatted(mode));
    };
  }

  private PromptTool readFunction(JsonNode written) {
    ObjectNode function = GeminiFields.normalize(written, "functionDeclarations[]");
    Set<String> known = Set.of("name", "description", "parameters", "parametersJsonSchema");
    losses.reportUnknown("functionDeclarations.", function, known);
    if (function.path("name").asText().isEmpty()) {
      throw RefusalException.invalid("Each of the 'functionDeclarations' needs a 'name'.");
    }
    JsonNode parameters =
        GeminiSchemas.read(function, "parameters", "parametersJsonSchema")
            .filter(it -> !it.isEmpty())
            .orElseGet(() -> Json.object().put("type", "object").set("properties", Json.object()));
    String description = function.path("description").asText();
    return new PromptTool.Function(
        function.path("name").asText(), description, parameters, false, Optional.empty());
  }

  private GenerationOptions readOptions(ObjectNode config) {
    losses.reportUnknown("generationConfig.", config, CONFIG_FIELDS);
    if (GeminiFields.integer(config, "candidateCount", 0).orElse(1) > 1) {
      losses.report("generationConfig.candidateCount");
    }
    List<String> modalities = strings(config.path("responseModalities"));
    if (modalities.stream().anyMatch(it -> !it.equalsIgnoreCase("TEXT"))) {
      throw RefusalException.invalid(
          "'responseModalities' is %s, but only TEXT can be translated for this model."
              .formatted(modalities));
    }
    Map<String, JsonNode> extras = new HashMap<>();
    EXTRAS.forEach(
        (name, neutral) ->
            Optional.ofNullable(config.get(name)).ifPresent(it -> extras.put(neutral, it)));
    var maxTokens = maxOutputTokens(config);
    var temperature = GeminiFields.number(config, "temperature");
    var topP = GeminiFields.number(config, "topP");
    var topK = GeminiFields.integer(config, "topK", 0);
    var stops = strings(config.path("stopSequences"));
    var sampling = new GenerationOptions.Sampling(temperature, topP, topK, stops);
    var thinking = readThinking(child(config, "thinkingConfig"));
    var format = readFormat(config);
    return new GenerationOptions(maxTokens, sampling, thinking, format, Optional.empty(), extras);
  }

  static Optional<Integer> maxOutputTokens(ObjectNode config) {
    return GeminiFields.integer(config, "maxOutputTokens", 1);
  }

  private Optional<GenerationOptions.Thinking> readThinking(ObjectNode config) {
    losses.reportUnknown(
        "thinkingConfig.", config, Set.of("includeThoughts", "thinkingBudget", "thinkingLevel"));
    Optional<String> level =
        Optional.of(config.path("thinkingLevel").asText().toLowerCase(Locale.ROOT))
            .filter(it -> !it.isEmpty() && !it.equals("thinking_level_unspecified"));
    // A budget of -1 lets the model decide.
    Optional<Integer> budget = GeminiFields.integer(config, "thinkingBudget", -1);
    boolean visible = config.path("includeThoughts").asBoolean();
    return level.isPresent() || budget.isPresent() || visible
        ? Optional.of(new GenerationOptions.Thinking(level, budget.filter(it -> it >= 0), visible))
        : Optional.empty();
  }

  private Optional<GenerationOptions.OutputFormat> readFormat(ObjectNode config) {
    String type = config.path("responseMimeType").asText();
    Optional<JsonNode> schema = GeminiSchemas.read(config, "responseSchema", "responseJsonSchema");
    for (JsonNode written : GeminiFields.list(config.path("responseFormat"))) {
      ObjectNode format = GeminiFields.normalize(written, "responseFormat");
      losses.reportUnknown("responseFormat.", format, Set.of("text"));
      ObjectNode text = child(format, "text");
      type = text.path("mimeType").asText(type);
      if (text.has("schema")) {
        schema = Optional.of(GeminiSchemas.fromJsonSchema(text.get("schema")));
      }
    }
    boolean isJson =
        switch (type.toLowerCase(Locale.ROOT).replace('_', '/')) {
          case "application/json" -> true;
          case "", "text/plain" -> schema.isPresent();
          default ->
              throw RefusalException.invalid(
                  "The 'responseMimeType' '%s' cannot be translated for this model. Use 'application/json' or 'text/plain'."
                      .formatted(type));
        };
    return isJson
        ? Optional.of(new GenerationOptions.OutputFormat("response", schema, false))
        : Optional.empty();
  }

  private static List<String> strings(JsonNode value) {
    return GeminiFields.list(value).stream().map(JsonNode::asText).toList();
  }

  private List<ContentBlock.Text> readSystem(JsonNode instruction) {
    List<ContentBlock.Text> system = new ArrayList<>();
    for (ObjectNode part : parts(GeminiFields.normalize(instruction, "systemInstruction"))) {
      if (!GeminiParts.kind(part).equals("text")) {
        throw RefusalException.invalid(
            "'systemInstruction' may hold only text, but it has '%s'."
                .formatted(GeminiParts.kind(part)));
      }
      if (!GeminiParts.text(part).isEmpty()) {
        system.add(new ContentBlock.Text(GeminiParts.text(part)));
      }
    }
    return system;
  }

  private List<Prompt.Turn> readTurns(JsonNode contents) {
    List<Prompt.Turn> turns = new ArrayList<>();
    // The SDKs keep each chunk of a streamed reply as a content of its own.
    List<ObjectNode> modelParts = new ArrayList<>();
    for (JsonNode written : GeminiFields.list(contents)) {
      ObjectNode content = GeminiFields.normalize(written, "contents[]");
      Prompt.Role role = role(content.path("role").asText());
      if (role == Prompt.Role.ASSISTANT) {
        modelParts.addAll(parts(content));
      } else {
        turns.add(readModelTurn(modelParts));
        modelParts.clear();
        turns.add(
            new Prompt.Turn(role, parts(content).stream().flatMap(this::readUserPart).toList()));
      }
    }
    turns.add(readModelTurn(modelParts));
    turns.removeIf(it -> it.blocks().isEmpty());
    if (turns.isEmpty()) {
      throw RefusalException.invalid("'contents' must hold at least one part that is not empty.");
    }
    return turns;
  }

  private static Prompt.Role role(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "", "user", "function", "tool" -> Prompt.Role.USER;
      case "model", "assistant" -> Prompt.Role.ASSISTANT;
      default ->
          throw RefusalException.invalid(
              "The role '" + name + "' in 'contents' is unknown. Use 'user' or 'model'.");
    };
  }

  private List<ObjectNode> parts(JsonNode owner) {
    List<ObjectNode> parts = new ArrayList<>();
    for (JsonNode written : GeminiFields.list(owner.path("parts"))) {
      ObjectNode part = GeminiFields.normalize(written, "parts[]");
      String kind = GeminiParts.kind(part);
      for (Map.Entry<String, JsonNode> field : part.properties()) {
        String name = field.getKey();
        if (name.equals(kind) || TRANSLATED.contains(name)) {
          continue;
        }
        if (!GeminiParts.ANNOTATIONS.contains(name) && field.getValue().isContainerNode()) {
          throw RefusalException.invalid(
              "A part must hold one object as its data, but one also has '" + name + "'.");
        }
        losses.report("parts." + name);
      }
      if (Set.of("inlineData", "fileData", "functionCall", "functionResponse").contains(kind)) {
        part.set(kind, GeminiFields.normalize(part.get(kind), kind));
      }
      parts.add(part);
    }
    return parts;
  }

  private Prompt.Turn readModelTurn(List<ObjectNode> parts) {
    if (!parts.isEmpty()) {
      ids.startModelTurn();
    }
    GeminiModelTurnReader reader = new GeminiModelTurnReader(ids);
    withWholeCalls(parts).forEach(it -> reader.read(it, StreamDecoder.Listener.NONE));
    return new Prompt.Turn(Prompt.Role.ASSISTANT, reader.finish());
  }

  /** A client may have kept the pieces of a streamed call, so they are read as that stream. */
  private static List<? extends JsonNode> withWholeCalls(List<ObjectNode> parts) {
    if (parts.stream().noneMatch(it -> GeminiPartialCall.isPiece(it.path("functionCall")))) {
      return parts;
    }
    ObjectNode chunk = Json.object();
    ObjectNode candidate = chunk.putArray("candidates").addObject().put("finishReason", "STOP");
    candidate.putObject("content").putArray("parts").addAll(parts);
    GeminiStreamDecoder decoder = new GeminiStreamDecoder();
    var _ = decoder.accept("", chunk, StreamDecoder.Listener.NONE);
    if (decoder.error().isPresent()) {
      throw RefusalException.invalid(
          decoder.error().get().at("/error/message").asText()
              + " Send the whole call with 'args' in 'contents'.");
    }
    return GeminiFields.list(decoder.body().at("/candidates/0/content/parts"));
  }

  private Stream<ContentBlock> readUserPart(ObjectNode part) {
    String kind = GeminiParts.kind(part);
    Stream<ContentBlock> text =
        Stream.of(GeminiParts.text(part)).filter(it -> !it.isEmpty()).map(ContentBlock.Text::new);
    return Stream.concat(
        text,
        switch (kind) {
          case "text" -> Stream.empty();
          case "inlineData", "fileData" -> Stream.of(GeminiParts.readMedia(part.get(kind)));
          case "functionResponse" -> Stream.of(readResult(part.get(kind)));
          default -> Stream.of(new ContentBlock.Native(ModelApi.GEMINI, kind, part));
        });
  }

  private ContentBlock readResult(JsonNode result) {
    losses.reportUnknown("functionResponse.", result, Set.of("id", "name", "response", "parts"));
    String name = result.path("name").asText();
    String callId =
        ids.answer(result.path("id").asText(), name)
            .orElseThrow(
                () ->
                    RefusalException.invalid(
                        "The 'functionResponse' named '%s' answers no 'functionCall' of the model's previous turn."
                            .formatted(name)));
    JsonNode response = result.path("response");
    boolean failed = response.size() == 1 && response.hasNonNull("error");
    boolean isWrapped = response.size() == 1 && (failed || response.has("output"));
    JsonNode value = isWrapped ? response.elements().next() : response;
    String text =
        value.isTextual() || !GeminiFields.isPresent(value) ? value.asText("") : value.toString();
    List<ContentBlock> content = new ArrayList<>();
    if (!text.isEmpty()) {
      content.add(new ContentBlock.Text(text));
    }
    for (ObjectNode part : parts(result)) {
      String kind = GeminiParts.kind(part);
      if (!kind.equals("inlineData") && !kind.equals("fileData")) {
        throw RefusalException.invalid(
            "'functionResponse.parts' may hold only 'inlineData' and 'fileData', but it has '%s'."
                .formatted(kind));
      }
      content.add(GeminiParts.readMedia(part.get(kind)));
    }
    return new ContentBlock.ToolResult(callId, content, failed, Optional.empty());
  }
}
