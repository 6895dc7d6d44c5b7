package io.signalbox.extension;

import com.typesafe.config.Config;
import io.signalbox.agents.AgentsSettings;
import io.signalbox.runtime.storage.Database;
import org.apache.pekko.actor.typed.ActorSystem;

/** The node on which an extension runs. Its database is already migrated. */
public record ExtensionContext(ActorSystem<?> system, Database database, AgentsSettings agents) {
  /** Returns all settings of the node. */
  public Config config() {
    return system.settings().config();
  }
}
