package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The translation of one chat request and its reply.
 *
 * @param customTools the names of the functions that stand for custom tools
 */
record ChatTranslation(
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
   * Streams a translated reply. Only text and reasoning are written as they arrive. Everything else
   * is written once at the end, because clients would concatenate a field that appeared twice.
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
