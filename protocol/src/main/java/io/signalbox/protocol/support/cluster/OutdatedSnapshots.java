package io.signalbox.protocol.support.cluster;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/** The entities whose next recovery on this node must ignore their snapshot. Thread-safe. */
public final class OutdatedSnapshots implements Extension {
  private static final ExtensionId<OutdatedSnapshots> ID = _ -> new OutdatedSnapshots();

  private final Set<String> persistenceIds = ConcurrentHashMap.newKeySet();

  private OutdatedSnapshots() {}

  public static OutdatedSnapshots of(ActorSystem system) {
    return ID.get(system);
  }

  void add(String persistenceId) {
    persistenceIds.add(persistenceId);
  }

  /** Returns whether the entity's snapshot is to be ignored this time. */
  public boolean take(String persistenceId) {
    return persistenceIds.remove(persistenceId);
  }
}
