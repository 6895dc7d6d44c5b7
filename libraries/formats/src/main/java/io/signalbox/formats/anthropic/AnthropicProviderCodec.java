package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Speaks Anthropic's Messages API towards providers. */
public final class AnthropicProviderCodec implements ProviderCodec {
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
    return new ModelReply(
        body.path("id").asText(""),
        body.path("model").asText(""),
        blocks,
        finish,
        AnthropicUsage.read(body.path("usage")),
        AnthropicCitations.read(body));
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
}
