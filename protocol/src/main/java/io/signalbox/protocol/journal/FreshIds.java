package io.signalbox.protocol.journal;

import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Entities whose ids were made up on this node a moment ago, so that nothing can be stored of them:
 * they wake up without a question to the database. That holds only below the very shard that lived
 * here before the id was known: any other may have been on another node meanwhile, and the entity
 * with it.
 */
public final class FreshIds implements Extension {
  private static final ExtensionId<FreshIds> ID =
      new ExtensionId<>() {
        @Override
        public FreshIds createExtension(ExtendedActorSystem system) {
          return new FreshIds();
        }
      };

  /** More than this at once ask the database like all others. */
  private static final int MOST = 10_000;

  private final ConcurrentHashMap<String, ActorRef<?>> made = new ConcurrentHashMap<>();

  private FreshIds() {}

  public static FreshIds of(ActorSystem system) {
    return ID.get(system);
  }

  /** This entity's id was made up just now, and this is the actor of its shard. */
  public void add(String persistenceId, ActorRef<?> shard) {
    if (made.size() >= MOST) {
      made.clear();
    }
    made.put(persistenceId, shard);
  }

  /** The entity wakes up below this actor; told before {@link #take} is asked. */
  public void wakes(String persistenceId, ActorRef<?> shard) {
    made.computeIfPresent(persistenceId, (_, expected) -> expected.equals(shard) ? shard : null);
  }

  /** Whether nothing can be stored of it; true once at most. */
  public boolean take(String persistenceId) {
    return made.remove(persistenceId) != null;
  }
}
