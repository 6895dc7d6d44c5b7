package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a turn that a later one has overtaken to the model. The history keeps the order in
 * which things happened: the turn up to its waiting call, the later turns, and then the rest of the
 * turn. Each prompt therefore begins with the one before it. All methods are pure.
 */
final class WaitingTurnText {
  static final String CONTINUATION =
      """
      [This is not a new message. A call that waited has ended, so your turn for the earlier \
      message below goes on. Its last calls are shown again with their results, and were not made \
      a second time. Take into account what was said since.]
      """;

  /** Providers require a reply before the next message, and a small model may repeat it. */
  private static final String INTERIM_REPLY = "Your request is still pending.";

  private static final String WAITING = "waiting";

  /** Returns what precedes the message of a turn, which is nothing unless it was overtaken. */
  static String continuation(AgentExchange turn) {
    return turn.setAsideAt() > 0 ? CONTINUATION : "";
  }

  /** Returns the turn so far, with a result for each open call, because providers require one. */
  static RememberedTurn remember(AgentExchange turn) {
    TurnRecord work = TurnRecord.of(turn, call -> status(turn, call)).completed();
    String message = RememberedTurn.messageOf(turn);
    return new RememberedTurn(
        message,
        INTERIM_REPLY,
        turn.received().vouched(),
        Optional.empty(),
        Optional.of(work),
        false);
  }

  /** Returns the result that stands for an open call. */
  static Outcome status(AgentExchange turn, ModelAnswer.Call call) {
    List<SessionWait> waits = turn.waits().of(call);
    if (!turn.readyCalls().contains(call)) {
      return notDone("It has not started, and follows the calls that wait.");
    }
    if (waits.isEmpty() || waits.stream().allMatch(SessionWait::sent)) {
      return new Outcome.Unknown("It was sent, and its result comes later. Do not repeat it.");
    }
    return notDone(describe(waits) + " The result comes later. Do not request it again.");
  }

  /** Lists the waits that the history does not name, such as those of turns that have left it. */
  static String unnamedWaits(SessionState state, AgentExchange current) {
    List<String> named =
        state.memory().stream()
            .flatMap(it -> it.work().stream().flatMap(TurnRecord::calls))
            .filter(it -> it.outcome() instanceof Outcome.Failed)
            .map(it -> SessionText.describe(it.outcome()))
            .toList();
    List<SessionWait> waits =
        state.waits().stream()
            .filter(it -> !it.key().equals(current.key()) && !it.sent())
            .filter(it -> named.stream().noneMatch(text -> text.contains(it.subject())))
            .toList();
    return waits.isEmpty() ? "" : "\n\n[From earlier messages: " + describe(waits) + "]";
  }

  /** Corrects the history, which describes the calls of other turns as they were when overtaken. */
  static String endedWaits(SessionState state, AgentExchange current) {
    return state.started().stream()
        .filter(turn -> !turn.key().equals(current.key()) && !turn.isReplaced())
        .flatMap(WaitingTurnText::endedWaits)
        .distinct()
        .collect(Collectors.joining("\n"));
  }

  private static Stream<String> endedWaits(AgentExchange turn) {
    List<String> open =
        turn.waits().open().stream().filter(it -> !it.sent()).map(SessionWait::subject).toList();
    return turn.waits()
        .all()
        .filter(it -> turn.lastCalls().stream().anyMatch(call -> call.id().equals(it.callId())))
        .filter(it -> !open.contains(it.subject()))
        .map(
            it ->
                "[The %s (%s) no longer waits. %s]"
                    .formatted(name(it), it.subject(), describeEnd(turn, it)));
  }

  private static String describeEnd(AgentExchange turn, SessionWait ended) {
    if (turn.waits().wasWithdrawn(ended)) {
      return "It was withdrawn.";
    }
    return turn.settled().stream()
            .filter(
                it ->
                    it.call().id().equals(ended.callId()) && it.call().tool().equals(ended.tool()))
            .map(it -> "Its status is: " + HandoffResults.status(it.outcome()) + ".")
            .findFirst()
            .orElse("It may have been made.")
        + " The user gets its result separately. Do not repeat it.";
  }

  /** Returns an overtaken turn for a copy of the history, in which the turn never goes on. */
  static RememberedTurn withoutWaits(RememberedTurn turn) {
    Outcome unknown = new Outcome.Unknown("It no longer waits here, and its result is not known.");
    UnaryOperator<RecordedCall> close =
        call ->
            call.outcome() instanceof Outcome.Failed it && it.kind().equals(WAITING)
                ? call.withOutcome(unknown)
                : call;
    var work =
        turn.work()
            .map(it -> it.withRounds(it.rounds().stream().map(round -> round.mapCalls(close))));
    return new RememberedTurn(
        turn.message(),
        "[this turn has no reply]",
        turn.vouched(),
        turn.calls(),
        work,
        turn.trusted());
  }

  private static String name(SessionWait held) {
    return held.tool().isEmpty() ? "request" : "call of " + held.tool();
  }

  static String describe(List<SessionWait> waits) {
    return waits.stream()
        .filter(it -> !it.sent())
        .map(
            it ->
                "The %s {\"waitId\":\"%s\"} still waits for %s and has not been done."
                    .formatted(name(it), it.waitId(), awaited(it.kind())))
        .collect(Collectors.joining(" "));
  }

  private static String awaited(SessionWait.Kind kind) {
    return switch (kind) {
      case APPROVAL -> "approval by staff";
      case CONFIRMATION -> "the user's confirmation";
      case CLIENT -> "the user's client";
      case OTHER -> "an earlier call, a connection, a limit or a freeze";
    };
  }

  /** The rule marks the text as the gateway's own, so that taint tracking does not count it. */
  private static Outcome notDone(String detail) {
    var error = WorkflowError.standard("runtime", 202, "Waiting", detail, "").withRule("wait");
    return new Outcome.Failed(WAITING, 202, detail, Optional.empty(), Optional.of(error))
        .withCode(ErrorCode.APPROVAL_PENDING);
  }
}
