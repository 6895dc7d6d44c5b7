package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import java.util.Optional;

/**
 * The quota of one call in progress. If it is closed without its usage, all of it stays counted.
 */
public final class SystemCallReservation implements AutoCloseable {
  private final SystemCallAccounting accounting;
  private final Optional<Bill> bill;
  private final long startMillis;
  private End end = End.UNKNOWN;
  private Optional<QuotaAmounts> actual = Optional.empty();

  SystemCallReservation(SystemCallAccounting accounting, Optional<Bill> bill) {
    this.accounting = accounting;
    this.bill = bill;
    this.startMillis = accounting.clock().millis();
  }

  /** Notes the usage of a call that was answered. */
  public void used(long tokens, long costMicros) {
    end = End.DONE;
    actual =
        Optional.of(
            new QuotaAmounts(1, tokens, costMicros, accounting.clock().millis() - startMillis));
  }

  /** Notes that the call was refused or not sent, so that it is refunded. */
  public void refund() {
    end = End.FAILED;
  }

  @Override
  public void close() {
    bill.ifPresent(it -> accounting.quotas().settle(it, end, actual));
  }
}
