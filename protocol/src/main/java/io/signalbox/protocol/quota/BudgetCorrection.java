package io.signalbox.protocol.quota;

import java.time.Duration;
import java.util.Optional;

/**
 * New totals for one counter in the current period. An absent total stays as it is.
 *
 * @param value the value that is counted separately; empty if the budget has a single counter
 */
public record BudgetCorrection(
    String value,
    Optional<Long> calls,
    Optional<Long> tokens,
    Optional<Long> costMicros,
    Optional<Duration> time) {

  /** Returns the corrected usage. */
  public QuotaAmounts applyTo(QuotaAmounts used) {
    return new QuotaAmounts(
        calls.orElse(used.calls()),
        tokens.orElse(used.tokens()),
        costMicros.orElse(used.costMicros()),
        time.map(Duration::toMillis).orElse(used.millis()));
  }
}
