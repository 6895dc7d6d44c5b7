package io.signalbox.protocol.account;

import java.util.List;
import java.util.Map;

/**
 * A tenant's connections and loans, without their tokens, at one catalog revision.
 *
 * @param loans the oldest comes first
 */
public record ConnectedAccounts(
    Map<ConnectionKey, UserConnection> connections, List<ConnectionLoan> loans) {
  public ConnectedAccounts {
    connections = Map.copyOf(connections);
    loans = List.copyOf(loans);
  }
}
