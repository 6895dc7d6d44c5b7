package io.signalbox.protocol.agent;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The owners of the sessions that are in this node's memory, which spare a message the search in
 * the journal. A session lists itself once its owner is stored, and removes itself before it is
 * erased or stops. Thread-safe, and never blocks.
 */
public final class ResidentSessionOwners implements Extension {
  private static final ExtensionId<ResidentSessionOwners> ID =
      new ExtensionId<>() {
        @Override
        public ResidentSessionOwners createExtension(ActorSystem<?> system) {
          return new ResidentSessionOwners();
        }
      };

  private final Map<SessionId, Owner> owners = new ConcurrentHashMap<>();

  public static ResidentSessionOwners of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public Optional<Owner> find(SessionId session) {
    return Optional.ofNullable(owners.get(session));
  }

  /** Lists the session with this owner, or removes it if there is none. */
  public void update(SessionId session, Optional<Owner> owner) {
    owners.compute(session, (_, _) -> owner.orElse(null));
  }
}
