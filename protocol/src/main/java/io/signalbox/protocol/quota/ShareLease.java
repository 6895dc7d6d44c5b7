package io.signalbox.protocol.quota;

import java.time.Instant;
import java.util.Optional;

/**
 * A share as the quota entity knows it.
 *
 * @param node the cluster's ID of one start of the node that holds the share
 * @param sequence the number of the node's last report that changed the lease
 */
public record ShareLease(
    String counter, long node, long sequence, BudgetShare share, Optional<Loss> loss) {

  /**
   * The node was lost, so the share holds nothing and its usage follows the call log.
   *
   * @param reported the usage that the node itself had reported
   */
  public record Loss(Instant at, QuotaCapacity reported) {}
}
