package io.signalbox.protocol.support.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;

/**
 * An entity that is started for most requests. Pekko would merge the node's whole configuration
 * several times for each start, in order to find the journal.
 */
public abstract class JournalledEntity<C, E, S>
    extends EventSourcedBehaviorWithEnforcedReplies<C, E, S> {
  private final Config config;

  protected JournalledEntity(ActorSystem<?> system, String id, BackoffSupervisorStrategy restart) {
    super(PersistenceId.ofUniqueId(id), restart);
    // After a fallback that is not an object, a configuration ignores all further ones.
    config = system.settings().config().withFallback(ConfigValueFactory.fromAnyRef(true));
  }

  @Override
  public final Optional<Config> journalPluginConfig() {
    return Optional.of(config);
  }

  @Override
  public final Optional<Config> snapshotPluginConfig() {
    return Optional.of(config);
  }
}
