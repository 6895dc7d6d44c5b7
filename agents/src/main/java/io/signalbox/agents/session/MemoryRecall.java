package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The search for memories that precedes a turn. The session requests it from the run as a call of
 * {@code memory.search}, so every control of that tool applies. Its journalled result is shown with
 * the message. All methods are pure.
 */
final class MemoryRecall {
  /** The size to which the memories of one turn are shortened. */
  static final int MAX_TOKENS = 4_000;

  /** This keeps a query within the 2,000 characters that the tool accepts. */
  private static final int MAX_QUERY_TOKENS = 450;

  private static final int MIN_HIT_TOKENS = 50;

  /** Returns whether the exchange must wait for its search before the first model call. */
  static boolean isPending(AgentExchange exchange) {
    var received = exchange.received();
    return received.agent().abilities().recall().isPresent()
        && exchange.asked() == 0
        && exchange.steps().stream().noneMatch(MemoryRecall::isResult)
        && (received.claimed().isPresent() || !query(received).isBlank());
  }

  static boolean isResult(SessionEvent event) {
    return event instanceof SessionEvent.ToolSettled it && isCall(it.callId());
  }

  static boolean isCall(String callId) {
    return callId.equals(InternalTools.RECALL_CALL_ID);
  }

  /** Returns the search for a message. Its query is complete only if the blobs are loaded. */
  static ModelAnswer.Call call(SessionEvent.MessageReceived received) {
    return call(received, UnaryOperator.identity());
  }

  static ModelAnswer.Call call(
      SessionEvent.MessageReceived received, UnaryOperator<String> redaction) {
    var arguments =
        Json.object()
            .put("query", PromptTokens.shorten(redaction.apply(query(received)), MAX_QUERY_TOKENS))
            .put("limit", received.agent().abilities().recall().orElseThrow());
    return new ModelAnswer.Call(InternalTools.RECALL_CALL_ID, InternalTools.SEARCH, arguments);
  }

  private static String query(SessionEvent.MessageReceived received) {
    return received.message().isBlank() && !received.data().isEmpty()
        ? received.data().toString()
        : received.message().strip();
  }

  /** Returns what the model is shown of the search, unless there was none or it found nothing. */
  static Optional<JsonNode> shown(AgentExchange exchange) {
    return exchange.steps().stream()
        .filter(MemoryRecall::isResult)
        .findFirst()
        .map(it -> ((SessionEvent.ToolSettled) it).outcome())
        .map(it -> it instanceof Outcome.Succeeded ok ? ok.result() : unavailable())
        .filter(it -> !it.equals(noItems()));
  }

  /** Returns why the agent answers without its memories, so that the reply can say so. */
  static Optional<JsonNode> failure(AgentExchange exchange) {
    return exchange.steps().stream()
        .filter(MemoryRecall::isResult)
        .findFirst()
        .map(it -> ((SessionEvent.ToolSettled) it).outcome())
        .filter(it -> !(it instanceof Outcome.Succeeded))
        .map(
            it ->
                it instanceof Outcome.Failed failed
                    ? Json.object()
                        .put("code", failed.errorCode().id())
                        .put("detail", describe(failed))
                    : Json.object()
                        .put("code", ErrorCode.UNAVAILABLE.id())
                        .put("detail", "The outcome of the search is unknown."));
  }

  /** The reason of a guardrail may quote the content that it has rejected. */
  private static String describe(Outcome.Failed failure) {
    return failure.errorCode().name().startsWith("GUARDRAIL")
        ? "A guardrail stopped the search. The run's history has the reason."
        : failure.detail();
  }

  /** Shortens the longest texts first, so that a long memory does not displace the other hits. */
  static String render(JsonNode recalled, int maxTokens) {
    String text = recalled.toString();
    for (int limit = maxTokens;
        PromptTokens.of(text) > maxTokens && limit >= MIN_HIT_TOKENS;
        limit = limit * 3 / 4) {
      JsonNode shortened = recalled.deepCopy();
      for (JsonNode hit : shortened.path("items")) {
        if (hit instanceof ObjectNode it && it.path("text").isTextual()) {
          it.put("text", PromptTokens.shorten(it.path("text").asText(), limit));
        }
      }
      text = shortened.toString();
    }
    return PromptTokens.shorten(text, maxTokens);
  }

  /** The reason is left out, because it may quote content that a guardrail has rejected. */
  private static JsonNode unavailable() {
    return noItems().put("error", "The search for memories was refused or has failed.");
  }

  private static ObjectNode noItems() {
    return Json.object().set("items", Json.MAPPER.createArrayNode());
  }

  /**
   * Returns the turn without its memories, for a summary or an agent that is not handed tool
   * results.
   */
  static RememberedTurn removeFrom(RememberedTurn turn) {
    return turn.mapWork(it -> it.withMemories(Optional.empty()));
  }
}
