package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.ThinkBlock;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.MessageArguments;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the reply with which a turn ends. This class is pure. */
record TurnReplyBuilder(AgentExchange exchange) {
  /** Returns the reply for which a successful handoff or finish call stands. */
  JsonNode ofCall(ModelAnswer.Call call, JsonNode outcome, ModelAnswer.ToolCalls requested) {
    JsonNode metadata = requested.metadata();
    if (call.tool().equals(InternalTools.FINISH)) {
      ObjectNode finished =
          result(call.arguments().toString(), Optional.of(call.arguments()), metadata);
      return addEarlierText(finished, exchange, outcome).put("finished", true);
    }
    if (outcome.has(HandoffResults.HANDED_TO)) {
      String text = ReasoningMarkup.withoutBlocks(requested.content());
      String note = MessageArguments.read(call.arguments()).message().asText();
      ObjectNode handoff = Json.object().set("to", outcome.get(HandoffResults.HANDED_TO));
      if (exchange.inConversation()) {
        note = HandoffResults.join(text, note);
      } else if (!text.isEmpty()) {
        handoff.put("text", text);
      }
      return result(note, Optional.empty(), metadata).set("handoff", handoff);
    }
    // The other agent has answered in place of this one.
    ObjectNode merged = metadata instanceof ObjectNode it ? it.deepCopy() : Json.object();
    if (outcome.path("metadata") instanceof ObjectNode it) {
      merged.setAll(it.deepCopy().retain("state", "contextId", "taskId", "closedTaskId"));
    }
    ObjectNode answered = result("", Optional.ofNullable(outcome.get("data")), merged);
    return addEarlierText(answered, exchange, outcome)
        .put(HandoffResults.ANSWERED_BY, HandoffResults.answeredBy(call.arguments(), outcome))
        .set("message", outcome.path("message"));
  }

  ObjectNode result(String message, Optional<JsonNode> data, JsonNode metadata) {
    ObjectNode result = Json.object().put("message", message);
    data.or(() -> Optional.ofNullable(metadata.get(ModelAnswer.REMOTE_DATA)))
        .ifPresent(value -> result.set("data", value));
    result.set(
        "metadata",
        metadata instanceof ObjectNode it
            ? it.deepCopy()
                .without(
                    List.of("thoughts", ThinkBlock.MARKER, ModelAnswer.REMOTE_DATA, TurnTrust.MARK))
            : metadata);
    addEarlierText(result, exchange).put("toolCalls", exchange.calls().size());
    MemoryRecall.failure(exchange).ifPresent(it -> result.set("recallError", it));
    if (exchange.sender().isPresent() && SensitiveReads.occurredIn(exchange)) {
      result.put(AgentReplyText.SENSITIVE, true);
    }
    if (exchange.sender().isPresent() && new TurnTrust(exchange).isTrusted()) {
      result.withObjectProperty("metadata").put(TurnTrust.MARK, true);
    }
    if (HandoffLoader.source(exchange).isPresent()) {
      HandoffResults.listCalls(exchange)
          .forEach(it -> result.withArrayProperty(HandoffResults.CALLS).add(it));
    }
    return exchange.repeatedCalls() == 0
        ? result
        : result.put("repeatedModelCalls", exchange.repeatedCalls());
  }

  // Adds to a reply what the model wrote together with its tool calls.

  /** Adds the texts of all answers but the last, which the reply itself is made from. */
  static ObjectNode addEarlierText(ObjectNode reply, AgentExchange exchange) {
    return add(reply, texts(exchange, Math.max(0, exchange.modelReplies().count() - 1)));
  }

  /** Adds the texts of all answers if a tool call is the reply, and those in that call's result. */
  static ObjectNode addEarlierText(ObjectNode reply, AgentExchange exchange, JsonNode result) {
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
