package io.signalbox.agents.tool.quota;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * The timeouts of requests to the quota entity.
 *
 * @param attemptTimeout the timeout of one request, after which it is repeated
 * @param totalTimeout the total time after which a call without a reservation fails unsent
 * @param settleAttempts the number of attempts to report how a call ended
 */
public record QuotaTimeouts(Duration attemptTimeout, Duration totalTimeout, int settleAttempts) {
  public QuotaTimeouts {
    checkArgument(
        attemptTimeout.isPositive()
            && totalTimeout.compareTo(attemptTimeout) >= 0
            && settleAttempts >= 1,
        "quota: attempt-timeout must be positive, total-timeout at least as long, and settle-attempts at least 1");
  }
}
