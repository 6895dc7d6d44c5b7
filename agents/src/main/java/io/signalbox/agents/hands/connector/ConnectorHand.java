package io.signalbox.agents.hands.connector;

import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * Executes a call through the tool's connector, regardless of which cluster node the connector is
 * connected to.
 */
public final class ConnectorHand implements Hand {
  private final ActorSystem<?> system;
  private final Blobs blobs;
  private final AtomicLong calls = new AtomicLong();

  public ConnectorHand(ActorSystem<?> system, Blobs blobs) {
    this.system = system;
    this.blobs = blobs;
  }

  @Override
  public Outcome send(Perform order) throws Setback {
    return handedOver(order);
  }

  @Override
  public Outcome probe(Perform order) throws Setback {
    return handedOver(order);
  }

  private Outcome handedOver(Perform order) throws Setback {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    ActorRef<Handover.Event> handover =
        system.systemActorOf(
            Handover.create(order, blobs, outcome),
            "signalbox-handover-" + calls.incrementAndGet(),
            Props.empty());
    try {
      return outcome.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      handover.tell(new Handover.GiveUp());
      throw Setback.unknown("The call was interrupted because the gateway is stopping.");
    } catch (ExecutionException e) {
      throw Setback.unknown("Delivering the call to the connector failed: " + e.getCause());
    }
  }
}
