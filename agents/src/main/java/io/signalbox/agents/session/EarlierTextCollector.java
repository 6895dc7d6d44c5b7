package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.stream.Stream;

/** Adds to a reply what the model wrote together with its tool calls. All methods are pure. */
final class EarlierTextCollector {
  private EarlierTextCollector() {}

  /** Adds the texts of all answers but the last, which the reply itself is made from. */
  static ObjectNode addTo(ObjectNode reply, AgentExchange exchange) {
    return add(reply, texts(exchange, Math.max(0, exchange.modelReplies().count() - 1)));
  }

  /** Adds the texts of all answers if a tool call is the reply, and those in that call's result. */
  static ObjectNode addTo(ObjectNode reply, AgentExchange exchange, JsonNode result) {
    // The list or any of its texts may be a blob reference, so the nodes are copied unread.
    Stream<JsonNode> handed =
        Stream.ofNullable(result.get(AgentReplyText.EARLIER))
            .flatMap(it -> it.isArray() ? it.valueStream() : Stream.of(it));
    return add(reply, Stream.concat(texts(exchange, Long.MAX_VALUE), handed));
  }

  private static Stream<JsonNode> texts(AgentExchange exchange, long answers) {
    return exchange
        .modelReplies()
        .limit(answers)
        .map(SessionEvent.ModelReplied::answer)
        .flatMap(
            it ->
                it instanceof ModelAnswer.ToolCalls calls
                    ? Stream.of(ReasoningMarkup.withoutBlocks(calls.content()))
                    : Stream.empty())
        .filter(it -> !it.isBlank())
        .map(TextNode::valueOf);
  }

  private static ObjectNode add(ObjectNode reply, Stream<JsonNode> texts) {
    reply.remove(AgentReplyText.EARLIER);
    texts.forEach(it -> reply.withArrayProperty(AgentReplyText.EARLIER).add(it));
    return reply;
  }
}
