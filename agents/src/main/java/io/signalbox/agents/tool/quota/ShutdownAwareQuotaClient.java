package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaMail;
import io.signalbox.protocol.quota.QuotaReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Routers;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Reaches quota entities also while this node leaves the cluster. The node's shards stop before its
 * calls end, so from then on other nodes forward its commands.
 */
final class ShutdownAwareQuotaClient implements QuotaEntityClient {
  private final ActorSystem<?> system;
  private final ClusterSharding sharding;
  private final ActorRef<QuotaMail> otherNodes;
  private volatile boolean leaving;

  ShutdownAwareQuotaClient(ActorSystem<?> system) {
    this.system = system;
    this.sharding = ClusterSharding.get(system);
    this.otherNodes =
        system.systemActorOf(
            Routers.group(QuotaMail.KEY), "signalbox-quota-mail-elsewhere", Props.empty());
    Behavior<QuotaMail> forward =
        Behaviors.receiveMessage(
            mail -> {
              sharding.entityRefFor(QuotaCommand.KEY, mail.tenant()).tell(mail.command());
              return Behaviors.same();
            });
    ActorRef<QuotaMail> forwarder =
        system.systemActorOf(forward, "signalbox-quota-mail", Props.empty());
    system.receptionist().tell(Receptionist.register(QuotaMail.KEY, forwarder));
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "quota-mail",
            () -> {
              system.receptionist().tell(Receptionist.deregister(QuotaMail.KEY, forwarder));
              leaving = true;
              return CompletableFuture.completedStage(Done.getInstance());
            });
  }

  @Override
  public CompletionStage<QuotaReply> ask(
      String tenant, Function<ActorRef<QuotaReply>, QuotaCommand> command, Duration timeout) {
    return leaving
        ? AskPattern.<QuotaMail, QuotaReply>ask(
            otherNodes,
            replyTo -> new QuotaMail(tenant, command.apply(replyTo)),
            timeout,
            system.scheduler())
        : sharding.entityRefFor(QuotaCommand.KEY, tenant).ask(command::apply, timeout);
  }
}
