package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One response of the model within a turn, and the results of its tool calls.
 *
 * @param call the number of the model call within its turn
 * @param attached the provider's reasoning and signatures, which only {@code model} can read
 * @param maxTokens the size to which each result is shortened
 */
record ModelRound(
    int call,
    Kind kind,
    String model,
    String text,
    Optional<JsonNode> attached,
    List<RecordedCall> calls,
    int maxTokens) {

  ModelRound {
    calls = List.copyOf(calls);
  }

  /** What the response was. */
  enum Kind {
    CALLS,
    PLAN,
    /** A reply that was sent back to the model. */
    REJECTED_REPLY
  }

  int tokens() {
    return PromptTokens.OVERHEAD
        + PromptTokens.of(text)
        + attached.map(PromptTokens::of).orElse(0)
        + calls.stream().mapToInt(it -> it.tokens(maxTokens)).sum();
  }

  /** Returns the text that the model wrote together with its calls, without its reasoning. */
  String commentary() {
    return kind == Kind.CALLS ? ReasoningMarkup.withoutBlocks(text) : "";
  }

  boolean handsOff() {
    return calls.stream().anyMatch(RecordedCall::isHandoff);
  }

  ModelRound mapCalls(UnaryOperator<RecordedCall> change) {
    List<RecordedCall> changed = new ArrayList<>(calls);
    changed.replaceAll(change);
    return new ModelRound(call, kind, model, text, attached, changed, maxTokens);
  }

  ModelRound limitedTo(int tokens) {
    return new ModelRound(call, kind, model, text, attached, calls, Math.min(tokens, maxTokens));
  }

  /** Some servers require a reasoning text with every earlier call, so a short one remains. */
  ModelRound withoutReasoning() {
    Optional<JsonNode> rest =
        attached
            .filter(it -> it.size() == 1 && it.has("reasoning_content"))
            .map(_ -> Json.object().put("reasoning_content", "(left out)"));
    return new ModelRound(call, kind, model, text, rest, calls, maxTokens);
  }
}
