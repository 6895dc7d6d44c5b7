package io.signalbox.boot.database;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Holds the highest sequence numbers of recovering entities between the snapshot lookup, which
 * finds them, and the journal query that follows. An entity writes nothing until that query is
 * answered, so the value stays correct. Each recovery looks it up again.
 */
final class Heads implements Extension {
  private static final ExtensionId<Heads> ID =
      new ExtensionId<>() {
        @Override
        public Heads createExtension(ExtendedActorSystem system) {
          return new Heads();
        }
      };

  /** Beyond this number of concurrent recoveries, entities query the database twice. */
  private static final int MOST = 10_000;

  private final ConcurrentHashMap<String, Long> found = new ConcurrentHashMap<>();

  private Heads() {}

  static Heads of(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  void found(String persistenceId, long highest) {
    if (found.size() >= MOST) {
      found.clear();
    }
    found.put(persistenceId, highest);
  }

  Optional<Long> take(String persistenceId) {
    return Optional.ofNullable(found.remove(persistenceId));
  }
}
