package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guard.Finding;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.Hashes;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.run.Interpreter.Decision;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Records guardrail findings, and requests approval for content that a guardrail held. A call that
 * was held before sending is sent after approval and marked as cleared. A held result is never
 * fetched again.
 */
final class GuardHolds {
  private static final String HELD = "heldByGuardrail";

  private final Deciding turn;

  GuardHolds(Deciding turn) {
    this.turn = turn;
  }

  /** Records the findings and returns whether the call now waits for approval. */
  boolean hold(Activation a, Work.Calling call, Guarded guarded, Outcome outcome) {
    turn.record(new Fact.CallGuarded(a.id(), a.task(), call.key(), guarded));
    if (guarded.verdict() != Guarded.Verdict.HELD) {
      return false;
    }
    ask(a, call, guarded, outcome);
    return true;
  }

  /** Records findings in a message that was allowed to continue. */
  Decision noticed(Stimulus.Noticed n) {
    turn.calls
        .find(n.key())
        .filter(a -> a.work() instanceof Work.Calling)
        .ifPresent(a -> turn.record(new Fact.CallGuarded(a.id(), a.task(), n.key(), n.guarded())));
    return turn.drive();
  }

  private void ask(Activation a, Work.Calling call, Guarded guarded, Outcome outcome) {
    ObjectNode held =
        Json.object()
            .put("kind", call.kind().name())
            .put("target", call.target())
            .put("onUnknownOutcome", call.onUnknownOutcome().name());
    if (call.doubts() > 0) {
      held.put("key", call.key()).put("attempt", call.attempt()).put("doubts", call.doubts());
    }
    if (outcome instanceof Outcome.Succeeded(JsonNode result, Usage usage, var _)) {
      held.set("result", result);
      held.set("usage", Json.tree(usage));
    }
    ObjectNode details = Json.object();
    details.set("findings", Json.tree(guarded.findings()));
    details.set(HELD, held);
    List<String> rules =
        guarded.findings().stream().map(Finding::guardrail).distinct().sorted().toList();
    String what = outcome instanceof Outcome.Succeeded ? "the result of " : "";
    turn.record(
        new Fact.ApprovalRequested(
            a.id(),
            a.task(),
            turn.asking.id(a),
            "Let " + what + call.target() + " pass guardrail " + String.join(", ", rules),
            details,
            Optional.of(call.target()),
            Optional.of(call.arguments()),
            Optional.of(Hashes.of(call.arguments())),
            call.tool().map(it -> it.risk().text()),
            turn.asking.requester(),
            guarded.approvers(),
            1,
            Optional.empty(),
            List.of(),
            List.of()));
  }

  static boolean holds(ApprovalView approval) {
    return approval.details().path(HELD).isObject();
  }

  /** Returns the held call if an earlier attempt of it may have taken effect. */
  static Optional<Work.Calling> doubted(RunState s, ApprovalView approval) {
    JsonNode held = approval.details().path(HELD);
    if (!held.has("doubts") || held.has("result")) {
      return Optional.empty();
    }
    CallKind kind = CallKind.valueOf(held.path("kind").asText());
    String target = held.path("target").asText();
    return Optional.of(
        new Work.Calling(
            held.path("key").asText(),
            held.path("attempt").asInt(),
            Work.Stage.SENT,
            kind,
            target,
            approval.arguments().orElseGet(Json::object),
            kind == CallKind.TOOL ? Optional.ofNullable(s.tools().get(target)) : Optional.empty(),
            OnUnknownOutcome.valueOf(held.path("onUnknownOutcome").asText()),
            approval.requestedAt(),
            Optional.of(approval.id()).filter(_ -> approval.status().equals("approved")),
            held.path("doubts").asInt(),
            Optional.of(approval.requestedAt())));
  }

  /** Continues a held call after approval. */
  void release(Activation a, ApprovalView approval) {
    JsonNode held = approval.details().path(HELD);
    if (held.has("result")) {
      Outcome outcome = new Outcome.Succeeded(held.get("result"), usage(held.path("usage")));
      turn.record(new Fact.CallSettled(a.id(), a.task(), turn.asking.id(a), outcome, "person"));
      turn.ready(a.id());
      return;
    }
    CallKind kind = CallKind.valueOf(held.path("kind").asText());
    String target = held.path("target").asText();
    Optional<ToolDefinition> tool =
        kind == CallKind.TOOL ? turn.rules.tool(target) : Optional.empty();
    if (kind == CallKind.TOOL && tool.isEmpty()) {
      turn.asking.refused(
          a,
          new Verdict.Refused(
              "tool-known", "there is no tool named " + target + " any more", List.of()));
      return;
    }
    // The rules may have changed while the approval was open.
    if (kind == CallKind.TOOL
        && turn.judging.again(
                a,
                target,
                approval.arguments().orElseGet(Json::object),
                Set.copyOf(approval.bound().rules()))
            instanceof Verdict.Refused no) {
      turn.asking.refused(a, no);
      return;
    }
    Optional<Work.Calling> again = doubted(turn.state(), approval);
    if (again.isPresent()) {
      turn.calls.send(a, again.get(), "an approver released it");
      return;
    }
    JsonNode arguments = approval.arguments().orElseGet(Json::object);
    // An approver who edits the arguments must not be able to choose scopes or trust.
    tool.filter(OwnTools::is)
        .map(it -> OwnCalls.prepared(turn, a, it, arguments))
        .orElse(Optional.of(arguments))
        .ifPresent(
            it ->
                turn.calls.dispatch(
                    a,
                    kind,
                    target,
                    it,
                    tool,
                    OnUnknownOutcome.valueOf(held.path("onUnknownOutcome").asText()),
                    Optional.of(approval.id())));
  }

  /**
   * Withholds the rejected result of a call that has taken effect, and returns whether it did. The
   * call is not reported as failed, because it would then be repeated.
   */
  boolean withheld(Activation a, ApprovalView approval, String why) {
    JsonNode held = approval.details().path(HELD);
    if (!held.has("result")
        || CallKind.valueOf(held.path("kind").asText()).durable()
        || held.path("kind").asText().equals(CallKind.MODEL.name())
        || approval.risk().equals(Optional.of(Risk.READ.text()))) {
      return false;
    }
    Outcome outcome =
        new Outcome.Succeeded(Json.object().put("withheld", why), usage(held.path("usage")));
    turn.record(new Fact.CallSettled(a.id(), a.task(), turn.asking.id(a), outcome, "person"));
    turn.ready(a.id());
    return true;
  }

  private static Usage usage(JsonNode it) {
    return new Usage(
        it.path("calls").asLong(),
        it.path("inputTokens").asLong(),
        it.path("outputTokens").asLong(),
        it.path("costMicros").asLong());
  }
}
