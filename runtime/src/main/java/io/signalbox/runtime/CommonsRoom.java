package io.signalbox.runtime;

import io.signalbox.protocol.Role;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.memory.Meaning;
import io.signalbox.runtime.conversation.ConversationDesk;
import io.signalbox.runtime.conversation.ConversationEntity;
import io.signalbox.runtime.knowledge.Librarian;
import io.signalbox.runtime.knowledge.Libraries;
import io.signalbox.runtime.memory.MemorySettings;
import io.signalbox.runtime.memory.MemoryStore;
import io.signalbox.runtime.notify.PushTable;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.SessionRows;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Starts the services that agents and people share: conversations, memory and knowledge. They need
 * only the database, so they start before the agents module.
 */
public final class CommonsRoom {
  private static final Duration EVERY = Duration.ofSeconds(2);

  private CommonsRoom() {}

  /**
   * Starts the services. The {@code fetcher} downloads a document, and the {@code pusher} sends a
   * task status notification.
   */
  public static Commons start(
      ActorSystem<?> system,
      Database database,
      MemorySettings settings,
      Meaning meaning,
      Function<URI, byte[]> fetcher,
      BiPredicate<Pushes.Push, String> pusher) {
    ContentKeys keys = ContentKeys.of(system.classicSystem());
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(
        Entity.of(ConversationEntity.KEY, it -> ConversationEntity.create(it.getEntityId()))
            .withRole(Role.RUNTIME.text()));
    MemoryStore memories = new MemoryStore(database, keys, meaning, settings);
    Libraries libraries = new Libraries(database, memories, settings);
    PushTable pushes = new PushTable(database, pusher);
    repeat(system, "memories", memories::tidy);
    if (Cluster.get(system).selfMember().hasRole(Role.RUNTIME.text())) {
      repeat(system, "pushes", pushes::look);
      repeat(system, "knowledge", new Librarian(database, libraries, fetcher)::look);
    }
    return new Commons(
        new ConversationDesk(sharding, database, keys),
        new SessionRows(database, keys),
        memories,
        libraries,
        pushes);
  }

  private static void repeat(ActorSystem<?> system, String what, Runnable work) {
    AtomicBoolean busy = new AtomicBoolean();
    system
        .scheduler()
        .scheduleWithFixedDelay(
            EVERY,
            EVERY,
            () -> {
              if (busy.compareAndSet(false, true)) {
                Thread.startVirtualThread(
                    () -> {
                      try {
                        work.run();
                      } catch (RuntimeException e) {
                        system
                            .log()
                            .warn(
                                "Maintenance of {} failed and will be retried: {}",
                                what,
                                e.toString());
                      } finally {
                        busy.set(false);
                      }
                    });
              }
            },
            system.executionContext());
  }
}
