package io.signalbox.protocol.quota;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's report on its shares of one tenant's budgets. It states whole shares instead of changes,
 * so the next report repairs the loss of a report or of its reply.
 *
 * @param shares the node's share of each reported counter, or empty if it has none
 * @param wanted the reported counters of which the node asks for a share before any call needs it
 * @param requests the calls that do not fit into the node's shares
 * @param unpriced examples of the ended calls whose models have no price
 */
public record ShareReport(
    long node,
    long sequence,
    Map<String, Optional<BudgetShare>> shares,
    Set<String> wanted,
    List<Request> requests,
    List<Bill> unpriced) {
  public ShareReport {
    shares = Map.copyOf(shares);
    wanted = Set.copyOf(wanted);
    requests = List.copyOf(requests);
    unpriced = List.copyOf(unpriced);
  }

  /** Asks for the capacity of one call, like {@link QuotaCommand.Reserve}. */
  public record Request(Bill bill, boolean recalled) {}
}
