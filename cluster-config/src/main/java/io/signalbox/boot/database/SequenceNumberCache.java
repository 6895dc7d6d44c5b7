package io.signalbox.boot.database;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Holds the highest sequence numbers of recovering entities between the snapshot lookup, which
 * finds them, and the journal query that follows. An entity writes nothing until that query is
 * answered, so the value stays correct. Each recovery looks it up again.
 */
final class SequenceNumberCache implements Extension {
  private static final ExtensionId<SequenceNumberCache> ID = _ -> new SequenceNumberCache();

  /** Beyond this number of concurrent recoveries, entities query the database twice. */
  private static final int MAX_ENTRIES = 10_000;

  private final ConcurrentHashMap<String, Long> highestById = new ConcurrentHashMap<>();

  private SequenceNumberCache() {}

  static SequenceNumberCache of(org.apache.pekko.actor.ActorSystem system) {
    return ID.get(system);
  }

  void put(String persistenceId, long highest) {
    if (highestById.size() >= MAX_ENTRIES) {
      highestById.clear();
    }
    highestById.put(persistenceId, highest);
  }

  Optional<Long> take(String persistenceId) {
    return Optional.ofNullable(highestById.remove(persistenceId));
  }
}
