package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next step of a session's loop of message, model call, tool calls and reply, without
 * performing it. Once an input is recorded, the rest of the turn follows from the state alone.
 */
record SessionLoop(int maxQueue) {
  static final int MOST_CALLS_AT_ONCE = 32;

  /** The events to store and the effects to perform. */
  record Decision(List<SessionFact> facts, List<SessionEffect> effects) {
    static final Decision NOTHING = new Decision(List.of(), List.of());
  }

  Decision converse(SessionState state, SessionCommand.Converse message, Instant at) {
    Optional<SessionState.Answered> known = state.answered(message.key());
    if (known.isPresent()) {
      return say(
          new SessionEffect.Answer(
              message.run(), message.key(), message.attempt(), known.get().outcome()));
    }
    if (state.open(message.key()).isPresent()) {
      return Decision.NOTHING;
    }
    if (state.erased()) {
      String why = "Session " + state.id().session() + " was erased; use another one.";
      Outcome gone =
          new Outcome.Failed("runtime", 409, why, Optional.empty())
              .withCode(ErrorCode.CONTENT_ERASED);
      return say(new SessionEffect.Answer(message.run(), message.key(), message.attempt(), gone));
    }
    if (!state.isOpenTo(message.origin())) {
      String why =
          ("Session %s belongs to %s; use a session with another name."
                  .formatted(
                      state.id().session(),
                      state
                          .home()
                          .map(it -> "the namespace " + it.getFirst())
                          .orElse("another owner")))
              .formatted(
                  state.id().session(),
                  state.home().map(it -> "the namespace " + it.getFirst()).orElse("somebody"));
      Outcome not =
          new Outcome.Failed("authorization", 403, why, Optional.empty())
              .withCode(ErrorCode.NOT_ALLOWED);
      return say(new SessionEffect.Answer(message.run(), message.key(), message.attempt(), not));
    }
    Optional<Brief.Hop> hop = message.brief().flatMap(Brief::hop);
    boolean told = hop.filter(it -> it.kind().equals("tell")).isPresent();
    boolean early =
        hop.flatMap(Brief.Hop::after)
            .filter(it -> state.open(it).isEmpty() && state.answered(it).isEmpty())
            .isPresent();
    if (early || (told && state.open().size() > maxQueue)) {
      return Decision.NOTHING; // The run still has the message and sends it again.
    }
    if (!told
        && state.busy()
        && Steps.whenBusy(message.agent(), message.brief()).equals("reject")) {
      return say(
          new SessionEffect.Answer(
              message.run(),
              message.key(),
              message.attempt(),
              Steps.failed("runtime", 409, "The agent is processing another message.")
                  .withCode(ErrorCode.SESSION_BUSY)));
    }
    if (state.open().size() > maxQueue) {
      Outcome full =
          new Outcome.Failed(
                  "communication",
                  503,
                  maxQueue
                      + " messages already wait in session "
                      + state.id().session()
                      + ". Retry in 5 s.",
                  Optional.of(Duration.ofSeconds(5)))
              .withCode(ErrorCode.SESSION_BUSY);
      return say(new SessionEffect.Answer(message.run(), message.key(), message.attempt(), full));
    }
    return goOn(
        state,
        at,
        new SessionFact.MessageReceived(
            message.key(),
            message.run(),
            message.attempt(),
            message.agent(),
            message.tools(),
            message.message(),
            message.data(),
            message.claimed(),
            message.vouched(),
            message.guards(),
            message.origin(),
            message.brief()));
  }

  Decision modelReplied(SessionState state, SessionCommand.ModelReplied reply, Instant at) {
    boolean awaited =
        state
            .active()
            .filter(exchange -> exchange.key().equals(reply.key()))
            .filter(exchange -> exchange.awaitsModel() && exchange.asked() == reply.call())
            .isPresent();
    if (!awaited) {
      return Decision.NOTHING;
    }
    var replied =
        new SessionFact.ModelReplied(
            reply.key(), reply.call(), ToolCallIds.given(reply.answer(), reply.call()));
    // This is a safe point to interrupt: the answer is recorded, and none of its tool calls has
    // started.
    return replied.answer() instanceof ModelAnswer.ToolCalls
            && new Steps(state, state.active().orElseThrow()).interrupted()
        ? goOn(state, at, replied, new SessionFact.Replied(reply.key(), Steps.INTERRUPTED))
        : goOn(state, at, replied);
  }

  /** Handles recovery. A model call that was in flight is journalled as repeated. */
  static Decision recovered(SessionState state, Instant at) {
    return state
        .active()
        .filter(Exchange::awaitsModel)
        .map(
            it ->
                goOn(
                    state,
                    at,
                    new SessionFact.ModelAsked(it.key(), it.asked(), it.purpose(it.asked()), true)))
        .orElseGet(() -> new Decision(List.of(), Effects.inFlight(state)));
  }

  /** Handles a reply that was stored or that can never be stored. */
  static Decision kept(SessionState state, String key, Outcome outcome, Instant at) {
    return state
        .open(key)
        .filter(it -> it.at(SessionFact.Concluded.class).isPresent())
        .map(
            it ->
                goOn(
                    state,
                    at,
                    outcome instanceof Outcome.Succeeded
                        ? new SessionFact.Replied(key, outcome)
                        : new Steps(state, it).fail(outcome)))
        .orElse(Decision.NOTHING);
  }

  Decision toolSettled(SessionState state, SessionCommand.ToolSettled settled, Instant at) {
    boolean awaited =
        state.active().filter(exchange -> exchange.key().equals(settled.key())).stream()
            .flatMap(exchange -> exchange.pending().stream())
            .anyMatch(call -> call.id().equals(settled.callId()));
    return awaited
        ? goOn(
            state,
            at,
            new SessionFact.ToolSettled(settled.key(), settled.callId(), settled.outcome()))
        : Decision.NOTHING;
  }

  Decision abandon(SessionState state, SessionCommand.Abandon abandon, Instant at) {
    return state.open(abandon.key()).isPresent()
        ? goOn(state, at, new SessionFact.Abandoned(abandon.key()))
        : Decision.NOTHING;
  }

  /** Returns the reason why the session's content cannot be erased now, if there is one. */
  static Optional<String> objection(SessionState state) {
    if (state.digest().isEmpty()) {
      return Optional.of("There is no such session.");
    }
    return state.busy() ? Optional.of("The session is answering a message.") : Optional.empty();
  }

  private static Decision say(SessionEffect effect) {
    return new Decision(List.of(), List.of(effect));
  }

  /** Returns a decision with these events and all events that follow from them. */
  static Decision goOn(SessionState state, Instant at, SessionFact... first) {
    List<SessionFact> facts = new ArrayList<>(List.of(first));
    SessionState now = state;
    for (SessionFact fact : first) {
      now = now.after(fact, at);
    }
    for (Optional<SessionFact> next = Steps.next(now); next.isPresent(); next = Steps.next(now)) {
      facts.add(next.get());
      now = now.after(next.get(), at);
    }
    return new Decision(List.copyOf(facts), Effects.of(now, facts));
  }
}
