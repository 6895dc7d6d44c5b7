package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientCodec;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import java.util.HashSet;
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

  /**
   * The translation of one chat request and its reply.
   *
   * @param customTools the names of the functions that stand for custom tools
   */
  private record ChatTranslation(
      Prompt prompt,
      Set<String> customTools,
      boolean usesLegacyFunctions,
      boolean includesUsage,
      TranslationLosses losses)
      implements ClientTranslation {

    @Override
    public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
      ObjectNode message = ChatAssistantMessages.write(reply.blocks());
      List<JsonNode> calls = ChatAssistantMessages.calls(message);
      if (usesLegacyFunctions && calls.size() == 1) {
        message.set("function_call", message.remove("tool_calls").path(0).path("function"));
      }
      calls.stream()
          .filter(it -> customTools.contains(string(it.at("/function/name"))))
          .forEach(it -> ChatToolCalls.toCustom((ObjectNode) it));
      reply.reportOtherCitations(losses);
      return ChatCompletions.of(identity, reply, message);
    }

    @Override
    public StreamEncoder newStreamEncoder(ResponseIdentity identity) {
      return new ChatStreamEncoder(this, identity);
    }

    /**
     * Streams a translated reply. Only text and reasoning are written as they arrive. Everything
     * else is written once at the end, because clients would concatenate a field that appeared
     * twice.
     */
    private static final class ChatStreamEncoder implements StreamEncoder {
      private final ChatTranslation translation;
      private final ResponseIdentity identity;
      private final ObjectNode envelope;

      /** The message fields that have been streamed. */
      private final Set<String> written = new HashSet<>();

      ChatStreamEncoder(ChatTranslation translation, ResponseIdentity identity) {
        this.translation = translation;
        this.identity = identity;
        this.envelope = ChatCompletions.envelope(identity).put("object", "chat.completion.chunk");
      }

      @Override
      public String text(String delta) {
        return write("content", delta);
      }

      @Override
      public String reasoning(String delta) {
        return write(ChatServerFields.REASONING_CONTENT, delta);
      }

      private String write(String field, String text) {
        ObjectNode delta =
            written.add("role") ? Json.object().put("role", "assistant") : Json.object();
        written.add(field);
        return ChatEventWriter.chunk(envelope, ChatEventWriter.piece(0, delta.put(field, text)));
      }

      @Override
      public String endReasoning(ContentBlock.Reasoning complete) {
        return "";
      }

      @Override
      public String block(ContentBlock block) {
        return "";
      }

      @Override
      public String finish(ModelReply reply) {
        ObjectNode rest = translation.encodeReply(identity, reply).put("model", identity.model());
        rest.withObject(ChatFormat.MESSAGE_POINTER).remove(written);
        return ChatEventWriter.events(rest, translation.includesUsage());
      }
    }
  }
}
