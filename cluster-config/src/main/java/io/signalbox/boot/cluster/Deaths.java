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
public final class Deaths extends AbstractBehavior<Deaths.Event> {
  private static final Duration PACE = Duration.ofMillis(250);

  private final Register register;
  private final Cluster cluster;
  private final Set<String> declared = new HashSet<>();
  private boolean asking;

  /** The messages that the actor sends to itself. */
  sealed interface Event {}

  private enum Look implements Event {
    NOW
  }

  private record Found(Set<String> ended) implements Event {}

  private Deaths(ActorContext<Event> context, Register register) {
    super(context);
    this.register = register;
    this.cluster = Cluster.get(context.getSystem());
  }

  /** Creates the detector, which polls for as long as the node runs. */
  public static Behavior<Event> create(Register register) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(Deaths.class);
                  timers.startTimerWithFixedDelay(Look.NOW, PACE);
                  return new Deaths(context, register);
                }));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Look.class, _ -> look())
        .onMessage(Found.class, this::found)
        .build();
  }

  private Behavior<Event> look() {
    Set<String> silent = silent().keySet();
    declared.retainAll(silent);
    if (!asking
        && !declared.containsAll(silent)
        && isMinority(silent.size(), cluster.state().members().size())) {
      asking = true;
      getContext()
          .pipeToSelf(ended(silent), (found, _) -> new Found(found == null ? Set.of() : found));
    }
    return this;
  }

  static boolean isMinority(int silent, int members) {
    return 2 * silent < members;
  }

  private Map<String, Address> silent() {
    return cluster.state().getUnreachable().stream()
        .collect(Collectors.toMap(it -> it.uniqueAddress().toString(), Member::address));
  }

  private CompletableFuture<Set<String>> ended(Set<String> silent) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return register.ended(silent);
          } catch (SQLException e) {
            throw new CompletionException(
                e); // No node is downed while the database is unavailable.
          }
        },
        task -> Thread.ofVirtual().name("deaths").start(task));
  }

  private Behavior<Event> found(Found found) {
    asking = false;
    Map<String, Address> silent = silent();
    silent
        .keySet()
        .retainAll(found.ended()); // A new incarnation may have taken the address in the meantime.
    silent.forEach(
        (incarnation, node) -> {
          if (declared.add(incarnation)) {
            getContext()
                .getLog()
                .info("The process of node {} has ended. Other nodes take over its work.", node);
            cluster.manager().tell(new Down(node));
          }
        });
    return this;
  }
}
