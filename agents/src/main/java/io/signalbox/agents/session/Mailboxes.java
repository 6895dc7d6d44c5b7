package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.SessionFact;
import java.time.Instant;
import java.util.Optional;

/** What an operator sees of a session's open messages, and may do with them. Pure. */
final class Mailboxes {
  /** Characters of all messages together: the answer travels between nodes. */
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
          new Refusal.Conflict("the session was erased").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (act.act() == Mailbox.Act.PAUSE || act.act() == Mailbox.Act.RESUME) {
      return Optional.empty();
    }
    Optional<Exchange> meant = state.open(act.key());
    return meant.isEmpty()
        ? Optional.of(new Refusal.NotFound("no such message is in the mailbox"))
        : meant
            .filter(Exchange::working)
            .map(
                _ ->
                    new Refusal.Conflict("the agent is at work on this message")
                        .withCode(ErrorCode.SESSION_BUSY));
  }

  static SessionLoop.Decision steer(SessionState state, SessionFact.Steered act, Instant at) {
    return act.act() == Mailbox.Act.DROP
        ? SessionLoop.goOn(
            state,
            at,
            act,
            new SessionFact.Replied(
                act.key(), Steps.failed("runtime", 409, act.by() + " has dropped the message")))
        : SessionLoop.goOn(state, at, act);
  }

  /** Why it cannot go on from that session now, if so. */
  static Optional<Refusal> objection(SessionState state, SessionId from) {
    return (from.equals(state.id())
            ? SessionLoop.objection(state)
            : Optional.of("there is a session of this name already")
                .filter(_ -> !state.digest().isEmpty()))
        .map(Refusal.Conflict::new);
  }
}
