package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a chat remembers of one action that was made on its behalf. The model is shown the notes of
 * the actions that its history lacks: those of other agents that gave no reply, and those of turns
 * that an edit has dropped. All methods are pure.
 *
 * @param id the {@link SessionWait#subject subject} of the call
 * @param turn the key of the chat's message
 * @param text the line for the model; empty if the action had no effect or is old
 * @param own whether the session's own agent made the call
 */
record ActionNote(String id, String turn, Stage stage, String text, boolean own, boolean shown) {

  /** It exceeds the number of actions that one load returns, so none is journalled again. */
  static final int MAX_NOTES = 256;

  static final int MAX_SHOWN = 20;

  private static final int MAX_TEXTS = 50;
  private static final int MAX_VALUE_LENGTH = 400;

  /** How much is known of an action. */
  enum Stage {
    WAITING,
    SENT,
    SETTLED;

    static Stage of(Outcome outcome) {
      return outcome instanceof Outcome.Unknown ? SENT : SETTLED;
    }
  }

  /** Returns the notes as prompt text, which is empty if none is shown. */
  static String describe(List<ActionNote> notes) {
    List<ActionNote> shown = notes.stream().filter(it -> it.shown && !it.text.isEmpty()).toList();
    return shown.isEmpty()
        ? ""
        : shown.stream()
            .skip(Math.max(0, shown.size() - MAX_SHOWN))
            .map(ActionNote::text)
            .collect(
                Collectors.joining(
                    "\n",
                    "The newest calls for this chat that its messages may not show. None was undone, and a repeated call takes effect again:\n",
                    ""));
  }

  /**
   * Brings the notes up to date after an event. A chat has none until it delegates, is edited or
   * misses an outcome.
   */
  static SessionState update(SessionState before, SessionState state, SessionEvent event) {
    boolean begins =
        event instanceof SessionEvent.MessageReceived it
            ? !it.replacedTurns().isEmpty()
            : event instanceof SessionEvent.ModelReplied
                && state
                    .open(event.key())
                    .filter(it -> it.isDirect() && it.hasDelegated())
                    .isPresent();
    Optional<ActionNote> changed = after(state, event);
    if (!begins && changed.isEmpty() && state.history().actions().isEmpty()) {
      return state;
    }
    List<ActionNote> notes = new ArrayList<>(state.history().notes());
    if (changed.isPresent()) {
      notes.removeIf(it -> it.id.equals(changed.get().id));
      notes.add(changed.get());
    }
    List<ActionNote> kept = new ArrayList<>();
    for (int i = Math.max(0, notes.size() - MAX_NOTES); i < notes.size(); i++) {
      ActionNote it = notes.get(i);
      String text = i < notes.size() - MAX_TEXTS ? "" : it.text;
      kept.add(
          new ActionNote(it.id, it.turn, it.stage, text, it.own, it.isShown(before, state, event)));
    }
    boolean isSensitive =
        event instanceof SessionEvent.WaitSettled it
            && it.action().filter(SessionEvent.ActionCall::sensitive).isPresent();
    return state.withEarlier(state.history().withActions(kept, isSensitive));
  }

  /**
   * Returns the restored notes, and one without text for each action whose outcome a reader must
   * still load. A failed turn needs none, because its failure makes readers load its actions.
   */
  static List<ActionNote> afterRewind(SessionState state, List<ActionNote> restored) {
    Stream<ActionNote> unsettled =
        state.history().notes().stream()
            .filter(it -> it.stage == Stage.SENT && !state.hasFailed(it.turn))
            .map(it -> new ActionNote(it.id, it.turn, it.stage, "", it.own, false));
    return Stream.concat(restored.stream(), unsettled).distinct().toList();
  }

  /** Returns the note that the event adds or changes. */
  private static Optional<ActionNote> after(SessionState state, SessionEvent event) {
    return switch (event) {
      case SessionEvent.WaitStarted(SessionWait held, long _) -> ofWait(state, held);
      case SessionEvent.WaitEnded ended ->
          find(state, SessionWait.subjectOf(ended.waitId()))
              .filter(it -> it.stage == Stage.WAITING)
              .map(it -> new ActionNote(it.id, it.turn, it.stage, "", it.own, it.shown));
      case SessionEvent.WaitSettled settled -> settled.action().map(it -> of(state, settled, it));
      default -> Optional.empty(); // Other events change at most whether a note is shown.
    };
  }

  private static Optional<ActionNote> ofWait(SessionState state, SessionWait held) {
    return state
        .open(held.key())
        .filter(it -> !held.sent() && it.isDirect() && it.delegates(held.callId()))
        .flatMap(_ -> held.arguments())
        .map(it -> held.tool() + " " + excerpt(it))
        .map(call -> call + ": It still waits, with the waitId " + held.waitId() + ".")
        .map(it -> new ActionNote(held.subject(), held.key(), Stage.WAITING, it, false, false));
  }

  private static ActionNote of(
      SessionState state, SessionEvent.WaitSettled event, SessionEvent.ActionCall call) {
    String result =
        event.outcome() instanceof Outcome.Succeeded ok
            ? "It succeeded: " + excerpt(ok.result())
            : SessionText.describe(event.outcome());
    return new ActionNote(
        event.waitId(),
        event.key(),
        Stage.of(event.outcome()),
        event.outcome() instanceof Outcome.Failed
            ? ""
            : "%s %s: %s"
                .formatted(call.tool(), excerpt(call.edited().orElse(call.arguments())), result),
        call.own(),
        find(state, event.waitId()).filter(ActionNote::shown).isPresent()
            || (!call.own() && state.hasFailed(event.key())));
  }

  static Optional<ActionNote> find(SessionState state, String id) {
    return state.history().notes().stream().filter(it -> it.id.equals(id)).findFirst();
  }

  private boolean isShown(SessionState before, SessionState state, SessionEvent event) {
    if (event instanceof SessionEvent.MessageReceived it && it.replaces(turn)) {
      return true;
    }
    if (before.open(turn).isEmpty()) {
      return shown;
    }
    AgentExchange it = state.open(turn).or(() -> before.open(turn)).orElseThrow();
    boolean isSetAside = it.setAsideAt() > 0 && state.open(turn).isPresent();
    return it.isReplaced()
        || (!own && (state.hasFailed(turn) || it.hasFailedDelegation() || isSetAside));
  }

  private static String excerpt(JsonNode value) {
    return SessionText.truncate(RecordedCall.excerpt(value, MAX_VALUE_LENGTH), MAX_VALUE_LENGTH);
  }
}
