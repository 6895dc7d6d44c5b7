package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientCodec;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Speaks the Chat Completions API towards clients. */
public final class ChatClientCodec implements ClientCodec {
  /** Returns the larger limit if the request sets both. */
  @Override
  public Optional<Integer> maxOutputTokens(RawJson request) {
    return limitFields(request).stream()
        .map(request::field)
        .map(it -> (int) Math.min(it.asDouble(), Integer.MAX_VALUE))
        .filter(it -> it > 0)
        .max(Integer::compare);
  }

  @Override
  public RawJson withMaxOutputTokens(RawJson request, int limit) {
    List<String> used = limitFields(request);
    RawJson limited = request;
    for (String name : used.isEmpty() ? List.of(ChatOptionsReader.OLD_LIMIT) : used) {
      limited = limited.with(name, IntNode.valueOf(limit));
    }
    return limited;
  }

  private static List<String> limitFields(RawJson request) {
    return ChatOptionsReader.LIMITS.stream()
        .filter(it -> request.names().contains(it) && !request.field(it).isNull())
        .toList();
  }

  @Override
  public Set<String> hostedTools(RawJson request) {
    return ChatToolsReader.hostedTools(request);
  }

  /** Only {@code thinking_blocks} holds the signatures of other APIs. */
  @Override
  public void removeForeignReasoning(ObjectNode request) {
    for (JsonNode it : request.path("messages")) {
      if (it instanceof ObjectNode message) {
        message.remove(ChatThinkingBlocks.FIELD);
      }
    }
  }

  @Override
  public ClientTranslation translate(JsonNode request, TranslationLosses losses) {
    return new ChatTranslation(
        ChatRequestReader.read(request, losses),
        ChatToolsReader.customToolNames(request),
        ChatToolsReader.usesLegacyFunctions(request),
        request.at("/stream_options/include_usage").asBoolean(),
        losses);
  }

  @Override
  public String toEventStream(JsonNode response, RawJson request) {
    return ChatEventWriter.events(response, ChatCompletions.asksForUsage(request));
  }

  @Override
  public String keepAlive(boolean first) {
    return ServerSentEvents.COMMENT;
  }

  @Override
  public String errorEvents(JsonNode errorBody) {
    return ServerSentEvents.data(errorBody);
  }
}
