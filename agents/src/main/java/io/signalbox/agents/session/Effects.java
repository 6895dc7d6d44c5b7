package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionFact;
import java.util.List;
import java.util.stream.Stream;

/** Derives the effects of session events, and the effects that must be repeated after a restart. */
final class Effects {
  private Effects() {}

  static List<SessionEffect> of(SessionState after, List<SessionFact> facts) {
    Stream<SessionEffect> told = facts.stream().flatMap(fact -> told(after, fact));
    boolean asks = facts.stream().anyMatch(SessionFact.ModelAsked.class::isInstance);
    boolean wants =
        facts.stream()
            .anyMatch(
                it ->
                    it instanceof SessionFact.ModelReplied || it instanceof SessionFact.Concluded);
    boolean settles = facts.stream().anyMatch(SessionFact.ToolSettled.class::isInstance);
    return Stream.concat(
            told,
            inFlight(after).stream()
                .filter(
                    it ->
                        asks
                            || wants
                            || (settles
                                && it instanceof SessionEffect.RequestTool next
                                && Exchange.sends(next.call()))))
        .toList();
  }

  private static Stream<SessionEffect> told(SessionState after, SessionFact fact) {
    return switch (fact) {
      case SessionFact.Replied replied ->
          after
              .answered(replied.key())
              .map(it -> new SessionEffect.Answer(it.run(), it.key(), it.attempt(), it.outcome()))
              .<SessionEffect>map(answer -> answer)
              .stream();
      case SessionFact.Abandoned abandoned -> Stream.of(new SessionEffect.GiveUp(abandoned.key()));
      case SessionFact.MessageReceived _,
          SessionFact.ModelAsked _,
          SessionFact.ModelReplied _,
          SessionFact.ToolSettled _,
          SessionFact.Concluded _,
          SessionFact.Undelivered _,
          SessionFact.Steered _,
          SessionFact.Continued _,
          SessionFact.SessionErased _ ->
          Stream.empty();
    };
  }

  /** Returns the model call or tool calls for which the session is waiting. */
  static List<SessionEffect> inFlight(SessionState state) {
    return state.active().stream().flatMap(Effects::inFlight).toList();
  }

  private static Stream<SessionEffect> inFlight(Exchange exchange) {
    if (exchange.at(SessionFact.Concluded.class).isPresent()) {
      return Stream.of(new SessionEffect.Keep(exchange.key()));
    }
    return exchange.awaitsModel()
        ? Stream.of(new SessionEffect.AskModel(exchange.key(), exchange.asked()))
        : exchange.due().stream()
            .map(
                call ->
                    new SessionEffect.RequestTool(exchange.received().run(), exchange.key(), call));
  }
}
