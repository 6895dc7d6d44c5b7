package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.Comparator;
import java.util.List;

/** Speaks Google's generateContent API towards the Gemini API and Vertex AI. */
public final class GeminiProviderCodec implements ProviderCodec {
  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    return new GeminiRequestWriter(new GeminiModel(target.model()), losses).write(prompt);
  }

  /** Reads the first candidate. The usage covers all candidates. */
  @Override
  public ModelReply decodeReply(JsonNode body) {
    JsonNode candidate =
        GeminiFields.list(body.path("candidates")).stream()
            .min(Comparator.comparingInt(it -> it.path("index").asInt()))
            .orElse(MissingNode.getInstance());
    String id = GeminiFields.get(body, "responseId").asText();
    TokenUsage usage = usage(GeminiFields.get(body, "usageMetadata"));
    List<JsonNode> parts = GeminiFields.list(candidate.path("content").path("parts"));
    // Without a response id, the prompt's length tells the replies of a conversation apart.
    String seed = id.isEmpty() ? usage.input() + ":" + parts.hashCode() : id;
    GeminiModelTurnReader reader = new GeminiModelTurnReader(new GeminiCallIds(seed));
    parts.forEach(it -> reader.read(it, StreamDecoder.Listener.NONE));
    List<ContentBlock> blocks = reader.finish();
    ModelReply.Finish finish =
        blockReason(body).isEmpty()
            ? finish(finishReason(candidate), blocks)
            : new ModelReply.Finish(ModelReply.FinishReason.CONTENT_FILTER, blockReason(body));
    String model = GeminiFields.get(body, "modelVersion").asText();
    ModelReply reply = new ModelReply(id, model, blocks, finish, usage);
    return reply.withCitations(GeminiCitations.read(candidate, reply.text()));
  }

  @Override
  public StreamDecoder newStreamDecoder() {
    return new GeminiStreamDecoder();
  }

  /** Returns why the prompt was blocked, or an empty string. */
  static String blockReason(JsonNode body) {
    return specified(GeminiFields.get(GeminiFields.get(body, "promptFeedback"), "blockReason"));
  }

  /** Returns why the candidate ended, or an empty string if it has not ended. */
  static String finishReason(JsonNode candidate) {
    return specified(GeminiFields.get(candidate, "finishReason"));
  }

  private static String specified(JsonNode reason) {
    return reason.asText().endsWith("_UNSPECIFIED") ? "" : reason.asText();
  }

  private static ModelReply.Finish finish(String reason, List<ContentBlock> blocks) {
    return new ModelReply.Finish(
        switch (reason) {
          case "STOP" ->
              blocks.stream().anyMatch(ContentBlock.ToolCall.class::isInstance)
                  ? ModelReply.FinishReason.TOOL_CALLS
                  : ModelReply.FinishReason.STOP;
          case "MAX_TOKENS", "CONTINUATION" -> ModelReply.FinishReason.LENGTH;
          case "SAFETY",
              "RECITATION",
              "LANGUAGE",
              "BLOCKLIST",
              "PROHIBITED_CONTENT",
              "SPII",
              "MODEL_ARMOR",
              "IMAGE_SAFETY",
              "IMAGE_PROHIBITED_CONTENT",
              "IMAGE_RECITATION" ->
              ModelReply.FinishReason.CONTENT_FILTER;
          default -> ModelReply.FinishReason.ERROR;
        },
        reason);
  }

  private static TokenUsage usage(JsonNode metadata) {
    long thoughts = count(metadata, "thoughtsTokenCount");
    long input = count(metadata, "promptTokenCount") + count(metadata, "toolUsePromptTokenCount");
    long output = count(metadata, "candidatesTokenCount") + thoughts;
    return new TokenUsage(
        input, count(metadata, "cachedContentTokenCount"), 0, 0, output, thoughts);
  }

  private static long count(JsonNode metadata, String name) {
    return Math.clamp(GeminiFields.get(metadata, name).asLong(), 0, Integer.MAX_VALUE);
  }
}
