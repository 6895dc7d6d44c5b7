package io.signalbox.protocol.support.cluster;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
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
      system ->
          new LocalShards(
              system.settings().config().getInt("pekko.cluster.sharding.number-of-shards"), system);

  /**
   * With n nodes, one id in n is local. With 100 nodes, this many draws leave one run in 13 remote.
   */
  private static final int MAX_DRAWS = 256;

  private final int shardCount;
  private final HashCodeMessageExtractor<RunCommand> extractor;
  private final Map<String, ActorRef<?>> localShards = new ConcurrentHashMap<>();
  private final ActorRef<ShardChange> watcher;

  private record ShardChange(String name, ActorRef<?> findShard, boolean alive) {}

  private LocalShards(int shardCount, ActorSystem system) {
    this.shardCount = shardCount;
    this.extractor = new HashCodeMessageExtractor<>(shardCount);
    this.watcher =
        Adapter.toTyped(system)
            .systemActorOf(watcherBehavior(), "signalbox-local-shards", Props.empty());
  }

  public static LocalShards of(ActorSystem system) {
    return ID.get(system);
  }

  /** Records that the run started on this node, under the given shard actor. */
  public void register(RunId run, ActorRef<?> shard) {
    String name = extractor.shardId(run.text());
    if (!shard.equals(localShards.get(name))) {
      localShards.put(name, shard);
      watcher.tell(new ShardChange(name, shard, true));
    }
  }

  /** Returns the actor of the run's shard if it was last seen on this node. */
  public Optional<ActorRef<?>> findShard(RunId run) {
    return Optional.ofNullable(localShards.get(extractor.shardId(run.text())));
  }

  /** Returns whether two entity ids belong to the same shard, and so to the same node. */
  public boolean shareShard(String first, String second) {
    return extractor.shardId(first).equals(extractor.shardId(second));
  }

  /**
   * Draws run ids until one belongs to a local shard, or the draws run out. While this node has
   * less than half its share of the shards, the first id is used, because shards are only allocated
   * once they are used.
   *
   * @param nodes the number of nodes in the cluster
   */
  public RunId pickLocalId(Supplier<RunId> idSupplier, int nodes) {
    RunId run = idSupplier.get();
    boolean choose = nodes > 1 && 2L * nodes * localShards.size() >= shardCount;
    for (int drawn = 1; choose && drawn < MAX_DRAWS && findShard(run).isEmpty(); drawn++) {
      run = idSupplier.get();
    }
    return run;
  }

  private Behavior<ShardChange> watcherBehavior() {
    return Behaviors.receive(
        (context, change) -> {
          if (change.alive()) {
            context.watchWith(
                change.findShard(), new ShardChange(change.name(), change.findShard(), false));
          } else {
            localShards.remove(change.name(), change.findShard());
          }
          return Behaviors.same();
        });
  }
}
