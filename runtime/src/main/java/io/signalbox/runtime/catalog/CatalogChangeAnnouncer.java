package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Sent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Has the other nodes load a change before it is acknowledged, so that their active runs obey it as
 * those of this node do. A node that misses the message finds the change at its next refresh.
 */
public record CatalogChangeAnnouncer(ActorSystem<?> system) {
  private static final String RECEIVER = "signalbox-catalog-changes";
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Asks a node to read a tenant's catalog again. */
  public record Reload(String tenant, ActorRef<Done> replyTo) implements Sent {}

  /** Makes the catalog announce its changes and load those of other nodes. */
  public static void start(ActorSystem<?> system, NodeCatalog node) {
    Behavior<Reload> receiver =
        Behaviors.receiveMessage(
            it -> {
              var read = node.catalogs.readIfUsed(it.tenant());
              var _ = read.whenComplete((_, _) -> it.replyTo().tell(Done.getInstance()));
              return Behaviors.same();
            });
    system.systemActorOf(receiver, RECEIVER, Props.empty());
    node.catalogs.announcer = Optional.of(new CatalogChangeAnnouncer(system));
  }

  /** Blocks until every reachable node has answered or is late. */
  void announce(String tenant) {
    Cluster cluster = Cluster.get(system);
    StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(it -> !it.address().equals(system.address()))
        .filter(it -> !cluster.state().getUnreachable().contains(it))
        .map(it -> ask(it, tenant).exceptionally(_ -> Done.getInstance()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private CompletableFuture<Done> ask(Member node, String tenant) {
    ActorRef<Reload> receiver =
        ActorRefResolver.get(system).resolveActorRef(node.address() + "/system/" + RECEIVER);
    return AskPattern.<Reload, Done>ask(
            receiver, to -> new Reload(tenant, to), TIMEOUT, system.scheduler())
        .toCompletableFuture();
  }
}
