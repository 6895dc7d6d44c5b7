package io.signalbox.agents.tool.http;

import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.ClientDocumentSource;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** Fetches client metadata documents. It follows no redirect, and limits their time and size. */
public final class ClientDocumentFetcher implements ClientDocumentSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 16 * 1024;
  private static final int MAX_IN_FLIGHT = 16;

  private final OutboundHttpSettings http;
  private final EgressSettings egress;
  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);

  public ClientDocumentFetcher(OutboundHttpSettings http, EgressSettings egress) {
    this.http = http;
    // A client chooses the address, so the operator's own services get no exception.
    this.egress = egress.trusting(Set.of());
  }

  @Override
  public String fetch(URI address) {
    if (!permits.tryAcquire()) {
      throw RefusalException.busy("Too many client documents are being fetched. Retry later.");
    }
    try (var transport = new OutboundHttpTransport(http, egress, NodeClock.SOURCE)) {
      var http = transport.scope(TIMEOUT).withMaxBytes(MAX_BYTES);
      OutboundResponse response =
          http.send(OutboundRequest.get(address, Map.of("Accept", List.of("application/json"))));
      if (response.status() != 200) {
        throw unreadable(address, "status " + response.status());
      }
      return response.body().utf8String();
    } catch (CallException e) {
      throw unreadable(
          address, e.outcome() instanceof Outcome.Failed it ? it.detail() : "no complete answer");
    } finally {
      permits.release();
    }
  }

  private static RefusalException unreadable(URI address, String reason) {
    return RefusalException.invalid(
        ("The client's metadata document %s cannot be read (%s). If the gateway has no Internet access, list the hosts"
                + " that it can reach in signalbox.agents.tools.egress.hosts. Clients then register themselves.")
            .formatted(address, reason));
  }
}
