package io.signalbox.boot.cluster;

import io.signalbox.protocol.cluster.Drain;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/**
 * Signals when this node is asked to leave the cluster or has been downed. The owner of the process
 * then stops it.
 */
public final class ShutdownSignals {
  private ShutdownSignals() {}

  /**
   * Watches for this node being downed.
   *
   * @param downed completes when the cluster continues without this node, before any cleanup
   */
  public static void watchDowning(ActorSystem<?> system, CompletableFuture<Done> downed) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind(),
        "given-up",
        () -> {
          if (shutdown
              .getShutdownReason()
              .equals(Optional.of(CoordinatedShutdown.clusterDowningReason()))) {
            downed.complete(Done.getInstance());
          }
          return CompletableFuture.completedStage(Done.getInstance());
        });
  }

  /**
   * Listens for drain requests from other nodes.
   *
   * @param drainRequested completes when the node is asked to leave
   */
  public static void listenForDrain(ActorSystem<?> system, CompletableFuture<Done> drainRequested) {
    ActorRef<Drain> listener =
        system.systemActorOf(
            Behaviors.setup(
                context ->
                    Behaviors.receive(Drain.class)
                        .onMessage(
                            Drain.class,
                            drain -> {
                              context
                                  .getLog()
                                  .info("{} requested a drain of this node.", drain.by());
                              drain.replyTo().tell(Done.getInstance());
                              drainRequested.complete(Done.getInstance());
                              return Behaviors.same();
                            })
                        .build()),
            "signalbox-drain",
            Props.empty());
    system.receptionist().tell(Receptionist.register(Drain.KEY, listener));
  }
}
