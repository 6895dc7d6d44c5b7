package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.SessionEvent;
import java.util.Map;
import java.util.Set;

/**
 * The phase of an open turn. It follows from the turn's events, so neither events nor snapshots
 * store it. A turn can end in any phase, because its run can abandon it.
 */
sealed interface TurnPhase {

  /** The phases that may follow each phase. A session journals no other transition. */
  Map<Class<? extends TurnPhase>, Set<Class<? extends TurnPhase>>> TRANSITIONS =
      Map.of(
          Queued.class, Set.of(Asking.class, Released.class, Undelivered.class),
          Released.class, Set.of(Asking.class, Undelivered.class),
          Asking.class, Set.of(Acting.class),
          Acting.class,
              Set.of(
                  Asking.class, Waiting.class, SetAside.class, Concluding.class, Undelivered.class),
          Waiting.class, Set.of(Acting.class, SetAside.class),
          SetAside.class, Set.of(Resuming.class),
          Resuming.class, Set.of(Asking.class, SetAside.class, Concluding.class),
          Concluding.class, Set.of(Undelivered.class),
          Undelivered.class, Set.of(Released.class));

  /** The message is in the mailbox, and the model has not been asked. */
  record Queued() implements TurnPhase {}

  /** An operator has let the message go on, although it was undelivered or its mailbox paused. */
  record Released() implements TurnPhase {}

  /** The model call with this number is in flight. */
  record Asking(int call) implements TurnPhase {}

  /** The model has answered, and its tool calls are being made. */
  record Acting() implements TurnPhase {}

  /** Every call that could run is held. */
  record Waiting() implements TurnPhase {}

  /** The turn waits, another has overtaken it, and the history has its work so far. */
  record SetAside() implements TurnPhase {}

  /** The turn was set aside and no longer waits. It goes on when no other turn is working. */
  record Resuming() implements TurnPhase {}

  /** The reply is ready, and is being written to a conversation or to memory. */
  record Concluding(JsonNode result) implements TurnPhase {}

  /** A one-way message has failed, and stays in the mailbox for an operator. */
  record Undelivered(String why) implements TurnPhase {}

  static TurnPhase of(AgentExchange turn) {
    SessionEvent last = turn.lastStep().orElse(null);
    if (last instanceof SessionEvent.Undelivered it) {
      return new Undelivered(it.why());
    }
    if (last instanceof SessionEvent.Concluded it) {
      return new Concluding(it.result());
    }
    int replies = 0;
    for (SessionEvent step : turn.steps()) {
      replies += step instanceof SessionEvent.ModelReplied ? 1 : 0;
    }
    if (turn.asked() > replies) {
      return new Asking(turn.asked());
    }
    if (last instanceof SessionEvent.Steered) {
      return new Released();
    }
    if (turn.asked() == 0) {
      return new Queued();
    }
    TurnWaits waits = turn.waits();
    boolean isHeld =
        !waits.open().isEmpty()
            && turn.readyCalls().stream().noneMatch(it -> waits.of(it).isEmpty());
    if (turn.setAsideAt() == turn.asked()) {
      return isHeld ? new SetAside() : new Resuming();
    }
    return isHeld ? new Waiting() : new Acting();
  }

  /** Returns whether the agent is working on the message, or waits in the middle of that work. */
  default boolean isStarted() {
    return switch (this) {
      case Queued _, Released _, Undelivered _ -> false;
      case Asking _, Acting _, Waiting _, SetAside _, Resuming _, Concluding _ -> true;
    };
  }

  /** Throws unless the table allows the transition. */
  default void requireTransitionTo(TurnPhase next) {
    if (next.getClass() != getClass()
        && !TRANSITIONS.getOrDefault(getClass(), Set.of()).contains(next.getClass())) {
      throw new IllegalStateException(
          "A turn cannot go from the phase %s to %s."
              .formatted(getClass().getSimpleName(), next.getClass().getSimpleName()));
    }
  }
}
