package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.Optional;

/**
 * A call that a guardrail holds for a person, as the details of its approval store it.
 *
 * @param doubted present if an earlier attempt of the call may have taken effect, if the call
 *     continues that of an earlier execution, or if the result is that of a later attempt
 * @param result present if the call was executed, so that only its result is held
 */
public record GuardrailHold(
    CallKind kind,
    String target,
    OnUnknownOutcome onUnknownOutcome,
    Optional<Doubted> doubted,
    Optional<Outcome.Succeeded> result) {

  /** The key under which the call must be sent again, and the counts of its attempts. */
  public record Doubted(String key, int attempt, int doubts) {}

  /** Returns the hold of a call. A retried call keeps its key, so that its action is settled. */
  public static GuardrailHold of(TaskState.Calling call, Outcome outcome, boolean isRetried) {
    boolean keepsKey =
        call.doubts() > 0
            || isRetried
            || (call.attempt() > 1 && outcome instanceof Outcome.Succeeded);
    return new GuardrailHold(
        call.kind(),
        call.target(),
        call.onUnknownOutcome(),
        Optional.of(new Doubted(call.key(), call.attempt(), call.doubts())).filter(_ -> keepsKey),
        outcome instanceof Outcome.Succeeded ok ? Optional.of(ok) : Optional.empty());
  }

  /** Returns the approval's hold. An approval task has none, whatever its author's details say. */
  public static Optional<GuardrailHold> find(ApprovalView approval) {
    return approval.tool().flatMap(_ -> read(approval.details()));
  }

  public static boolean holdsResult(TaskState work) {
    return work instanceof TaskState.Approving it
        && find(it.approval()).flatMap(GuardrailHold::result).isPresent();
  }

  static Optional<GuardrailHold> read(JsonNode details) {
    if (!(details.get(HeldResults.FIELD) instanceof ObjectNode held)) {
      return Optional.empty();
    }
    String key = held.path("key").asText();
    int attempt = held.path("attempt").asInt();
    return Optional.of(
        new GuardrailHold(
            CallKind.valueOf(held.path("kind").asText()),
            held.path("target").asText(),
            OnUnknownOutcome.valueOf(held.path("onUnknownOutcome").asText()),
            Optional.ofNullable(held.get("doubts"))
                .map(it -> new Doubted(key, attempt, it.asInt())),
            Optional.ofNullable(held.get("result"))
                .map(it -> new Outcome.Succeeded(it, usage(held)))));
  }

  private static Usage usage(JsonNode held) {
    return held.get("usage") instanceof ObjectNode it ? Json.fromTree(it, Usage.class) : Usage.NONE;
  }

  public void addTo(ObjectNode details) {
    ObjectNode held =
        details
            .putObject(HeldResults.FIELD)
            .put("kind", kind.name())
            .put("target", target)
            .put("onUnknownOutcome", onUnknownOutcome.name());
    doubted.ifPresent(
        it -> held.put("key", it.key()).put("attempt", it.attempt()).put("doubts", it.doubts()));
    result.ifPresent(
        it -> held.<ObjectNode>set("result", it.result()).set("usage", Json.tree(it.usage())));
  }
}
