package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/** Writes one request to a provider. The model and the choice of streaming go in the URL. */
final class GeminiRequestWriter {
  private static final String SAFETY_SETTINGS = "safety_settings";
  private static final Set<String> TYPES_IN_RESPONSES =
      Set.of("image/png", "image/jpeg", "image/webp", "application/pdf", "text/plain");

  private final GeminiModel model;
  private final TranslationLosses losses;
  private final Map<String, Call> calls = new HashMap<>();
  private final ArrayNode contents = Json.MAPPER.createArrayNode();
  private int callCount;

  private record Call(int position, String name) {}

  GeminiRequestWriter(GeminiModel model, TranslationLosses losses) {
    this.model = model;
    this.losses = losses;
  }

  ObjectNode write(Prompt prompt) {
    ObjectNode request = Json.object();
    List<ContentBlock> system = new ArrayList<>(prompt.system());
    List<Prompt.Turn> leading = prompt.turns().stream().takeWhile(this::isInstruction).toList();
    leading.forEach(it -> system.addAll(it.blocks()));
    List<ObjectNode> instruction = system.stream().flatMap(it -> part(it).stream()).toList();
    ArrayNode turns = writeContents(prompt.turns().subList(leading.size(), prompt.turns().size()));
    if (turns.isEmpty()) {
      // Gemini refuses a request that has only instructions.
      turns.addObject().put("role", "user").putArray("parts").addAll(instruction);
    } else if (!instruction.isEmpty()) {
      request.putObject("systemInstruction").putArray("parts").addAll(instruction);
    }
    request.set("contents", turns);
    writeTools(prompt.tools(), request);
    if (prompt.options().extras().get(SAFETY_SETTINGS) instanceof ArrayNode settings) {
      request.set("safetySettings", settings);
    }
    ObjectNode config = config(prompt.options());
    return config.isEmpty() ? request : request.set("generationConfig", config);
  }

  private boolean isInstruction(Prompt.Turn turn) {
    return turn.role() == Prompt.Role.SYSTEM
        && turn.blocks().stream().allMatch(ContentBlock.Text.class::isInstance);
  }

  private void writeTools(Prompt.Tools tools, ObjectNode request) {
    ArrayNode functions = request.arrayNode();
    boolean strict = false;
    for (PromptTool tool : tools.offered()) {
      switch (tool) {
        case PromptTool.Function it -> {
          functions.add(function(it));
          strict |= it.strict();
        }
        case PromptTool.Native it when it.api() == ModelApi.GEMINI ->
            request.withArrayProperty("tools").add(it.definition());
        case PromptTool.Native it
            when isChatSearch(it) && (tools.offered().size() == 1 || model.isVersion3OrLater()) ->
            request.withArrayProperty("tools").addObject().putObject("googleSearch");
        case PromptTool.Native it -> losses.report("tools." + it.type());
      }
    }
    if (functions.isEmpty()) {
      return;
    }
    request.withArrayProperty("tools").insertObject(0).set("functionDeclarations", functions);
    if (tools.parallel().equals(Optional.of(false))) {
      losses.report("parallel_tool_calls");
    }
    if (tools.choice().isPresent() || strict) {
      var calling = callingConfig(tools.choice().orElseGet(Prompt.ToolChoice.Auto::new), strict);
      request.putObject("toolConfig").set("functionCallingConfig", calling);
    }
  }

  /** Before version 3, Gemini cannot combine its search with other tools. */
  private static boolean isChatSearch(PromptTool.Native tool) {
    return tool.api() == ModelApi.CHAT && tool.type().matches("web_search|googleSearch");
  }

  private ObjectNode function(PromptTool.Function function) {
    reportCache(function.cache());
    ObjectNode declaration = Json.object().put("name", function.name());
    if (!function.description().isEmpty()) {
      declaration.put("description", function.description());
    }
    return function.parameters().isEmpty()
        ? declaration
        : declaration.set("parametersJsonSchema", function.parameters());
  }

  /** The modes ANY and VALIDATED enforce the schemas. */
  private ObjectNode callingConfig(Prompt.ToolChoice choice, boolean strict) {
    ObjectNode config = Json.object();
    return switch (choice) {
      case Prompt.ToolChoice.Auto _ -> {
        if (strict && !model.isVersion3OrLater()) {
          losses.report("tools.strict");
        }
        yield config.put("mode", strict && model.isVersion3OrLater() ? "VALIDATED" : "AUTO");
      }
      case Prompt.ToolChoice.None _ -> config.put("mode", "NONE");
      case Prompt.ToolChoice.Required _ -> config.put("mode", "ANY");
      case Prompt.ToolChoice.Named it ->
          config.put("mode", "ANY").set("allowedFunctionNames", config.arrayNode().add(it.name()));
    };
  }

  private ObjectNode config(GenerationOptions options) {
    ObjectNode config = Json.object();
    options.maxOutputTokens().ifPresent(it -> config.put("maxOutputTokens", it));
    GenerationOptions.Sampling sampling = options.sampling();
    sampling.temperature().ifPresent(it -> config.put("temperature", it));
    sampling.topP().ifPresent(it -> config.put("topP", it));
    sampling.topK().ifPresent(it -> config.put("topK", it));
    sampling.stopSequences().forEach(it -> config.withArrayProperty("stopSequences").add(it));
    Optional<ObjectNode> thinking = options.thinking().map(it -> model.thinkingConfig(it, losses));
    thinking.filter(it -> !it.isEmpty()).ifPresent(it -> config.set("thinkingConfig", it));
    options.format().ifPresent(_ -> config.put("responseMimeType", "application/json"));
    Optional<JsonNode> schema = options.format().flatMap(GenerationOptions.OutputFormat::schema);
    schema.ifPresent(it -> config.set("responseJsonSchema", it));
    reportCache(options.cache());
    options.extras().forEach((name, value) -> writeExtra(name, value, config));
    return config;
  }

  private void writeExtra(String name, JsonNode value, ObjectNode config) {
    String own = GeminiFields.camelCase(name);
    // Models without penalties refuse the fields, and zero is the default.
    boolean isDefault =
        value.isNull()
            || (name.equals("n") && value.asInt() == 1)
            || (name.endsWith("_penalty") && value.asDouble(1) == 0);
    if (isDefault || (name.equals(SAFETY_SETTINGS) && value.isArray())) {
      return;
    }
    if (GeminiRequestReader.EXTRAS.containsKey(own)
        && (value.canConvertToInt() || value.isTextual())) {
      config.set(own, value);
    } else {
      losses.report(name);
    }
  }

  /** Joins neighbouring turns of one side, because calls and their responses must be adjacent. */
  private ArrayNode writeContents(List<Prompt.Turn> turns) {
    List<ContentBlock> blocks = new ArrayList<>();
    for (int i = 0; i < turns.size(); i++) {
      Prompt.Turn turn = turns.get(i);
      if (turn.role() == Prompt.Role.SYSTEM) {
        losses.report("role.system");
      }
      blocks.addAll(turn.blocks());
      if (i + 1 == turns.size() || isModel(turn) != isModel(turns.get(i + 1))) {
        if (isModel(turn)) {
          writeModelTurn(blocks);
        } else {
          writeUserTurn(blocks);
        }
        blocks.clear();
      }
    }
    return contents;
  }

  private static boolean isModel(Prompt.Turn turn) {
    return turn.role() == Prompt.Role.ASSISTANT;
  }

  private void writeModelTurn(List<ContentBlock> blocks) {
    List<JsonNode> parts = new ArrayList<>();
    Optional<String> signature = Optional.empty();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.Reasoning reasoning) {
        // Gemini restores its reasoning from the signature and does not need the summary.
        Optional<String> next = GeminiSignatures.issuedByGemini(reasoning);
        if (next.isPresent()) {
          signature.ifPresent(it -> parts.add(signedEmptyText(it)));
          signature = next;
        } else if (reasoning.signature().isPresent() || !reasoning.text().isEmpty()) {
          losses.report("reasoning");
        }
        continue;
      }
      Optional<ObjectNode> part = part(block);
      if (part.isPresent()) {
        signature.ifPresent(it -> part.get().put(GeminiSignatures.FIELD, it));
        signature = Optional.empty();
        parts.add(part.get());
      }
    }
    signature.ifPresent(it -> parts.add(signedEmptyText(it)));
    if (model.isVersion3OrLater()) {
      // Earlier turns get it too, so that the cached prefix stays the same when a new turn begins.
      GeminiSignatures.signFirstCall(parts);
    }
    add("model", parts);
  }

  private static ObjectNode signedEmptyText(String signature) {
    return Json.object().put("text", "").put(GeminiSignatures.FIELD, signature);
  }

  /** Responses go first, alone and in the order of their calls, which is how Gemini pairs them. */
  private void writeUserTurn(List<ContentBlock> blocks) {
    List<ContentBlock.ToolResult> results = new ArrayList<>();
    List<JsonNode> others = new ArrayList<>();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.ToolResult result) {
        results.add(result);
      } else {
        part(block).ifPresent(others::add);
      }
    }
    results.sort(Comparator.comparingInt(it -> callOf(it).position()));
    List<JsonNode> attachments = new ArrayList<>();
    add("user", results.stream().map(it -> response(it, attachments)).toList());
    attachments.addAll(others);
    add("user", attachments);
  }

  private void add(String role, List<JsonNode> parts) {
    if (!parts.isEmpty()) {
      contents.addObject().put("role", role).putArray("parts").addAll(parts);
    }
  }

  private Call callOf(ContentBlock.ToolResult result) {
    Call call = calls.get(result.callId());
    if (call == null) {
      throw RefusalException.invalid(
          "The tool result '%s' answers no earlier tool call, and Gemini needs the call's name. Send the call too."
              .formatted(result.callId()));
    }
    return call;
  }

  /** Media that the model cannot read inside a response is added to the attachments. */
  private JsonNode response(ContentBlock.ToolResult result, List<JsonNode> attachments) {
    reportCache(result.cache());
    String name = callOf(result).name();
    ObjectNode response = identify(result.callId(), name);
    StringJoiner text = new StringJoiner("\n");
    for (ObjectNode part : result.content().stream().flatMap(it -> part(it).stream()).toList()) {
      if (part.has("text")) {
        text.add(GeminiParts.text(part));
      } else if (model.isVersion3OrLater()
          && TYPES_IN_RESPONSES.contains(part.path("inlineData").path("mimeType").asText())) {
        response.withArrayProperty("parts").add(part);
      } else {
        attachments.add(Json.object().put("text", "The function " + name + " returned this file:"));
        attachments.add(part);
      }
    }
    response.putObject("response").put(result.failed() ? "error" : "output", text.toString());
    return Json.object().set("functionResponse", response);
  }

  private static ObjectNode identify(String id, String name) {
    return (GeminiCallIds.isMadeUp(id) ? Json.object() : Json.object().put("id", id))
        .put("name", name);
  }

  /** Returns the part for a block, unless the block is empty. */
  private Optional<ObjectNode> part(ContentBlock block) {
    return switch (block) {
      case ContentBlock.Text it -> {
        reportCache(it.cache());
        yield text(it.text());
      }
      case ContentBlock.Refusal it -> text(it.text());
      case ContentBlock.Reasoning it -> text(it.text());
      case ContentBlock.Media it -> Optional.of(media(it));
      case ContentBlock.ToolCall it -> Optional.of(call(it));
      case ContentBlock.ToolResult it ->
          throw RefusalException.invalid(
              "The tool result '" + it.callId() + "' must be in a message of the user.");
      case ContentBlock.Native it -> {
        if (it.api() == ModelApi.GEMINI && it.value() instanceof ObjectNode part) {
          yield Optional.of(part.deepCopy());
        }
        throw RefusalException.invalid(
            "Gemini cannot read content of the type '%s'. Remove it or use a model of the %s API."
                .formatted(it.type(), it.api().id()));
      }
    };
  }

  private static Optional<ObjectNode> text(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(Json.object().put("text", text));
  }

  private ObjectNode media(ContentBlock.Media media) {
    if (media.source() instanceof ContentBlock.MediaSource.Uploaded it
        && it.api() != ModelApi.GEMINI) {
      throw RefusalException.invalid(
          "The file '%s' was uploaded to another provider, so Gemini cannot read it. Send its bytes or a URL."
              .formatted(it.fileId()));
    }
    reportCache(media.cache());
    media.detail().filter(it -> !it.equals("auto")).ifPresent(_ -> losses.report("detail"));
    media.filename().ifPresent(_ -> losses.report("filename"));
    return GeminiParts.writeMedia(media);
  }

  private ObjectNode call(ContentBlock.ToolCall call) {
    reportCache(call.cache());
    calls.put(call.id(), new Call(callCount++, call.name()));
    // Refusing arguments that are not an object would make the conversation impossible to continue.
    JsonNode arguments =
        GeminiParts.arguments(call)
            .orElseGet(() -> Json.object().put("invalid_arguments", call.arguments()));
    return Json.object()
        .set("functionCall", identify(call.id(), call.name()).set("args", arguments));
  }

  /** Gemini caches prefixes by itself and has no markers. */
  private void reportCache(Optional<CacheMarker> marker) {
    marker.ifPresent(_ -> losses.report("cache_control"));
  }
}
