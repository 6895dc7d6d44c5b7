package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.anthropic.AlternatingTurns;
import io.signalbox.formats.anthropic.CacheBreakpoints;
import io.signalbox.formats.anthropic.ClaudeOptions;
import io.signalbox.formats.anthropic.MediaTypes;
import io.signalbox.formats.anthropic.StrictSchemas;
import io.signalbox.formats.anthropic.ToolInputs;
import io.signalbox.formats.wire.ProviderTarget;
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
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes one prompt as a Converse request. ConverseStream takes the same body. */
final class BedrockRequestWriter {
  private static final String ADDITIONAL = "additionalModelRequestFields";
  private static final Set<String> SERVICE_TIERS = Set.of("default", "flex", "priority");

  /** The fields of {@code inferenceConfig} by their names in the Messages API. */
  private static final Map<String, String> INFERENCE_FIELDS =
      Map.of(
          "max_tokens", "maxTokens",
          "temperature", "temperature",
          "top_p", "topP",
          "stop_sequences", "stopSequences");

  private final Prompt prompt;
  private final ProviderTarget target;
  private final TranslationLosses losses;
  private final BedrockModel model;
  private final boolean offersTools;
  private final StrictSchemas schemas;
  private final AlternatingTurns conversation;
  private final BedrockBlockWriter blocks = new BedrockBlockWriter();
  private final CacheBreakpoints breakpoints = new CacheBreakpoints();
  private final ObjectNode body = Json.object();

  BedrockRequestWriter(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    this.prompt = prompt;
    this.target = target;
    this.losses = losses;
    model = BedrockModel.of(target.model());
    // Converse cannot forbid offered tools, and refuses earlier calls unless tools are offered.
    boolean forbidsTools =
        prompt.tools().choice().equals(Optional.of(new Prompt.ToolChoice.None()));
    offersTools =
        !forbidsTools
            && prompt.tools().offered().stream().anyMatch(PromptTool.Function.class::isInstance);
    if (forbidsTools && !prompt.tools().offered().isEmpty()) {
      losses.report("tool_choice.none");
    }
    schemas = new StrictSchemas(model.takesSchemas(), losses);

    Predicate<ReasoningSignature> takesSignature =
        it -> model.mayBeClaude() || !BedrockSignatures.isClaudes(it.value());
    var claude = model.claude();
    var rules =
        new AlternatingTurns.Rules(
            ModelApi.BEDROCK, claude, offersTools, takesSignature, model::takesInToolResult);
    conversation = new AlternatingTurns(prompt, rules, losses);
  }

  ObjectNode write() {
    List<Prompt.Turn> turns = conversation.turns();
    addOptions(turns);
    prompt.options().format().ifPresent(this::addFormat);
    prompt.tools().offered().forEach(this::addTool);
    if (offersTools) {
      addToolChoice();
    }
    Optional<CacheMarker> automatic = prompt.options().cache();
    if (!conversation.system().isEmpty()) {
      addBlocks(conversation.system(), body.putArray("system"), automatic);
    }
    for (int i = 0; i < turns.size(); i++) {
      addTurn(turns.get(i), i == turns.size() - 1 ? automatic : Optional.empty());
    }
    breakpoints.write(model.cachesForAnHour(), losses);
    return body;
  }

  private void addFormat(GenerationOptions.OutputFormat format) {
    schemas
        .forReply(format)
        .ifPresentOrElse(
            it ->
                body.withObject("/outputConfig/textFormat")
                    .put("type", "json_schema")
                    .withObject("/structure/jsonSchema")
                    .put("name", format.name().isBlank() ? "response" : format.name())
                    .put("schema", it.toString()),
            () -> conversation.instructFormat(format));
  }

  private void addTool(PromptTool tool) {
    switch (tool) {
      case PromptTool.Native it -> losses.report("tools." + it.type());
      case PromptTool.Function it -> {
        if (offersTools) {
          addFunction(it, body.withArray("/toolConfig/tools"));
        }
      }
    }
  }

  private void addFunction(PromptTool.Function tool, ArrayNode tools) {
    ObjectNode spec = tools.addObject().putObject("toolSpec").put("name", tool.name());
    if (!tool.description().isBlank()) {
      spec.put("description", tool.description());
    }
    Optional<JsonNode> strict = schemas.forTool(tool);
    spec.putObject("inputSchema")
        .set("json", strict.orElseGet(() -> StrictSchemas.parameters(tool)));
    strict.ifPresent(_ -> spec.put("strict", true));
    mark(tools, tool.cache());
  }

  private void addToolChoice() {
    if (!prompt.tools().parallel().orElse(true)) {
      losses.report("parallel_tool_calls");
    }
    if (!ClaudeOptions.forcesTool(prompt)) {
      return;
    }
    Prompt.ToolChoice choice = prompt.tools().choice().orElseThrow();
    if (!model.claude().takesForcedToolChoice()) {
      conversation.instructToolCall(choice);
    } else if (choice instanceof Prompt.ToolChoice.Named it) {
      body.withObject("/toolConfig/toolChoice/tool").put("name", it.name());
    } else {
      body.withObject("/toolConfig/toolChoice").putObject("any");
    }
  }

  private void addTurn(Prompt.Turn turn, Optional<CacheMarker> automatic) {
    List<ContentBlock> content = turn.blocks();
    int results = (int) content.stream().filter(ContentBlock.ToolResult.class::isInstance).count();
    List<ContentBlock> rest = content.subList(results, content.size());
    // Claude accepts text and images beside a tool result, but no document.
    if (results > 0
        && !rest.isEmpty()
        && (model.needsResultsAlone()
            || rest.stream().anyMatch(BedrockRequestWriter::isDocument))) {
      addMessage("user", content.subList(0, results), Optional.empty());
      addMessage("assistant", List.of(AlternatingTurns.FILLER), Optional.empty());
      content = rest;
    }
    addMessage(turn.role().name().toLowerCase(Locale.ROOT), content, automatic);
  }

  private static boolean isDocument(ContentBlock block) {
    return block instanceof ContentBlock.Media it && !it.isImage();
  }

  private void addMessage(
      String role, List<ContentBlock> content, Optional<CacheMarker> automatic) {
    List<ContentBlock> all = new ArrayList<>(content);
    // A document needs text in its message.
    if (all.stream().anyMatch(BedrockRequestWriter::isDocument)
        && all.stream().noneMatch(ContentBlock.Text.class::isInstance)) {
      all.add(AlternatingTurns.FILLER);
    }
    ObjectNode message = body.withArrayProperty("messages").addObject();
    addBlocks(all, message.put("role", role).putArray("content"), automatic);
  }

  private void addBlocks(
      List<? extends ContentBlock> content, ArrayNode array, Optional<CacheMarker> automatic) {
    for (int i = 0; i < content.size(); i++) {
      array.add(blocks.write(content.get(i)));
      Optional<CacheMarker> marker = CacheBreakpoints.markerOf(content.get(i));
      mark(array, i == content.size() - 1 ? marker.or(() -> automatic) : marker);
    }
  }

  /** Notes a cache point after the array's last element. */
  private void mark(ArrayNode array, Optional<CacheMarker> marker) {
    int position = array.size();
    if (marker.isPresent() && !takesCachePointAfter(array)) {
      losses.report("cache_control");
      return;
    }
    breakpoints.add(
        marker,
        it -> {
          ObjectNode point =
              array.insertObject(position).putObject("cachePoint").put("type", "default");
          it.ttl().ifPresent(ttl -> point.put("ttl", ttl));
        });
  }

  private boolean takesCachePointAfter(ArrayNode content) {
    JsonNode block = content.get(content.size() - 1);
    if (model.isNova()) {
      // A message's results come first.
      return block.has("text") && !content.get(0).has("toolResult");
    }
    return model.takesCachePoints()
        && !block.has("reasoningContent")
        && block.at("/document/format").asText("pdf").equals("pdf");
  }

  /** Adds the generation options, which Converse spreads over several top-level fields. */
  private void addOptions(List<Prompt.Turn> turns) {
    GenerationOptions options = prompt.options();
    ClaudeOptions.requireSingleChoice(options);
    ObjectNode fields =
        takesClaudeOptions(options)
            ? ClaudeOptions.encode(prompt, turns, target, losses)
            : encodeForOtherModel(options);
    for (Map.Entry<String, JsonNode> field : fields.properties()) {
      String name = field.getKey();
      body.withObjectProperty(INFERENCE_FIELDS.containsKey(name) ? "inferenceConfig" : ADDITIONAL)
          .set(INFERENCE_FIELDS.getOrDefault(name, name), field.getValue());
    }
    options.extras().forEach(this::addExtra);
  }

  /**
   * Only Claude has a thinking budget or thinks without a stated effort, so a client that asks for
   * either knows what an ARN stands for.
   */
  private boolean takesClaudeOptions(GenerationOptions options) {
    return model.claude().isClaude()
        || (model.mayBeClaude()
            && options
                .thinking()
                .filter(it -> it.budgetTokens().orElse(0) > 0 || it.asEffort().isEmpty())
                .isPresent());
  }

  private ObjectNode encodeForOtherModel(GenerationOptions options) {
    ObjectNode fields = Json.object();
    int ceiling = target.maxOutputTokens().orElse(Integer.MAX_VALUE);
    if (options.maxOutputTokens().orElse(0) > ceiling) {
      losses.report("max_tokens");
    }
    Optional<Integer> maxTokens = options.maxOutputTokens().or(target::maxOutputTokens);
    maxTokens.ifPresent(it -> fields.put("max_tokens", Math.min(it, ceiling)));
    addSampling(options.sampling(), fields);
    if (options.thinking().isPresent()) {
      var reasoning = model.reasoningFields(options.thinking().get().asEffort().orElse("medium"));
      reasoning.ifPresentOrElse(fields::setAll, () -> losses.report("thinking"));
    }
    return fields;
  }

  private void addSampling(GenerationOptions.Sampling sampling, ObjectNode fields) {
    BiConsumer<String, Double> add =
        (name, value) -> {
          if (model.takesSampling()) {
            fields.put(name, Math.min(value, 1));
          }
          if (!model.takesSampling() || value > 1) {
            losses.report(name);
          }
        };
    sampling.temperature().ifPresent(it -> add.accept("temperature", it));
    sampling.topP().ifPresent(it -> add.accept("top_p", it));
    if (model.isNova()) {
      sampling.topK().ifPresent(it -> fields.putObject("inferenceConfig").put("topK", it));
    } else if (sampling.topK().isPresent()) {
      losses.report("top_k");
    }
    for (String stop : sampling.stopSequences()) {
      if (stop.isBlank() || !model.takesStopSequences()) {
        losses.report("stop");
      } else {
        fields.withArrayProperty("stop_sequences").add(stop);
      }
    }
  }

  private void addExtra(String name, JsonNode value) {
    boolean isTier = name.equals("service_tier");
    if (isTier && SERVICE_TIERS.contains(value.asText())) {
      body.putObject("serviceTier").set("type", value);
    } else if (!name.equals("n") && !(isTier && value.asText().equals("auto"))) {
      losses.report(name);
    }
  }

  /** Writes the content blocks of one Converse request, without their cache points. */
  private final class BedrockBlockWriter {
    private static final int MAX_NAME_LENGTH = 180;
    private static final String OFFICE = "application/vnd.openxmlformats-officedocument.";
    private static final Map<String, String> FORMATS =
        Map.ofEntries(
            Map.entry("image/png", "png"),
            Map.entry("image/jpeg", "jpeg"),
            Map.entry("image/gif", "gif"),
            Map.entry("image/webp", "webp"),
            Map.entry("application/pdf", "pdf"),
            Map.entry("application/json", "txt"),
            Map.entry("application/xml", "txt"),
            Map.entry("application/msword", "doc"),
            Map.entry("application/vnd.ms-excel", "xls"),
            Map.entry(OFFICE + "wordprocessingml.document", "docx"),
            Map.entry(OFFICE + "spreadsheetml.sheet", "xlsx"),
            Map.entry("text/csv", "csv"),
            Map.entry("text/html", "html"),
            Map.entry("text/markdown", "md"),
            Map.entry("video/mp4", "mp4"),
            Map.entry("video/mpeg", "mpeg"),
            Map.entry("video/webm", "webm"),
            Map.entry("video/quicktime", "mov"),
            Map.entry("video/x-matroska", "mkv"),
            Map.entry("video/x-flv", "flv"),
            Map.entry("video/x-ms-wmv", "wmv"),
            Map.entry("video/3gpp", "three_gp"),
            Map.entry("audio/mpeg", "mp3"),
            Map.entry("audio/mp3", "mp3"),
            Map.entry("audio/wav", "wav"),
            Map.entry("audio/x-wav", "wav"),
            Map.entry("audio/aac", "aac"),
            Map.entry("audio/flac", "flac"),
            Map.entry("audio/ogg", "ogg"),
            Map.entry("audio/opus", "opus"),
            Map.entry("audio/mp4", "mp4"),
            Map.entry("audio/webm", "webm"));

    private final Map<String, Integer> documentNames = new HashMap<>();

    ObjectNode write(ContentBlock block) {
      ObjectNode written = Json.object();
      switch (block) {
        case ContentBlock.Text it -> written.put("text", it.text());
        case ContentBlock.Refusal it -> written.put("text", it.text());
        case ContentBlock.Media it -> addMedia(it, written);
        case ContentBlock.Reasoning it -> addReasoning(it, written.putObject("reasoningContent"));
        case ContentBlock.ToolCall it ->
            written
                .putObject("toolUse")
                .put("toolUseId", it.id())
                .put("name", it.name())
                .set("input", ToolInputs.toObject(it.arguments()));
        case ContentBlock.ToolResult it -> addResult(it, written.putObject("toolResult"));
        case ContentBlock.Native it ->
            it.value().properties().forEach(field -> written.set(field.getKey(), field.getValue()));
      }
      return written;
    }

    private static void addReasoning(ContentBlock.Reasoning reasoning, ObjectNode content) {
      ReasoningSignature signature = reasoning.signature().orElseThrow();
      if (signature.redacted()) {
        content.put("redactedContent", BedrockSignatures.toBlob(signature.value()));
      } else {
        ObjectNode thought = content.putObject("reasoningText");
        thought.put("text", reasoning.text()).put("signature", signature.value());
      }
    }

    private void addResult(ContentBlock.ToolResult result, ObjectNode written) {
      ArrayNode content = written.put("toolUseId", result.callId()).putArray("content");
      if (result.failed() && model.takesResultStatus()) {
        written.put("status", "error");
      } else if (result.failed()) {
        content.addObject().put("text", "The tool call failed.");
      }
      result.content().forEach(it -> content.add(write(it)));
    }

    private void addMedia(ContentBlock.Media media, ObjectNode written) {
      String type = MediaTypes.detect(media);
      String format = FORMATS.getOrDefault(type, type.startsWith("text/") ? "txt" : "");
      // An S3 address would be read with the gateway's credentials, so it is refused like any
      // other.
      if (!(media.source() instanceof ContentBlock.MediaSource.Inline inline)) {
        throw RefusalException.invalid(
            "Bedrock accepts no URL or file id for content of type '%s'. Send the bytes, for example as a data: address."
                .formatted(type));
      }
      if (format.isEmpty()) {
        throw RefusalException.invalid(
            "Bedrock does not accept content of type '%s'. Convert the file, for example to PDF or PNG."
                .formatted(type));
      }
      var mediaKind = Stream.of("image", "video", "audio").filter(type::startsWith).findAny();
      String kind = mediaKind.orElse("document");
      ObjectNode file = written.putObject(kind).put("format", format);
      if (kind.equals("document")) {
        file.put("name", documentName(media.filename().orElse("")));
      }
      file.putObject("source").put("bytes", inline.base64());
      if (!media.detail().orElse("auto").equals("auto")) {
        losses.report("image.detail");
      }
    }

    /** Names must be unique in a request, and may have few kinds of characters. */
    private String documentName(String filename) {
      String plain = filename.replaceAll("[^A-Za-z0-9()-]+", " ");
      String name = plain.substring(0, Math.min(plain.length(), MAX_NAME_LENGTH)).strip();
      String base = name.isEmpty() ? "document" : name;
      int count = documentNames.merge(base, 1, Integer::sum);
      return count == 1 ? base : base + " [" + count + "]";
    }
  }
}
