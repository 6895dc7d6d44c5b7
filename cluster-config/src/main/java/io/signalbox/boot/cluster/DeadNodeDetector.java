package io.signalbox.boot.cluster;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;

/**
 * Downs a node as soon as PostgreSQL shows that its connection is gone, without waiting for the
 * cluster to agree that it is unreachable. Only the majority side of a cluster does this. Paused or
 * partitioned nodes are left to the split-brain resolver.
 */
public final class DeadNodeDetector extends AbstractBehavior<DeadNodeDetector.Event> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final NodeRegistry registry;
  private final Cluster cluster;
  private final Set<String> downed = new HashSet<>();
  private boolean queryInFlight;

  /** The messages that the actor sends to itself. */
  sealed interface Event {}

  private enum Tick implements Event {
    NOW
  }

  private record DeadNodesFound(Set<String> terminated) implements Event {}

  private DeadNodeDetector(ActorContext<Event> context, NodeRegistry registry) {
    super(context);
    this.registry = registry;
    this.cluster = Cluster.get(context.getSystem());
  }

  /** Creates the detector, which polls for as long as the node runs. */
  public static Behavior<Event> create(NodeRegistry registry) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(DeadNodeDetector.class);
                  timers.startTimerWithFixedDelay(Tick.NOW, POLL_INTERVAL);
                  return new DeadNodeDetector(context, registry);
                }));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, _ -> onTick())
        .onMessage(DeadNodesFound.class, this::onDeadNodesFound)
        .build();
  }

  private Behavior<Event> onTick() {
    Set<String> unreachable = unreachable().keySet();
    downed.retainAll(unreachable);
    if (!queryInFlight
        && !downed.containsAll(unreachable)
        && isMinority(unreachable.size(), cluster.state().members().size())) {
      queryInFlight = true;
      getContext()
          .pipeToSelf(
              findTerminated(unreachable),
              (found, _) -> new DeadNodesFound(found == null ? Set.of() : found));
    }
    return this;
  }

  static boolean isMinority(int unreachable, int members) {
    return 2 * unreachable < members;
  }

  private Map<String, Address> unreachable() {
    return cluster.state().getUnreachable().stream()
        .collect(Collectors.toMap(it -> it.uniqueAddress().toString(), Member::address));
  }

  private CompletableFuture<Set<String>> findTerminated(Set<String> unreachable) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return registry.findTerminated(unreachable);
          } catch (SQLException e) {
            // No node is downed while the database is unavailable.
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofVirtual().name("deaths").start(task));
  }

  private Behavior<Event> onDeadNodesFound(DeadNodesFound found) {
    queryInFlight = false;
    Map<String, Address> unreachable = unreachable();
    // A new incarnation may have taken the address in the meantime.
    unreachable.keySet().retainAll(found.terminated());
    unreachable.forEach(
        (incarnation, node) -> {
          if (downed.add(incarnation)) {
            getContext()
                .getLog()
                .info("The process of node {} has ended. Other nodes take over its work.", node);
            cluster.manager().tell(new Down(node));
          }
        });
    return this;
  }
}
