package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Speaks Anthropic's Messages API towards providers. */
public final class AnthropicProviderCodec implements ProviderCodec {

  /** The categories in which Anthropic bills an attempt that declined before any output. */
  private static final Set<String> BILLED_REFUSALS =
      Set.of("bio", "frontier_llm", "reasoning_extraction");

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    return new AnthropicRequestWriter(prompt, target, losses).write();
  }

  @Override
  public ModelReply decodeReply(JsonNode body) {
    List<ContentBlock> blocks = new ArrayList<>();
    for (JsonNode block : body.path("content")) {
      blocks.add(decodeBlock(block, body.path("id").asText("") + "_" + blocks.size()));
    }
    ModelReply.Finish finish = finish(body, blocks);
    JsonNode explanation = body.at("/stop_details/explanation");
    if (finish.reason() == FinishReason.REFUSAL && explanation.isTextual()) {
      blocks.add(new ContentBlock.Refusal(explanation.textValue()));
    }
    String model = body.path("model").asText("");
    var citations = AnthropicCitations.read(body);
    return new ModelReply(
        body.path("id").asText(""), model, blocks, finish, usage(body), citations);
  }

  @Override
  public StreamDecoder newStreamDecoder() {
    return new AnthropicStreamDecoder();
  }

  /**
   * Reads a block of a reply.
   *
   * @param position makes an id for a tool call that has none
   */
  static ContentBlock decodeBlock(JsonNode block, String position) {
    String type = block.path("type").asText();
    String id = block.path("id").asText("");
    return switch (type) {
      case "text" -> new ContentBlock.Text(block.path("text").asText(""));
      case "thinking" ->
          new ContentBlock.Reasoning(
              block.path("thinking").asText(""), signature(block.path("signature"), false));
      case "redacted_thinking" ->
          new ContentBlock.Reasoning("", signature(block.path("data"), true));
      case "tool_use" ->
          new ContentBlock.ToolCall(
              id.isEmpty() ? "toolu_" + position : id,
              block.path("name").asText(""),
              ToolInputs.toText(block.path("input")));
      default -> new ContentBlock.Native(ModelApi.ANTHROPIC, type, block);
    };
  }

  /** A signature may be wrapped, because a body that the gateway translated is read here too. */
  private static Optional<ReasoningSignature> signature(JsonNode field, boolean redacted) {
    String text = field.asText("");
    return ReasoningSignature.unwrap(text)
        .or(() -> Optional.of(new ReasoningSignature(ModelApi.ANTHROPIC, text, redacted)))
        .filter(it -> !it.value().isEmpty());
  }

  private static ModelReply.Finish finish(JsonNode body, List<ContentBlock> blocks) {
    boolean calls = blocks.stream().anyMatch(ContentBlock.ToolCall.class::isInstance);
    String word = body.path("stop_reason").asText("");
    FinishReason complete = calls ? FinishReason.TOOL_CALLS : FinishReason.STOP;
    FinishReason reason =
        switch (word) {
          case "end_turn", "stop_sequence", "tool_use" -> complete;
          case "max_tokens", "model_context_window_exceeded" -> FinishReason.LENGTH;
          case "pause_turn", "compaction" -> FinishReason.PAUSED;
          case "refusal" -> FinishReason.REFUSAL;
          case "content_filtered", "guardrail_intervened" -> FinishReason.CONTENT_FILTER;
          // Some compatible servers omit the field. It is null while a stream is incomplete.
          case "" -> body.has("stop_reason") || blocks.isEmpty() ? FinishReason.ERROR : complete;
          default -> FinishReason.ERROR;
        };
    return new ModelReply.Finish(
        reason, word, Optional.ofNullable(body.path("stop_sequence").textValue()));
  }

  /**
   * Returns the iterations that are billed although the top-level counts lack them: compaction, an
   * advisor, and the attempts of the models that declined before a fallback answered.
   */
  public static List<JsonNode> findBilledApart(JsonNode body) {
    List<JsonNode> handovers = ofType(body.path("content"), "fallback");
    JsonNode iterations = body.path("usage").path("iterations");
    List<JsonNode> attempts = ofType(iterations, "message");
    List<JsonNode> fallbacks = ofType(iterations, "fallback_message");
    List<JsonNode> models = attempts.stream().map(it -> it.path("model")).distinct().toList();
    List<JsonNode> billed = new ArrayList<>(ofType(iterations, "compaction"));
    billed.addAll(ofType(iterations, "advisor_message"));
    for (JsonNode it : attempts) {
      int hop = models.indexOf(it.path("model"));
      String category =
          hop < handovers.size() ? handovers.get(hop).at("/trigger/category").asText() : "";
      boolean declined =
          fallbacks.stream().anyMatch(last -> !last.path("model").equals(it.path("model")));
      if (declined
          && (it.path("output_tokens").asLong() > 0 || BILLED_REFUSALS.contains(category))) {
        billed.add(it);
      }
    }
    return billed;
  }

  private static List<JsonNode> ofType(JsonNode items, String type) {
    return items.valueStream().filter(it -> it.path("type").asText().equals(type)).toList();
  }

  /** Anthropic's {@code input_tokens} excludes cache reads and writes. */
  private static TokenUsage usage(JsonNode body) {
    List<JsonNode> parts = new ArrayList<>(findBilledApart(body));
    parts.add(body.path("usage"));
    long read = sum(parts, "/cache_read_input_tokens");
    long hour = sum(parts, "/cache_creation/ephemeral_1h_input_tokens");
    long itemized = hour + sum(parts, "/cache_creation/ephemeral_5m_input_tokens");
    long written = Math.max(sum(parts, "/cache_creation_input_tokens"), itemized);
    long input = sum(parts, "/input_tokens") + read + written;
    long reasoning = sum(parts, "/output_tokens_details/thinking_tokens");
    return new TokenUsage(input, read, written, hour, sum(parts, "/output_tokens"), reasoning);
  }

  private static long sum(List<JsonNode> parts, String pointer) {
    return parts.stream()
        .mapToLong(it -> Math.clamp(it.at(pointer).asLong(), 0, Integer.MAX_VALUE))
        .sum();
  }

  /** Writes one prompt as a request of the Messages API. */
  private static final class AnthropicRequestWriter {
    private final Prompt prompt;
    private final ProviderTarget target;
    private final TranslationLosses losses;
    private final ClaudeModel model;
    private final StrictSchemas schemas;
    private final AlternatingTurns conversation;
    private final CacheBreakpoints breakpoints = new CacheBreakpoints();
    private final ObjectNode body = Json.object();

    AnthropicRequestWriter(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
      this.prompt = prompt;
      this.target = target;
      this.losses = losses;
      model = ClaudeModel.of(target.model());
      schemas = new StrictSchemas(model.takesSchemas(), losses);
      var rules = new AlternatingTurns.Rules(ModelApi.ANTHROPIC, model, true, _ -> true, _ -> true);
      conversation = new AlternatingTurns(prompt, rules, losses);
    }

    ObjectNode write() {
      ClaudeOptions.requireSingleChoice(prompt.options());
      body.put("model", target.model()).put("max_tokens", model.maxOutputTokens());
      body.setAll(ClaudeOptions.encode(prompt, conversation.turns(), target, losses));
      prompt.options().format().ifPresent(this::addFormat);
      prompt.tools().offered().forEach(this::addTool);
      if (body.has("tools")) {
        addToolChoice();
      }
      addSystem(conversation.system());
      conversation.turns().forEach(this::addMessage);
      // Automatic caching marks the last block, and conflicts with a marker that is already there.
      if (CacheBreakpoints.markerOf(conversation.turns().getLast().blocks().getLast()).isEmpty()) {
        mark(body, prompt.options().cache());
      }
      breakpoints.write(true, losses);
      prompt.options().extras().forEach(this::addExtra);
      return body.put("stream", target.stream());
    }

    private void mark(ObjectNode node, Optional<CacheMarker> marker) {
      breakpoints.add(
          marker,
          it -> {
            ObjectNode control = node.putObject("cache_control").put("type", "ephemeral");
            it.ttl().ifPresent(ttl -> control.put("ttl", ttl));
          });
    }

    private void addFormat(GenerationOptions.OutputFormat format) {
      Optional<JsonNode> schema = schemas.forReply(format);
      schema.ifPresentOrElse(
          it ->
              body.withObject("/output_config/format").put("type", "json_schema").set("schema", it),
          () -> conversation.instructFormat(format));
    }

    private void addTool(PromptTool tool) {
      switch (tool) {
        case PromptTool.Function it -> {
          ObjectNode definition =
              body.withArrayProperty("tools").addObject().put("name", it.name());
          if (!it.description().isEmpty()) {
            definition.put("description", it.description());
          }
          Optional<JsonNode> strict = schemas.forTool(it);
          definition.set("input_schema", strict.orElseGet(() -> StrictSchemas.parameters(it)));
          strict.ifPresent(_ -> definition.put("strict", true));
          mark(definition, it.cache());
        }
        case PromptTool.Native it when it.api() == ModelApi.ANTHROPIC -> {
          if (AnthropicHostedTools.FIELDS.contains(it.type())) {
            body.set(it.type(), it.definition());
          } else {
            body.withArrayProperty("tools").add(it.definition());
          }
        }
        case PromptTool.Native it -> losses.report("tools." + it.type());
      }
    }

    private void addToolChoice() {
      boolean serial = !prompt.tools().parallel().orElse(true);
      if (prompt.tools().choice().isEmpty() && !serial) {
        return;
      }
      Prompt.ToolChoice choice = prompt.tools().choice().orElseGet(Prompt.ToolChoice.Auto::new);
      if (ClaudeOptions.forcesTool(prompt) && !model.takesForcedToolChoice()) {
        conversation.instructToolCall(choice);
        choice = new Prompt.ToolChoice.Auto();
      }
      ObjectNode written = body.putObject("tool_choice");
      switch (choice) {
        case Prompt.ToolChoice.Auto _ -> written.put("type", "auto");
        case Prompt.ToolChoice.None _ -> written.put("type", "none");
        case Prompt.ToolChoice.Required _ -> written.put("type", "any");
        case Prompt.ToolChoice.Named it -> written.put("type", "tool").put("name", it.name());
      }
      if (serial && !(choice instanceof Prompt.ToolChoice.None)) {
        written.put("disable_parallel_tool_use", true);
      }
    }

    private void addSystem(List<ContentBlock.Text> system) {
      if (system.stream().anyMatch(it -> it.cache().isPresent())) {
        addBlocks(system, body.putArray("system"));
      } else if (!system.isEmpty()) {
        body.put(
            "system",
            system.stream().map(ContentBlock.Text::text).collect(Collectors.joining("\n\n")));
      }
    }

    private void addMessage(Prompt.Turn turn) {
      ObjectNode message = body.withArrayProperty("messages").addObject();
      message.put("role", turn.role().name().toLowerCase(Locale.ROOT));
      addBlocks(turn.blocks(), message.putArray("content"));
    }

    private void addBlocks(List<? extends ContentBlock> blocks, ArrayNode content) {
      for (ContentBlock block : blocks) {
        ObjectNode written = AnthropicBlockWriter.write(block);
        content.add(written);
        mark(written, CacheBreakpoints.markerOf(block));
        if (block instanceof ContentBlock.Media it && !it.detail().orElse("auto").equals("auto")) {
          losses.report("image.detail");
        }
      }
    }

    private void addExtra(String name, JsonNode value) {
      String text = value.asText();
      if (name.equals("user") || name.equals("safety_identifier")) {
        if (body.has("metadata")) {
          losses.report(name);
        } else {
          body.putObject("metadata").put("user_id", text);
        }
      } else if (name.equals("service_tier") && (text.equals("auto") || text.equals("default"))) {
        body.put(name, text.equals("auto") ? text : "standard_only");
      } else if (!name.equals("n")) {
        losses.report(name);
      }
    }
  }
}
