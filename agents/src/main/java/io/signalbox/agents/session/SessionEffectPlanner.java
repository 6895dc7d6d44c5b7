package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionEvent;
import java.util.List;
import java.util.stream.Stream;

/** Derives the effects of session events, and the effects that must be repeated after a restart. */
final class SessionEffectPlanner {
  private SessionEffectPlanner() {}

  static List<SessionEffect> of(SessionState state, List<SessionEvent> events) {
    Stream<SessionEffect> immediate =
        events.stream().flatMap(event -> immediateEffects(state, event));
    boolean modelRequested = events.stream().anyMatch(SessionEvent.ModelAsked.class::isInstance);
    boolean modelReplied =
        events.stream()
            .anyMatch(
                it ->
                    it instanceof SessionEvent.ModelReplied
                        || it instanceof SessionEvent.Concluded);
    boolean toolSettled = events.stream().anyMatch(SessionEvent.ToolSettled.class::isInstance);
    return Stream.concat(
            immediate,
            inFlight(state).stream()
                .filter(
                    it ->
                        modelRequested
                            || modelReplied
                            || state.active().filter(MemoryRecall::isPending).isPresent()
                            || (toolSettled
                                && it instanceof SessionEffect.RequestTool next
                                && AgentExchange.sendsMessage(next.call()))))
        .toList();
  }

  private static Stream<SessionEffect> immediateEffects(SessionState state, SessionEvent event) {
    return switch (event) {
      case SessionEvent.Replied replied ->
          state
              .answered(replied.key())
              .map(
                  it -> new SessionEffect.SendReply(it.run(), it.key(), it.attempt(), it.outcome()))
              .<SessionEffect>map(answer -> answer)
              .stream();
      case SessionEvent.Abandoned abandoned ->
          Stream.of(new SessionEffect.CancelModelCall(abandoned.key()));
      case SessionEvent.MessageReceived _,
          SessionEvent.ModelAsked _,
          SessionEvent.ModelReplied _,
          SessionEvent.ToolSettled _,
          SessionEvent.Concluded _,
          SessionEvent.Undelivered _,
          SessionEvent.WaitStarted _,
          SessionEvent.WaitEnded _,
          SessionEvent.Interrupted _,
          SessionEvent.Steered _,
          SessionEvent.Continued _,
          SessionEvent.SessionErased _ ->
          Stream.empty();
    };
  }

  /** Returns the model call or tool calls for which the session is waiting. */
  static List<SessionEffect> inFlight(SessionState state) {
    return state.active().stream().flatMap(SessionEffectPlanner::inFlight).toList();
  }

  private static Stream<SessionEffect> inFlight(AgentExchange exchange) {
    if (exchange.lastStep(SessionEvent.Concluded.class).isPresent()) {
      return Stream.of(new SessionEffect.StoreReply(exchange.key()));
    }
    if (MemoryRecall.isPending(exchange)) {
      var received = exchange.received();
      return Stream.of(
          new SessionEffect.RequestTool(
              received.run(), exchange.key(), MemoryRecall.call(received)));
    }
    return exchange.awaitsModel()
        ? Stream.of(new SessionEffect.CallModel(exchange.key(), exchange.asked()))
        : exchange.readyCalls().stream()
            .map(
                call ->
                    new SessionEffect.RequestTool(exchange.received().run(), exchange.key(), call));
  }
}
