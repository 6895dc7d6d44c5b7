package io.signalbox.protocol.support.cluster;

import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tracks entity ids that this node has just generated. Such entities have no stored data, so they
 * can start without querying the database. This holds only under the same shard actor that ran here
 * before the id was published. Any other shard, and the entity with it, may have been on another
 * node in the meantime.
 */
public final class FreshEntityIds implements Extension {
  private static final ExtensionId<FreshEntityIds> ID = _ -> new FreshEntityIds();

  /**
   * Beyond this number of ids the table is cleared, and the entities query the database as usual.
   */
  private static final int MAX_ENTRIES = 10_000;

  private final ConcurrentHashMap<String, ActorRef<?>> shardsById = new ConcurrentHashMap<>();

  private FreshEntityIds() {}

  public static FreshEntityIds of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records a newly generated id and the actor of its shard. */
  public void add(String persistenceId, ActorRef<?> shard) {
    if (shardsById.size() >= MAX_ENTRIES) {
      shardsById.clear();
    }
    shardsById.put(persistenceId, shard);
  }

  /** Records the shard actor under which the entity starts. Call this before {@link #take}. */
  public void recordStart(String persistenceId, ActorRef<?> shard) {
    shardsById.computeIfPresent(
        persistenceId, (_, expected) -> expected.equals(shard) ? shard : null);
  }

  /**
   * Returns whether the entity is certain to have no stored data. It returns true at most once per
   * id.
   */
  public boolean take(String persistenceId) {
    return shardsById.remove(persistenceId) != null;
  }
}
