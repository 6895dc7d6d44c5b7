package io.signalbox.agents.tool;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunMail;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Routers;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Delivers call outcomes to runs while this node leaves the cluster. The node's shards stop first,
 * so outcomes are sent to other nodes, which forward them.
 */
final class ShutdownAwareRunClient implements RunCommandSender {
  private final RunCommandSender local;
  private final ActorRef<RunMail> otherNodes;
  private final AtomicBoolean leaving = new AtomicBoolean();

  private ShutdownAwareRunClient(RunCommandSender local, ActorRef<RunMail> otherNodes) {
    this.local = local;
    this.otherNodes = otherNodes;
  }

  static RunCommandSender wrap(RunCommandSender local, ActorSystem<?> system) {
    Behavior<RunMail> forward =
        Behaviors.receiveMessage(
            mail -> {
              local.tell(mail.run(), mail.command());
              return Behaviors.same();
            });
    ActorRef<RunMail> forwarder =
        system.systemActorOf(forward, "signalbox-run-mail", Props.empty());
    system.receptionist().tell(Receptionist.register(RunMail.KEY, forwarder));
    ActorRef<RunMail> otherNodes =
        system.systemActorOf(
            Routers.group(RunMail.KEY), "signalbox-run-mail-elsewhere", Props.empty());
    ShutdownAwareRunClient client = new ShutdownAwareRunClient(local, otherNodes);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "run-mail",
            () -> {
              system.receptionist().tell(Receptionist.deregister(RunMail.KEY, forwarder));
              client.leaving.set(Cluster.get(system).state().members().size() > 1);
              return CompletableFuture.completedStage(Done.getInstance());
            });
    return client;
  }

  @Override
  public void tell(RunId run, RunCommand command) {
    if (leaving.get()) {
      otherNodes.tell(new RunMail(run, command));
    } else {
      local.tell(run, command);
    }
  }
}
