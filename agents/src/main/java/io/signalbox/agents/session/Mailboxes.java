package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.SessionFact;
import java.time.Instant;
import java.util.Optional;

/**
 * Lists a session's open messages for an operator and applies the operator's actions. This class is
 * pure.
 */
final class Mailboxes {
  /** The limit for all messages together, because the reply is sent between nodes. */
  private static final int SHOWN = 50_000;

  private static final int LISTED = 101;

  private Mailboxes() {}

  static Mailbox of(SessionState state) {
    return new Mailbox(
        state.paused(),
        state.open().stream()
            .limit(LISTED)
            .map(it -> letter(it, SHOWN / Math.min(LISTED, state.open().size())))
            .toList());
  }

  private static Mailbox.Letter letter(Exchange it, int longest) {
    var received = it.received();
    return new Mailbox.Letter(
        it.key(),
        received.run().id(),
        it.brief().hop().map(Brief.Hop::kind).orElse("message"),
        it.sender(),
        it.undelivered() ? "undelivered" : it.working() ? "working" : "waiting",
        Words.cut(received.message(), longest),
        received.claimed().isPresent() || received.message().length() > longest,
        it.at(SessionFact.Undelivered.class).map(fact -> Words.cut(fact.why(), 300)));
  }

  static Optional<Refusal> objection(SessionState state, SessionFact.Steered act) {
    if (state.erased()) {
      return Optional.of(
          new Refusal.Conflict("The session was erased.").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (act.act() == Mailbox.Act.PAUSE || act.act() == Mailbox.Act.RESUME) {
      return Optional.empty();
    }
    Optional<Exchange> meant = state.open(act.key());
    return meant.isEmpty()
        ? Optional.of(new Refusal.NotFound("No such message is in the mailbox."))
        : meant
            .filter(Exchange::working)
            .map(
                _ ->
                    new Refusal.Conflict("The agent is already processing this message.")
                        .withCode(ErrorCode.SESSION_BUSY));
  }

  static SessionLoop.Decision steer(SessionState state, SessionFact.Steered act, Instant at) {
    return act.act() == Mailbox.Act.DROP
        ? SessionLoop.goOn(
            state,
            at,
            act,
            new SessionFact.Replied(
                act.key(), Steps.failed("runtime", 409, act.by() + " has dropped the message.")))
        : SessionLoop.goOn(state, at, act);
  }

  /**
   * Returns the reason why this session cannot continue from the given one now, if there is one.
   */
  static Optional<Refusal> objection(SessionState state, SessionId from) {
    return (from.equals(state.id())
            ? SessionLoop.objection(state)
            : Optional.of("A session with this name already exists.")
                .filter(_ -> !state.digest().isEmpty()))
        .map(Refusal.Conflict::new);
  }
}
