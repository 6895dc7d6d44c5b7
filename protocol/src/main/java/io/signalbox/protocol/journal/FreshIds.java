package io.signalbox.protocol.journal;

import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tracks entity ids that this node has just generated. Such entities have no stored data, so they
 * can start without querying the database. This holds only under the same shard actor that ran here
 * before the id was published. Any other shard, and the entity with it, may have been on another
 * node in the meantime.
 */
public final class FreshIds implements Extension {
  private static final ExtensionId<FreshIds> ID =
      new ExtensionId<>() {
        @Override
        public FreshIds createExtension(ExtendedActorSystem system) {
          return new FreshIds();
        }
      };

  /**
   * Beyond this number of ids the table is cleared, and the entities query the database as usual.
   */
  private static final int MOST = 10_000;

  private final ConcurrentHashMap<String, ActorRef<?>> made = new ConcurrentHashMap<>();

  private FreshIds() {}

  public static FreshIds of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records a newly generated id and the actor of its shard. */
  public void add(String persistenceId, ActorRef<?> shard) {
    if (made.size() >= MOST) {
      made.clear();
    }
    made.put(persistenceId, shard);
  }

  /** Records the shard actor under which the entity starts. Call this before {@link #take}. */
  public void wakes(String persistenceId, ActorRef<?> shard) {
    made.computeIfPresent(persistenceId, (_, expected) -> expected.equals(shard) ? shard : null);
  }

  /**
   * Returns whether the entity is certain to have no stored data. It returns true at most once per
   * id.
   */
  public boolean take(String persistenceId) {
    return made.remove(persistenceId) != null;
  }
}
