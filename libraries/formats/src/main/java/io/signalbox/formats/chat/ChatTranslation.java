package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;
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
}
