package io.signalbox.protocol.agent;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import java.util.List;
import java.util.Optional;

/**
 * Derives the owner of a session, which is the sender of its first message or the one who forked
 * it.
 */
public final class SessionOwners {

  /**
   * Begins the actor of a history that a run has copied. The run's message then names the owner.
   */
  public static final String RUN_PREFIX = "run:";

  /** The rule with which a session refuses a name that means another session for the sender. */
  public static final String TAKEN_NAME_RULE = "session-owner";

  private SessionOwners() {}

  /** Returns the owner that the event gives to a session that has none yet. */
  public static Optional<Owner> of(SessionId session, SessionEvent event) {
    if (event instanceof SessionEvent.MessageReceived message) {
      return Optional.of(message.origin().map(MessageOrigin::owner).orElse(Owner.ADMINISTRATORS));
    }
    return event instanceof SessionEvent.Continued fork && !fork.by().startsWith(RUN_PREFIX)
        ? Optional.of(OwnedNames.parseKey(OwnedNames.findKey(session.session()).orElse(fork.by())))
        : Optional.empty();
  }

  /** Returns whether a caller has chosen the session in a request, and no workflow has. */
  public static boolean isDirect(List<String> namespaces) {
    return namespaces.stream().allMatch(MessageOrigin.SYSTEM_NAMESPACE::equals);
  }

  /** Returns whether the name is one that a run gives to the sessions that only it uses. */
  public static boolean isNamedAfter(RunId run, String name) {
    return name.startsWith(run.id()) && name.substring(run.id().length()).matches("(-\\d+)?");
  }
}
