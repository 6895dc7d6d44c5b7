package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the effects of session events, and the effects that must be repeated after a restart. */
final class SessionEffectPlanner {
  static List<SessionEffect> of(SessionState state, List<SessionEvent> events) {
    List<SessionEffect> effects = new ArrayList<>();
    List<AgentExchange> turns = state.inProgress().toList();
    for (SessionEvent event : events) {
      if (event instanceof SessionEvent.Replied) {
        state
            .answered(event.key())
            .map(it -> new SessionEffect.SendReply(it.run(), it.key(), it.attempt(), it.outcome()))
            .ifPresent(effects::add);
      } else if (event instanceof SessionEvent.Abandoned) {
        effects.add(new SessionEffect.CancelModelCall(event.key()));
      }
    }
    turns.forEach(it -> startedBy(events, state, it).forEach(effects::add));
    turns.forEach(it -> stops(state, it).forEach(effects::add));
    return effects;
  }

  private static Stream<SessionEffect> startedBy(
      List<SessionEvent> events, SessionState state, AgentExchange turn) {
    List<SessionEvent> own = events.stream().filter(it -> it.key().equals(turn.key())).toList();
    boolean isNewStep =
        own.stream()
            .anyMatch(
                it ->
                    it instanceof SessionEvent.ModelAsked
                        || it instanceof SessionEvent.ModelReplied
                        || it instanceof SessionEvent.Concluded);
    boolean toolSettled = own.stream().anyMatch(SessionEvent.ToolSettled.class::isInstance);
    return work(state, turn)
        .filter(
            it ->
                isNewStep
                    || MemoryRecall.isPending(turn)
                    || (toolSettled
                        && it instanceof SessionEffect.RequestTool next
                        && AgentExchange.sendsMessage(next.call())));
  }

  /** Returns everything for which the session is waiting. */
  static List<SessionEffect> inFlight(SessionState state) {
    return state
        .inProgress()
        .flatMap(it -> Stream.concat(work(state, it), stops(state, it)))
        .toList();
  }

  private static Stream<SessionEffect> work(SessionState state, AgentExchange turn) {
    return switch (turn.phase()) {
      case TurnPhase.Queued _, TurnPhase.Released _ ->
          MemoryRecall.isPending(turn)
              ? Stream.of(
                  new SessionEffect.RequestTool(
                      turn.received().run(), turn.key(), MemoryRecall.call(turn.received())))
              : Stream.empty();
      case TurnPhase.Asking(int call) ->
          new TurnScheduler(state).interruptedBy(turn).isPresent()
              ? Stream.empty()
              : Stream.of(new SessionEffect.CallModel(turn.key(), call));
      case TurnPhase.Acting _, TurnPhase.Waiting _, TurnPhase.SetAside _, TurnPhase.Resuming _ ->
          requests(state, turn);
      case TurnPhase.Concluding _ -> Stream.of(new SessionEffect.StoreReply(turn.key()));
      case TurnPhase.Undelivered _ -> Stream.empty();
    };
  }

  private static Stream<SessionEffect> requests(SessionState state, AgentExchange turn) {
    var received = turn.received();
    return turn.readyCalls().stream()
        .flatMap(
            call ->
                WaitWithdrawals.isCall(turn, call)
                    ? new WaitWithdrawals(state)
                            .request(WaitWithdrawals.waitId(call), "agent:" + state.id().agent())
                            .stream()
                    : Stream.of(new SessionEffect.RequestTool(received.run(), turn.key(), call)));
  }

  /** An interrupted turn stops its model and withdraws its waiting calls. Other calls finish. */
  private static Stream<SessionEffect> stops(SessionState state, AgentExchange turn) {
    Optional<String> by = new TurnScheduler(state).interruptedBy(turn);
    if (by.isEmpty()) {
      return Stream.empty();
    }
    if (turn.phase() instanceof TurnPhase.Asking(int call)) {
      return Stream.of(new SessionEffect.StopModelCall(turn.key(), call));
    }
    // Queued writes go first, because the withdrawal of a write gives the next one its turn.
    return Stream.concat(
        Stream.of(new SessionEffect.Withdraw(turn.received().run(), turn.key(), by.get()))
            .filter(_ -> turn.pendingWrites().size() > 1),
        turn.waits().open().reversed().stream()
            .sorted(Comparator.comparing(it -> it.kind() != SessionWait.Kind.OTHER))
            .flatMap(it -> new WaitWithdrawals(state).request(it.waitId(), by.get()).stream()));
  }
}
