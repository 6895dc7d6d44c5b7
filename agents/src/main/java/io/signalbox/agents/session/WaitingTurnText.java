package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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

  private WaitingTurnText() {}

  /** Returns what precedes the message of a turn, which is nothing unless it was overtaken. */
  static String continuation(AgentExchange turn) {
    return turn.setAsideAt() > 0 ? CONTINUATION : "";
  }

  /** Returns the turn so far, with a result for each open call, because providers require one. */
  static RememberedTurn remember(AgentExchange turn) {
    TurnRecord work = TurnRecord.of(turn, call -> status(turn, call)).completed();
    String tools =
        turn.waits().open().stream()
            .map(SessionWait::tool)
            .filter(it -> !it.isEmpty())
            .distinct()
            .collect(Collectors.joining(", "));
    return new RememberedTurn(
        RememberedTurn.messageOf(turn),
        tools.isEmpty()
            ? "[my reply follows later]"
            : "[my reply follows later, because the call of " + tools + " still waits]",
        turn.received().vouched(),
        Optional.empty(),
        Optional.of(work));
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

  /** Returns the result of a call that repeats one of an overtaken turn. */
  static Outcome repeated(AgentExchange turn, ModelAnswer.Call call) {
    List<SessionWait> waits = turn.waits().of(call);
    return notDone(
        waits.isEmpty()
            ? "The same call was already made for an earlier message, which gets its result."
            : "The same call already waits for an earlier message. " + describe(waits));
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

  static String describe(List<SessionWait> waits) {
    return waits.stream()
        .filter(it -> !it.sent())
        .map(
            it ->
                "The %s {\"waitId\":\"%s\"} still waits for %s and has not been done."
                    .formatted(
                        it.tool().isEmpty() ? "request" : "call of " + it.tool(),
                        it.waitId(),
                        awaited(it.kind())))
        .collect(Collectors.joining(" "));
  }

  private static String awaited(SessionWait.Kind kind) {
    return switch (kind) {
      case APPROVAL -> "approval by staff";
      case CONFIRMATION -> "the user's confirmation";
      case CLIENT -> "the user's client";
      case OTHER -> "a connection, a limit or a freeze";
    };
  }

  /** The rule marks the text as the gateway's own, so that taint tracking does not count it. */
  private static Outcome notDone(String detail) {
    var error = WorkflowError.standard("runtime", 202, "Waiting", detail, "").withRule("wait");
    return new Outcome.Failed("waiting", 202, detail, Optional.empty(), Optional.of(error))
        .withCode(ErrorCode.APPROVAL_PENDING);
  }
}
