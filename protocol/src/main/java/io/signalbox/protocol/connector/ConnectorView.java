package io.signalbox.protocol.connector;

import io.signalbox.protocol.Sent;
import java.time.Instant;
import java.util.List;

/**
 * The status of one connection of a connector.
 *
 * @param status {@code connected}, or {@code leaving} if it is finishing its calls and accepts no
 *     more
 * @param node the gateway node that holds the connection
 * @param address the remote address as that node sees it
 * @param tools the tools that the connector executes
 * @param places its maximum number of concurrent calls
 * @param until the expiry of its certificate
 */
public record ConnectorView(
    ConnectorId id,
    String status,
    String node,
    String address,
    String version,
    Instant since,
    List<String> tools,
    int places,
    int underWay,
    long calls,
    Instant until)
    implements Sent {
  public ConnectorView {
    tools = List.copyOf(tools);
  }
}
