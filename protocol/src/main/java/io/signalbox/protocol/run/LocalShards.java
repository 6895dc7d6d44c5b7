package io.signalbox.protocol.run;

import io.signalbox.protocol.RunId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;

/**
 * Tracks which run shards are hosted on this node. Runs register their shard when they start. The
 * data lags briefly when shards move, which only costs an extra message to another node.
 * Thread-safe.
 */
public final class LocalShards implements Extension {
  private static final ExtensionId<LocalShards> ID =
      new ExtensionId<>() {
        @Override
        public LocalShards createExtension(ExtendedActorSystem system) {
          return new LocalShards(
              system.settings().config().getInt("pekko.cluster.sharding.number-of-shards"), system);
        }
      };

  /**
   * With n nodes, one id in n is local. With 100 nodes, this many draws leave one run in 13 remote.
   */
  private static final int DRAWS = 256;

  private final int all;
  private final HashCodeMessageExtractor<RunCommand> ids;
  private final Map<String, ActorRef<?>> here = new ConcurrentHashMap<>();
  private final ActorRef<Change> watcher;

  private record Change(String name, ActorRef<?> shard, boolean lives) {}

  private LocalShards(int all, ActorSystem system) {
    this.all = all;
    this.ids = new HashCodeMessageExtractor<>(all);
    this.watcher =
        Adapter.toTyped(system).systemActorOf(watch(), "signalbox-local-shards", Props.empty());
  }

  public static LocalShards of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records that the run started on this node, under the given shard actor. */
  public void note(RunId run, ActorRef<?> shard) {
    String name = ids.shardId(run.text());
    if (!shard.equals(here.get(name))) {
      here.put(name, shard);
      watcher.tell(new Change(name, shard, true));
    }
  }

  /** Returns the actor of the run's shard if it was last seen on this node. */
  public Optional<ActorRef<?>> shard(RunId run) {
    return Optional.ofNullable(here.get(ids.shardId(run.text())));
  }

  /**
   * Draws run ids until one belongs to a local shard, or the draws run out. While this node has
   * less than half its share of the shards, the first id is used, because shards are only allocated
   * once they are used.
   *
   * @param nodes the number of nodes in the cluster
   */
  public RunId near(Supplier<RunId> draw, int nodes) {
    RunId run = draw.get();
    boolean choose = nodes > 1 && 2L * nodes * here.size() >= all;
    for (int drawn = 1; choose && drawn < DRAWS && shard(run).isEmpty(); drawn++) {
      run = draw.get();
    }
    return run;
  }

  private Behavior<Change> watch() {
    return Behaviors.receive(
        (context, change) -> {
          if (change.lives()) {
            context.watchWith(change.shard(), new Change(change.name(), change.shard(), false));
          } else {
            here.remove(change.name(), change.shard());
          }
          return Behaviors.same();
        });
  }
}
