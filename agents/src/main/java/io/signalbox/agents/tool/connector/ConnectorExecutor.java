package io.signalbox.agents.tool.connector;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.blob.BlobStore;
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
public final class ConnectorExecutor implements ToolExecutor {
  private final ActorSystem<?> system;
  private final BlobStore blobs;
  private final AtomicLong calls = new AtomicLong();

  public ConnectorExecutor(ActorSystem<?> system, BlobStore blobs) {
    this.system = system;
    this.blobs = blobs;
  }

  @Override
  public Outcome send(Perform request) throws CallException {
    return deliver(request);
  }

  @Override
  public Outcome probe(Perform request) throws CallException {
    return deliver(request);
  }

  private Outcome deliver(Perform request) throws CallException {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    ActorRef<ConnectorCallDelivery.Message> delivery =
        system.systemActorOf(
            ConnectorCallDelivery.create(request, blobs, outcome),
            "signalbox-handover-" + calls.incrementAndGet(),
            Props.empty());
    try {
      return outcome.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      delivery.tell(new ConnectorCallDelivery.Cancel());
      throw CallException.unknown("The call was interrupted because the gateway is stopping.");
    } catch (ExecutionException e) {
      throw CallException.unknown("Delivering the call to the connector failed: " + e.getCause());
    }
  }
}
