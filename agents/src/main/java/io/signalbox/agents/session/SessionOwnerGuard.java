package io.signalbox.agents.session;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionOwners;
import java.util.Optional;

/** Keeps the messages of one owner out of another's session. This class is pure. */
final class SessionOwnerGuard {

  private SessionOwnerGuard() {}

  /**
   * Returns whether the message must be kept from another owner's history. Only a workflow shares a
   * session, by a name without an owner, which it cannot use while teams are separated. The same
   * holds for a session whose journal names no sender.
   */
  static boolean isForeign(SessionState state, RunId run, MessageOrigin origin) {
    Optional<String> key = OwnedNames.findKey(state.id().session());
    if (key.isPresent()) {
      return !key.get().equals(OwnedNames.key(origin.owner()));
    }
    boolean isNamedAfterRun = SessionOwners.isNamedAfter(run, state.id().session());
    return state
        .owner()
        .map(
            it ->
                (isNamedAfterRun
                        || (SessionOwners.isDirect(origin.namespaces())
                            && !it.equals(Owner.ADMINISTRATORS)))
                    && !OwnedNames.isSame(it, origin.owner()))
        .orElseGet(
            () ->
                isNamedAfterRun
                    && !state.answered().isEmpty()
                    && state.answered().stream().noneMatch(it -> it.run().equals(run)));
  }
}
