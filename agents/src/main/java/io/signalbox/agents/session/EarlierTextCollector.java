package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.List;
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
    return add(
        reply,
        Stream.concat(texts(exchange, Long.MAX_VALUE), AgentReplyText.earlier(result).stream()));
  }

  private static Stream<String> texts(AgentExchange exchange, long answers) {
    return exchange
        .modelReplies()
        .limit(answers)
        .map(SessionEvent.ModelReplied::answer)
        .flatMap(
            it ->
                it instanceof ModelAnswer.ToolCalls calls
                    ? Stream.of(ReasoningMarkup.withoutBlocks(calls.content()))
                    : Stream.empty())
        .filter(it -> !it.isBlank());
  }

  private static ObjectNode add(ObjectNode reply, Stream<String> texts) {
    List<String> all = texts.toList();
    return all.isEmpty() ? reply : reply.set(AgentReplyText.EARLIER, Json.tree(all));
  }
}
