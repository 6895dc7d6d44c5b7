package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes one reply for a Gemini client, either whole or as a stream of chunks. Reasoning is
 * attached to the next part that is not a thought, as {@link GeminiSignatures} explains.
 */
final class GeminiReplyWriter implements StreamEncoder {
  private final ResponseIdentity identity;
  private final boolean showsThoughts;
  private final TranslationLosses losses;
  private final List<ContentBlock.Reasoning> unattached = new ArrayList<>();
  private final List<ObjectNode> parts = new ArrayList<>();
  private boolean hasMalformedCall;

  GeminiReplyWriter(ResponseIdentity identity, boolean showsThoughts, TranslationLosses losses) {
    this.losses = losses;
    this.identity = identity;
    this.showsThoughts = showsThoughts;
  }

  /** Returns the body of a response that is not streamed. */
  ObjectNode whole(ModelReply reply) {
    reply.blocks().forEach(this::add);
    return finalResponse(reply);
  }

  @Override
  public String text(String delta) {
    add(new ContentBlock.Text(delta));
    return chunk();
  }

  @Override
  public String reasoning(String delta) {
    addThought(delta);
    return chunk();
  }

  @Override
  public String endReasoning(ContentBlock.Reasoning complete) {
    unattached.add(complete);
    return "";
  }

  /** The part goes out with the next chunk, so that parallel calls arrive together. */
  @Override
  public String block(ContentBlock block) {
    add(block);
    return "";
  }

  @Override
  public String finish(ModelReply reply) {
    return ServerSentEvents.data(finalResponse(reply));
  }

  private void add(ContentBlock block) {
    switch (block) {
      case ContentBlock.Text it -> addText(it.text());
      case ContentBlock.Refusal it -> addText(it.text());
      case ContentBlock.Media it -> addSigned(GeminiParts.writeMedia(it));
      case ContentBlock.ToolCall it -> addCall(it);
      case ContentBlock.Reasoning it -> {
        addThought(it.text());
        unattached.add(it);
      }
      case ContentBlock.Native it -> {
        // Another API's block has no part, and the Python SDK rejects unknown kinds of parts.
        if (it.api() == ModelApi.GEMINI && it.value() instanceof ObjectNode part) {
          addSigned(part.deepCopy());
        } else {
          losses.report("output." + it.type());
        }
      }
      case ContentBlock.ToolResult it -> it.content().forEach(this::add);
    }
  }

  private void addText(String text) {
    if (!text.isEmpty()) {
      addSigned(Json.object().put("text", text));
    }
  }

  private void addThought(String text) {
    if (showsThoughts && !text.isEmpty()) {
      parts.add(Json.object().put("text", text).put("thought", true));
    }
  }

  private void addCall(ContentBlock.ToolCall call) {
    Optional<JsonNode> arguments = GeminiParts.arguments(call);
    if (arguments.isEmpty()) {
      hasMalformedCall = true;
      return;
    }
    ObjectNode part = Json.object();
    part.putObject("functionCall")
        .put("id", call.id())
        .put("name", call.name())
        .set("args", arguments.get());
    addSigned(part);
  }

  private void addSigned(ObjectNode part) {
    if (!unattached.isEmpty()) {
      List<String> own =
          unattached.stream().flatMap(it -> GeminiSignatures.issuedByGemini(it).stream()).toList();
      part.put(
          GeminiSignatures.FIELD,
          own.isEmpty() ? GeminiSignatures.pack(unattached) : own.getLast());
      unattached.clear();
    }
    parts.add(part);
  }

  private String chunk() {
    return parts.isEmpty() ? "" : ServerSentEvents.data(response(identity.model()));
  }

  private ObjectNode response(String model) {
    ObjectNode response = Json.object();
    ObjectNode candidate = response.putArray("candidates").addObject();
    candidate.putObject("content").put("role", "model").putArray("parts").addAll(parts);
    candidate.put("index", 0);
    parts.clear();
    return response.put("modelVersion", model).put("responseId", identity.id());
  }

  private ObjectNode finalResponse(ModelReply reply) {
    // The SDKs drop a reply from a chat's history if one of its chunks has no parts.
    if (parts.isEmpty() || !unattached.isEmpty()) {
      addSigned(Json.object().put("text", ""));
    }
    ObjectNode response = response(reply.model().isEmpty() ? identity.model() : reply.model());
    ObjectNode candidate = (ObjectNode) response.path("candidates").path(0);
    GeminiCitations.write(reply, candidate);
    reply.reportOtherCitations(losses);
    String reason = finishReason(reply.finish().reason());
    candidate.put("finishReason", reason);
    if (!reason.equals("STOP") && !reply.finish().providerReason().isEmpty()) {
      candidate.put(
          "finishMessage", "The provider's reason is '" + reply.finish().providerReason() + "'.");
    }
    return response.set("usageMetadata", usage(reply.usage()));
  }

  private String finishReason(ModelReply.FinishReason reason) {
    return switch (reason) {
      case STOP, TOOL_CALLS -> hasMalformedCall ? "MALFORMED_FUNCTION_CALL" : "STOP";
      case LENGTH -> "MAX_TOKENS";
      case CONTENT_FILTER, REFUSAL -> "SAFETY";
      case PAUSED, ERROR -> "OTHER";
    };
  }

  private static ObjectNode usage(TokenUsage usage) {
    ObjectNode metadata =
        Json.object()
            .put("promptTokenCount", usage.input())
            .put("candidatesTokenCount", usage.output() - usage.reasoning())
            .put("totalTokenCount", usage.input() + usage.output());
    if (usage.cachedInput() > 0) {
      metadata.put("cachedContentTokenCount", usage.cachedInput());
    }
    if (usage.reasoning() > 0) {
      metadata.put("thoughtsTokenCount", usage.reasoning());
    }
    return metadata;
  }
}
