package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import java.time.Instant;
import java.util.Optional;

/**
 * Lists a session's open messages for an operator and applies the operator's actions. This class is
 * pure.
 */
final class MailboxOperations {
  /** The limit for all messages together, because the reply is sent between nodes. */
  private static final int MAX_TOTAL_CHARACTERS = 50_000;

  private static final int MAX_LISTED = 101;

  static Mailbox of(SessionState state) {
    int count = Math.min(MAX_LISTED, state.open().size());
    var entries =
        state.open().stream().limit(count).map(it -> toEntry(it, MAX_TOTAL_CHARACTERS / count));
    return new Mailbox(state.paused(), entries.toList());
  }

  private static Mailbox.PendingMessage toEntry(AgentExchange it, int maxLength) {
    var received = it.received();
    Optional<String> failure =
        it.phase() instanceof TurnPhase.Undelivered(String why)
            ? Optional.of(SessionText.truncate(why, 300))
            : Optional.empty();
    String kind = it.messageContext().hop().map(MessageContext.Hop::kind).orElse("message");
    String status =
        failure.isPresent() ? "undelivered" : it.phase().isStarted() ? "working" : "waiting";
    String text = SessionText.truncate(received.message(), maxLength);
    boolean isTruncated = received.claimed().isPresent() || received.message().length() > maxLength;
    return new Mailbox.PendingMessage(
        it.key(), received.run().id(), kind, it.sender(), status, text, isTruncated, failure);
  }

  static Optional<Refusal> findRefusal(SessionState state, SessionEvent.Steered action) {
    if (state.erased()) {
      return Optional.of(
          new Refusal.Conflict("The session was erased.").withCode(ErrorCode.CONTENT_ERASED));
    }
    if (action.act() == Mailbox.Act.PAUSE || action.act() == Mailbox.Act.RESUME) {
      return Optional.empty();
    }
    Optional<String> replay = ReplaySessionGuard.ownerOf(state);
    if (action.act() == Mailbox.Act.EDIT && replay.isPresent()) {
      return Optional.of(new Refusal.Conflict(ReplaySessionGuard.readOnly(replay.get())));
    }
    Optional<AgentExchange> target = state.open(action.key());
    if (target.isEmpty()) {
      return Optional.of(new Refusal.NotFound("No such message is in the mailbox."));
    }
    var busy =
        new Refusal.Conflict("The agent is already processing this message.")
            .withCode(ErrorCode.SESSION_BUSY);
    return target.get().phase().isStarted() ? Optional.of(busy) : Optional.empty();
  }

  static SessionDecider.Decision applyAction(
      SessionState state, SessionEvent.Steered action, Instant at) {
    if (action.act() != Mailbox.Act.DROP) {
      return SessionDecider.advance(state, at, action);
    }
    var dropped =
        SessionStepPlanner.failed("runtime", 409, action.by() + " has dropped the message.");
    return SessionDecider.advance(
        state, at, action, new SessionEvent.Replied(action.key(), dropped));
  }

  /**
   * Returns the reason why this session cannot continue from the given one now, if there is one.
   */
  static Optional<Refusal> findRefusal(SessionState state, SessionId from) {
    return (from.equals(state.id())
            ? SessionDecider.findRefusal(state)
            : Optional.of("A session with this name already exists.")
                .filter(_ -> !state.digest().isEmpty()))
        .map(Refusal.Conflict::new);
  }
}
