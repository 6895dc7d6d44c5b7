package io.signalbox.evaluation;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.replay.ArgumentComparator;
import io.signalbox.replay.ReplayComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a model chose in one turn of a model comparison.
 *
 * @param costMicros absent if the model has no price
 * @param text the beginning of what the model wrote beside its calls, which is not compared
 * @param cached whether the gateway gave the reply without asking a model
 */
record TurnReply(
    String model,
    List<Call> toolCalls,
    Optional<String> text,
    Optional<Long> costMicros,
    long latencyMs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cached) {
  static final String SAME = "same";
  static final String REWORDED = "reworded";
  static final String DIFFERENT = "different";

  /** One tool call. */
  record Call(String name, JsonNode arguments) {}

  TurnReply {
    toolCalls = List.copyOf(toolCalls);
  }

  /** Returns the reply of a thread's step. No model answers without tokens and in no time. */
  static TurnReply of(RecordedStep.ModelStep step) {
    JsonNode response = step.response().orElseThrow();
    boolean isCached =
        step.latencyMs() == 0 && step.usage().inputTokens() + step.usage().outputTokens() == 0;
    return new TurnReply(
        step.model(),
        callsOf(step.api(), response),
        textOf(step.api(), response),
        Optional.of(step.usage().costMicros()).filter(it -> it > 0 || isCached),
        step.latencyMs(),
        isCached);
  }

  static Optional<String> textOf(ModelApi api, JsonNode response) {
    return Optional.of(CheckResult.shorten(ClientResponses.decode(api, response).text()))
        .filter(it -> !it.isBlank());
  }

  static List<Call> callsOf(ModelApi api, JsonNode response) {
    return ClientResponses.decode(api, response).toolCalls().stream()
        .map(it -> new Call(it.name(), parse(it.arguments())))
        .toList();
  }

  private static JsonNode parse(String arguments) {
    try {
      return arguments.isBlank() ? Json.object() : UntrustedJson.STRICT_READER.readTree(arguments);
    } catch (JsonProcessingException _) {
      return TextNode.valueOf(arguments);
    }
  }

  /**
   * Compares the calls in any order. Equal calls are paired before those that differ in wording.
   */
  String compareWith(TurnReply other) {
    List<Call> own = new ArrayList<>(toolCalls);
    List<Call> others = new ArrayList<>(other.toolCalls);
    removePairs(own, others, List::isEmpty);
    if (own.isEmpty() && others.isEmpty()) {
      return SAME;
    }
    removePairs(own, others, ArgumentComparator::isOnlyWording);
    return own.isEmpty() && others.isEmpty() ? REWORDED : DIFFERENT;
  }

  private static void removePairs(
      List<Call> own, List<Call> others, Predicate<List<ReplayComparison.Change>> isMatch) {
    for (Call call : List.copyOf(own)) {
      others.stream()
          .filter(
              it ->
                  it.name().equals(call.name())
                      && isMatch.test(ArgumentComparator.compare(call.arguments(), it.arguments())))
          .findFirst()
          .ifPresent(
              it -> {
                others.remove(it);
                own.remove(call);
              });
    }
  }
}
