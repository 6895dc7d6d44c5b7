package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.anthropic.ToolInputs;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Speaks Bedrock's Converse API towards providers. The model and the choice of streaming are part
 * of the address, and {@link AwsEventStreamReader} reads the events for the stream decoder.
 */
public final class BedrockProviderCodec implements ProviderCodec {
  /** Returns whether the id is Claude's, or names no vendor, as the ARN of a profile does. */
  public static boolean mayBeClaude(String model) {
    return BedrockModel.of(model).mayBeClaude();
  }

  /**
   * Returns the request without the cache points or the thinking that the error refuses. The ARN of
   * a profile does not show whether its model has them.
   */
  public static Optional<ObjectNode> adjustRejectedRequest(
      ObjectNode rejected, String errorText, TranslationLosses losses) {
    ObjectNode adjusted = rejected.deepCopy();
    if (errorText.contains("cachePoint") || errorText.contains("prompt caching")) {
      Stream.concat(
              Stream.of(adjusted.path("system"), adjusted.at("/toolConfig/tools")),
              adjusted.path("messages").valueStream().map(it -> it.path("content")))
          .filter(JsonNode::isArray)
          .forEach(blocks -> ((ArrayNode) blocks).removeIf(it -> it.has("cachePoint")));
      losses.report("cache_control");
    } else if (errorText.contains("[thinking]")
        && adjusted.path("additionalModelRequestFields") instanceof ObjectNode fields) {
      fields.remove("thinking");
      losses.report("thinking");
    }
    return Optional.of(adjusted).filter(it -> !it.equals(rejected));
  }

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    return new BedrockRequestWriter(prompt, target, losses).write();
  }

  @Override
  public ModelReply decodeReply(JsonNode body) {
    List<ContentBlock> blocks = new ArrayList<>();
    List<Citation> citations = new ArrayList<>();
    int start = 0;
    for (JsonNode block : body.at("/output/message/content")) {
      blocks.add(decodeBlock(block, blocks.size()));
      int end =
          start
              + (blocks.getLast() instanceof ContentBlock.Text it ? Citation.length(it.text()) : 0);
      for (JsonNode it : block.at("/citationsContent/citations")) {
        String url = it.at("/location/web/url").asText("");
        String quote = it.at("/sourceContent/0/text").asText("");
        citations.add(new Citation(url, it.path("title").asText(""), quote, start, end));
      }
      start = end;
    }
    String word = body.path("stopReason").asText("");
    boolean calls = blocks.stream().anyMatch(ContentBlock.ToolCall.class::isInstance);
    String model = body.at("/trace/promptRouter/invokedModelId").asText("");
    String stop = body.at("/additionalModelResponseFields/stop_sequence").textValue();
    var finish = new ModelReply.Finish(reason(word, calls), word, Optional.ofNullable(stop));
    return new ModelReply("", model, blocks, finish, usage(body.path("usage")), citations);
  }

  @Override
  public StreamDecoder newStreamDecoder() {
    return new BedrockStreamDecoder();
  }

  private static ContentBlock decodeBlock(JsonNode block, int position) {
    JsonNode call = block.path("toolUse");
    if (block.has("text")) {
      return new ContentBlock.Text(block.get("text").asText(""));
    }
    if (block.has("citationsContent")) {
      return new ContentBlock.Text(
          String.join("", block.at("/citationsContent/content").findValuesAsText("text")));
    }
    if (block.has("reasoningContent")) {
      return decodeReasoning(block.get("reasoningContent"));
    }
    if (call.isObject() && !call.path("type").asText().equals("server_tool_use")) {
      String id = call.path("toolUseId").asText("");
      String arguments = ToolInputs.toText(call.path("input"));
      return new ContentBlock.ToolCall(
          id.isEmpty() ? "tooluse_" + position : id, call.path("name").asText(""), arguments);
    }
    if (block.at("/image/source/bytes").isTextual()) {
      var data = new ContentBlock.MediaSource.Inline(block.at("/image/source/bytes").textValue());
      String format = block.at("/image/format").asText("png");
      return ContentBlock.Media.of("image/" + format, data, Optional.empty());
    }
    String type = block.propertyStream().map(Map.Entry::getKey).findFirst().orElse("");
    return new ContentBlock.Native(ModelApi.BEDROCK, type, block);
  }

  static ContentBlock.Reasoning decodeReasoning(JsonNode content) {
    boolean redacted = content.hasNonNull("redactedContent");
    String value =
        content.at(redacted ? "/redactedContent" : "/reasoningText/signature").asText("");
    return new ContentBlock.Reasoning(
        content.at("/reasoningText/text").asText(""),
        Optional.of(value)
            .filter(it -> !it.isEmpty())
            .map(it -> redacted ? BedrockSignatures.fromBlob(it) : it)
            .map(it -> new ReasoningSignature(ModelApi.ANTHROPIC, it, redacted)));
  }

  private static FinishReason reason(String word, boolean calls) {
    return switch (word) {
      case "end_turn", "stop_sequence", "tool_use" ->
          calls ? FinishReason.TOOL_CALLS : FinishReason.STOP;
      case "max_tokens", "model_context_window_exceeded" -> FinishReason.LENGTH;
      case "content_filtered", "guardrail_intervened" -> FinishReason.CONTENT_FILTER;
      case "refusal" -> FinishReason.REFUSAL;
      case "pause_turn" -> FinishReason.PAUSED;
      default -> FinishReason.ERROR;
    };
  }

  /** Bedrock's {@code inputTokens} excludes cache reads and writes. */
  private static TokenUsage usage(JsonNode usage) {
    long read = count(usage.path("cacheReadInputTokens"));
    long written = count(usage.path("cacheWriteInputTokens"));
    Stream<JsonNode> hourly =
        usage.path("cacheDetails").valueStream().filter(it -> it.path("ttl").asText().equals("1h"));
    long hour = hourly.mapToLong(it -> count(it.path("inputTokens"))).sum();
    long input = count(usage.path("inputTokens")) + read + written;
    return new TokenUsage(input, read, written, hour, count(usage.path("outputTokens")), 0);
  }

  private static long count(JsonNode tokens) {
    return Math.clamp(tokens.asLong(), 0, Integer.MAX_VALUE);
  }
}
