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
 * The shards of runs that live on this node, as its runs tell when they wake up. It is a moment
 * behind where shards move, which costs a message to another node and nothing else. Safe on any
 * thread.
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

  /** One id in as many as there are nodes fits; of a hundred nodes' runs one in 13 travels. */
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

  /** This run wakes up here, below this actor of its shard. */
  public void note(RunId run, ActorRef<?> shard) {
    String name = ids.shardId(run.text());
    if (!shard.equals(here.get(name))) {
      here.put(name, shard);
      watcher.tell(new Change(name, shard, true));
    }
  }

  /** The actor of the run's shard, if that was last seen here. */
  public Optional<ActorRef<?>> shard(RunId run) {
    return Optional.ofNullable(here.get(ids.shardId(run.text())));
  }

  /**
   * One of the ids drawn whose shard lives here, if that can be had. While this node has less than
   * half its share of the shards it is the first one: shards are placed only once they are used.
   *
   * @param nodes how many the cluster has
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
