package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the one turn of a session that may use the model. Turns keep their order, except that a
 * direct caller's message starts while all earlier turns only wait. This class is pure.
 */
record TurnScheduler(SessionState state) {
  /** Further messages queue until one of the waiting turns has ended. */
  static final int MAX_WAITING_TURNS = 8;

  /** The turn that asked the model last goes on first, so no model call is ever overtaken. */
  Optional<AgentExchange> active() {
    List<AgentExchange> started = state.started();
    if (started.isEmpty()) {
      return state.open().stream()
          .filter(it -> it.phase() instanceof TurnPhase.Released)
          .findFirst()
          .or(() -> startable().findFirst());
    }
    for (AgentExchange turn : started.reversed()) {
      TurnPhase phase = turn.phase();
      if (!(phase instanceof TurnPhase.Waiting || phase instanceof TurnPhase.SetAside)) {
        return Optional.of(turn);
      }
    }
    return startable().findFirst().filter(it -> mayOvertake(it, started));
  }

  /**
   * Returns the messages that may be started. None overtakes an undelivered message from the same
   * sender.
   */
  private Stream<AgentExchange> startable() {
    var undelivered =
        state.open().stream().filter(it -> it.phase() instanceof TurnPhase.Undelivered).toList();
    return state.open().stream()
        .filter(it -> !state.paused() && it.asked() == 0)
        .filter(it -> undelivered.stream().noneMatch(other -> other.sender().equals(it.sender())));
  }

  private boolean mayOvertake(AgentExchange message, List<AgentExchange> waiting) {
    return message.isDirect()
        && waiting.size() < MAX_WAITING_TURNS
        && waiting.stream().allMatch(it -> it.isDirect() && !isBeingWithdrawn(it));
  }

  private boolean isBeingWithdrawn(AgentExchange turn) {
    return interruptedBy(turn).isPresent()
        && !turn.waits().open().stream().allMatch(SessionWait::sent);
  }

  /** Returns the principal that has stopped the turn, or whose newer message interrupts it. */
  Optional<String> interruptedBy(AgentExchange turn) {
    for (SessionEvent step : turn.steps()) {
      if (step instanceof SessionEvent.Interrupted it) {
        return Optional.of(it.by());
      }
    }
    return turn.asked() == 0 || state.open().size() == 1
        ? Optional.empty()
        : startable().filter(TurnScheduler::interrupts).map(AgentExchange::caller).findFirst();
  }

  private static boolean interrupts(AgentExchange message) {
    return SessionStepPlanner.whenBusy(message.received().agent(), message.received().brief())
        .equals("interrupt");
  }

  /** Returns the state in which this turn is the one that asked the model last. */
  SessionState withLatest(String key) {
    if (state.started().size() < 2) {
      return state;
    }
    var others = state.open().stream().filter(it -> !it.key().equals(key));
    return state.withOpen(Stream.concat(others, state.open(key).stream()));
  }

  /** Returns the state in which the history has the work of every turn that was overtaken. */
  SessionState withOvertakenTurnsSetAside() {
    if (state.open().size() < 2) {
      return state;
    }
    List<AgentExchange> candidates =
        state.started().stream().filter(TurnScheduler::mayBeOvertaken).toList();
    SessionState result = state;
    for (AgentExchange turn : candidates) {
      if (active().filter(it -> !it.key().equals(turn.key())).isPresent()) {
        result = setAside(result, turn);
      }
    }
    return result;
  }

  /** In a journal of release 0.5, a question that waits also held back those after it. */
  private static boolean mayBeOvertaken(AgentExchange turn) {
    return turn.phase() instanceof TurnPhase.Waiting
        || (turn.phase() instanceof TurnPhase.Acting && !turn.waits().open().isEmpty());
  }

  private static SessionState setAside(SessionState state, AgentExchange turn) {
    var history = new SessionHistory(state.memory(), state.counting(turn));
    return state
        .withHistory(
            turn.isReplaced()
                ? history
                : history.with(WaitingTurnText.remember(turn), turn.received().agent()))
        .withExchange(turn.key(), it -> it.setAside(state.numberOf(turn)));
  }
}
