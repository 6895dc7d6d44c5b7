package io.signalbox.formats.ollama;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.MediaSource;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.model.ChatFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Speaks Ollama's chat API. By default Ollama has a context of a few thousand tokens and silently
 * drops the oldest messages beyond it. Each request therefore states the context size that it needs
 * and disables truncation.
 */
public final class OllamaProviderCodec implements ProviderCodec {
  private static final int MIN_CONTEXT_SIZE = 8192;
  private static final int MAX_CONTEXT_SIZE = 262_144;

  /** The context that is set aside for a reply without a limit. It does not limit the reply. */
  private static final int USUAL_OUTPUT_TOKENS = 4096;

  private static final int BYTES_PER_IMAGE = 8_000;
  private static final Set<String> SAMPLING_EXTRAS =
      Set.of("seed", "frequency_penalty", "presence_penalty", "min_p", "repeat_penalty");

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    ObjectNode body = Json.object().put("model", target.model());
    body.set("messages", new OllamaMessageWriter(losses).write(prompt));
    writeTools(prompt.tools(), body, losses);
    GenerationOptions options = prompt.options();
    options
        .format()
        .ifPresent(it -> body.set("format", it.schema().orElse(TextNode.valueOf("json"))));
    options.thinking().ifPresent(it -> writeThinking(it, target.model(), body, losses));
    options.cache().ifPresent(_ -> losses.report("cache_control"));
    ObjectNode sampling = sampling(options, losses);
    options.maxOutputTokens().ifPresent(it -> sampling.put("num_predict", it));
    sampling.put(
        "num_ctx", contextSize(body, options.maxOutputTokens().orElse(USUAL_OUTPUT_TOKENS)));
    return body.put("stream", target.stream()).put("truncate", false).set("options", sampling);
  }

  /** Ollama has no tool choice, so the request offers only the tools that the choice allows. */
  private static void writeTools(Prompt.Tools tools, ObjectNode body, TranslationLosses losses) {
    Prompt.ToolChoice choice = tools.choice().orElseGet(Prompt.ToolChoice.Auto::new);
    if (choice instanceof Prompt.ToolChoice.None) {
      return;
    }
    if (!(choice instanceof Prompt.ToolChoice.Auto)) {
      losses.report("tool_choice");
    }
    if (!tools.offered().isEmpty() && !tools.parallel().orElse(true)) {
      losses.report("parallel_tool_calls");
    }
    for (PromptTool tool : tools.offered()) {
      switch (tool) {
        case PromptTool.Native it -> losses.report("tools." + it.type());
        case PromptTool.Function it -> {
          it.cache().ifPresent(_ -> losses.report("cache_control"));
          if (it.strict()) {
            losses.report("tools.strict");
          }
          if (!(choice instanceof Prompt.ToolChoice.Named(String name)) || name.equals(it.name())) {
            body.withArrayProperty("tools")
                .addObject()
                .put("type", "function")
                .putObject("function")
                .put("name", it.name())
                .put("description", it.description())
                .set("parameters", it.parameters());
          }
        }
      }
    }
  }

  /** Only gpt-oss takes a level, and it takes three. Other models take a switch. */
  private static void writeThinking(
      GenerationOptions.Thinking thinking,
      String model,
      ObjectNode body,
      TranslationLosses losses) {
    Optional<String> effort = thinking.asEffort();
    if (thinking.isOff() || effort.isEmpty()) {
      body.put("think", !thinking.isOff());
    } else if (model.contains("gpt-oss")) {
      body.put(
          "think",
          switch (effort.get()) {
            case "minimal", "low" -> "low";
            case "medium" -> "medium";
            default -> "high";
          });
    } else {
      body.put("think", true);
      losses.report("reasoning_effort");
    }
  }

  private static ObjectNode sampling(GenerationOptions options, TranslationLosses losses) {
    ObjectNode written = Json.object();
    options.sampling().temperature().ifPresent(it -> written.put("temperature", it));
    options.sampling().topP().ifPresent(it -> written.put("top_p", it));
    options.sampling().topK().ifPresent(it -> written.put("top_k", it));
    options.sampling().stopSequences().forEach(it -> written.withArrayProperty("stop").add(it));
    for (var extra : options.extras().entrySet()) {
      String name = extra.getKey();
      if (SAMPLING_EXTRAS.contains(name)) {
        written.set(name, extra.getValue());
      } else if (!name.equals("n")) {
        losses.report(name);
      } else if (extra.getValue().asInt() > 1) {
        throw RefusalException.invalid("Ollama returns only one choice. Leave 'n' out.");
      }
    }
    return written;
  }

  /** Grows the size in steps, because Ollama reloads the model whenever the size changes. */
  private static int contextSize(ObjectNode body, int outputTokens) {
    long needed = bytes(body) / 2 + outputTokens;
    int size = MIN_CONTEXT_SIZE;
    while (size < needed && size < MAX_CONTEXT_SIZE) {
      size *= 2;
    }
    return size;
  }

  private static long bytes(JsonNode value) {
    if (value.isObject()) {
      return value
          .propertyStream()
          .mapToLong(
              it ->
                  it.getKey().equals("images") && it.getValue().isArray()
                      ? (long) it.getValue().size() * BYTES_PER_IMAGE
                      : it.getKey().length() + bytes(it.getValue()))
          .sum();
    }
    return value.isArray()
        ? value.valueStream().mapToLong(OllamaProviderCodec::bytes).sum()
        : value.asText().getBytes(StandardCharsets.UTF_8).length + 2L;
  }

  /**
   * Returns the request without {@code think} if Ollama rejected it because the model cannot think.
   * A rejected request is not charged.
   */
  public static Optional<ObjectNode> adjustRejectedRequest(
      ObjectNode rejected, String errorText, TranslationLosses losses) {
    if (!rejected.has("think") || !errorText.contains("does not support thinking")) {
      return Optional.empty();
    }
    losses.report("thinking");
    return Optional.of(rejected.deepCopy().without("think"));
  }

  @Override
  public ModelReply decodeReply(JsonNode body) {
    JsonNode message = body.path("message");
    List<ContentBlock> blocks = new ArrayList<>();
    if (!message.path("thinking").asText("").isEmpty()) {
      blocks.add(new ContentBlock.Reasoning(message.get("thinking").asText(), Optional.empty()));
    }
    if (!message.path("content").asText("").isEmpty()) {
      blocks.add(new ContentBlock.Text(message.get("content").asText()));
    }
    for (JsonNode call : message.path("tool_calls")) {
      String id = call.path("id").asText("");
      JsonNode arguments = ChatFormat.arguments(call.at("/function/arguments"));
      blocks.add(
          new ContentBlock.ToolCall(
              // The body has the time of the reply, so the id is unique in a conversation.
              id.isEmpty() ? "call_" + JsonDigest.of(body).substring(0, 22) + blocks.size() : id,
              call.at("/function/name").asText(""),
              arguments.isTextual() ? arguments.textValue() : arguments.toString()));
    }
    String word = body.path("done_reason").asText("");
    boolean isWhole = message.isObject() && body.path("done").asBoolean(true);
    FinishReason reason =
        switch (isWhole ? word : "error") {
          case "", "stop" ->
              message.path("tool_calls").isEmpty() ? FinishReason.STOP : FinishReason.TOOL_CALLS;
          case "length" -> FinishReason.LENGTH;
          default -> FinishReason.ERROR;
        };
    TokenUsage usage =
        TokenUsage.of(body.path("prompt_eval_count").asLong(), body.path("eval_count").asLong());
    return new ModelReply(
        "", body.path("model").asText(""), blocks, new ModelReply.Finish(reason, word), usage);
  }

  /** Creates the reader of a stream, whose events are its JSON lines. */
  @Override
  public StreamDecoder newStreamDecoder() {
    return new OllamaStreamDecoder();
  }

  /** Assembles Ollama's response from its JSON lines. */
  private static final class OllamaStreamDecoder implements StreamDecoder {
    private final ObjectNode fields = Json.object();
    private final ObjectNode messageFields = Json.object();
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder thinking = new StringBuilder();
    private final ArrayNode calls = Json.MAPPER.createArrayNode();
    private Optional<JsonNode> error = Optional.empty();
    private boolean isMalformed;

    @Override
    public Release accept(String type, JsonNode data, Listener listener) {
      if (!(data instanceof ObjectNode line)) {
        isMalformed |= !data.asText().isBlank();
        return Release.NEVER;
      }
      fields.setAll(line);
      if (line.hasNonNull("error")) {
        error = Optional.of(line);
        return Release.NEVER;
      }
      if (line.path("message") instanceof ObjectNode delta) {
        messageFields.setAll(delta);
        delta.path("tool_calls").forEach(calls::add);
        append(delta.path("thinking").asText(""), delta.path("content").asText(""), listener);
      }
      return calls.isEmpty() && !isComplete() ? Release.NOW : Release.AFTER_JOURNAL;
    }

    private void append(String thought, String words, Listener listener) {
      if (!thought.isEmpty()) {
        thinking.append(thought);
        listener.onReasoning(thought);
      }
      if (!words.isEmpty()) {
        if (text.isEmpty() && !thinking.isEmpty()) {
          listener.onReasoningEnd(
              new ContentBlock.Reasoning(thinking.toString(), Optional.empty()));
        }
        text.append(words);
        listener.onText(words);
      }
    }

    @Override
    public boolean isComplete() {
      return !isMalformed && fields.path("done").asBoolean();
    }

    @Override
    public Optional<JsonNode> error() {
      return error;
    }

    @Override
    public ObjectNode body() {
      ObjectNode message = messageFields.deepCopy().put("content", text.toString());
      if (!thinking.isEmpty()) {
        message.put("thinking", thinking.toString());
      }
      if (!calls.isEmpty()) {
        message.set("tool_calls", calls.deepCopy());
      }
      return fields.deepCopy().set("message", message);
    }
  }

  /** Writes the conversation of a request to Ollama, which takes only text and inline images. */
  private static final class OllamaMessageWriter {
    private final TranslationLosses losses;
    private final ArrayNode messages = Json.MAPPER.createArrayNode();

    /** Ollama identifies a result by the name of its tool. */
    private final Map<String, String> toolNamesByCallId = new HashMap<>();

    private OllamaMessageWriter(TranslationLosses losses) {
      this.losses = losses;
    }

    ArrayNode write(Prompt prompt) {
      if (!prompt.system().isEmpty()) {
        add("system", prompt.system());
      }
      prompt.turns().forEach(it -> add(it.role().name().toLowerCase(Locale.ROOT), it.blocks()));
      return messages;
    }

    private void add(String role, List<? extends ContentBlock> blocks) {
      ObjectNode message = message(role, blocks);
      if (blocks.isEmpty()
          || !blocks.stream().allMatch(ContentBlock.ToolResult.class::isInstance)) {
        messages.add(message);
      }
    }

    /** Adds the tool results among the blocks, and returns the message of the other blocks. */
    private ObjectNode message(String role, List<? extends ContentBlock> blocks) {
      boolean isReply = role.equals("assistant");
      ObjectNode message = Json.object().put("role", role);
      StringBuilder thinking = new StringBuilder();
      StringJoiner text = new StringJoiner(isReply ? "" : "\n\n");
      for (ContentBlock block : blocks) {
        switch (block) {
          case ContentBlock.Text it -> {
            text.add(it.text());
            report(it.cache());
          }
          case ContentBlock.Refusal it -> text.add(it.text());
          case ContentBlock.Media it -> addMedia(it, message, text);
          case ContentBlock.ToolCall it -> addCall(it, message);
          case ContentBlock.ToolResult it -> addResult(it);
          case ContentBlock.Reasoning it -> {
            it.signature().ifPresent(_ -> losses.report("reasoning.signature"));
            thinking.append(it.text());
          }
          case ContentBlock.Native it when isReply -> losses.report("content." + it.type());
          case ContentBlock.Native it -> throw refusal("content of type '" + it.type() + "'");
        }
      }
      if (!thinking.isEmpty()) {
        message.put("thinking", thinking.toString());
      }
      return message.put("content", text.toString());
    }

    private void addMedia(ContentBlock.Media media, ObjectNode message, StringJoiner text) {
      report(media.cache());
      if (!(media.source() instanceof MediaSource.Inline(String base64))) {
        throw refusal("the address or id of a file");
      }
      if (media.isImage()) {
        message.withArrayProperty("images").add(base64);
      } else if (media.mediaType().startsWith("text/")) {
        try {
          text.add(new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
          throw RefusalException.invalid("The data of a text file is not valid Base64.");
        }
      } else {
        throw refusal("a file of type " + media.mediaType());
      }
    }

    private void addCall(ContentBlock.ToolCall call, ObjectNode message) {
      report(call.cache());
      toolNamesByCallId.put(call.id(), call.name());
      JsonNode arguments = ChatFormat.arguments(TextNode.valueOf(call.arguments()));
      ObjectNode entry = message.withArrayProperty("tool_calls").addObject().put("id", call.id());
      JsonNode readable =
          arguments.isObject() ? arguments : Json.object().set("unreadable", arguments);
      entry.putObject("function").put("name", call.name()).set("arguments", readable);
    }

    private void addResult(ContentBlock.ToolResult result) {
      report(result.cache());
      if (result.failed()) {
        losses.report("is_error");
      }
      ObjectNode message = message("tool", result.content()).put("tool_call_id", result.callId());
      Optional.ofNullable(toolNamesByCallId.get(result.callId()))
          .ifPresent(it -> message.put("tool_name", it));
      messages.add(message);
    }

    private void report(Optional<CacheMarker> cache) {
      cache.ifPresent(_ -> losses.report("cache_control"));
    }

    private static RefusalException refusal(String content) {
      return RefusalException.invalid(
          "Ollama does not accept " + content + ". Send only text, and images as data: addresses.");
    }
  }
}
