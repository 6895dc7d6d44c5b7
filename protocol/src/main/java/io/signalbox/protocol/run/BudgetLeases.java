package io.signalbox.protocol.run;

import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.quota.TenantLimits;
import java.util.List;

/**
 * This node's shares of the tenants' budgets. Only calls in the call log may use them, because the
 * log settles the shares of a lost node.
 */
@FunctionalInterface
public interface BudgetLeases {

  /** Opens the account of one logged call. It holds nothing until an attempt is reserved. */
  Account open(TenantLimits limits);

  /** Reserves the attempts of one call, one after the other. Not thread-safe. */
  interface Account extends CallBudget {

    /**
     * Returns the charges for the call's next log entry, which replace those of its earlier ones.
     * An attempt that is not settled yet has the estimate that counts if it is lost.
     */
    List<ShareCharge> charges();
  }
}
