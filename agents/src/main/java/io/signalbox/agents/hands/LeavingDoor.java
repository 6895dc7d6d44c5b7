package io.signalbox.agents.hands;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunMail;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Routers;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Delivers call outcomes to runs while this node leaves the cluster. The node's shards stop first,
 * so outcomes are sent to other nodes, which forward them.
 */
final class LeavingDoor implements RunDoor {
  private final RunDoor home;
  private final ActorRef<RunMail> elsewhere;
  private final AtomicBoolean leaving = new AtomicBoolean();

  private LeavingDoor(RunDoor home, ActorRef<RunMail> elsewhere) {
    this.home = home;
    this.elsewhere = elsewhere;
  }

  static RunDoor behind(RunDoor home, ActorSystem<?> system) {
    ActorRef<RunMail> box =
        system.systemActorOf(
            Behaviors.receive(RunMail.class)
                .onMessage(
                    RunMail.class,
                    mail -> {
                      home.tell(mail.run(), mail.command());
                      return Behaviors.same();
                    })
                .build(),
            "signalbox-run-mail",
            Props.empty());
    system.receptionist().tell(Receptionist.register(RunMail.KEY, box));
    ActorRef<RunMail> elsewhere =
        system.systemActorOf(
            Routers.group(RunMail.KEY), "signalbox-run-mail-elsewhere", Props.empty());
    LeavingDoor door = new LeavingDoor(home, elsewhere);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "run-mail",
            () -> {
              system.receptionist().tell(Receptionist.deregister(RunMail.KEY, box));
              door.leaving.set(Cluster.get(system).state().members().size() > 1);
              return CompletableFuture.completedStage(Done.getInstance());
            });
    return door;
  }

  @Override
  public void tell(RunId run, RunCommand command) {
    if (leaving.get()) {
      elsewhere.tell(new RunMail(run, command));
    } else {
      home.tell(run, command);
    }
  }
}
