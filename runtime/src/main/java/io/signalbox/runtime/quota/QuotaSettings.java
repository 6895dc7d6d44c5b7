package io.signalbox.runtime.quota;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * The settings of a tenant's quota entity.
 *
 * @param maxQueuedRequests the number of requests queued during a write; further ones are answered
 *     with "busy"
 * @param counters the maximum number of counters per tenant
 * @param deduplicationWindow how long the key of an ended call is remembered
 * @param sweepEvery the interval at which expired entries are removed
 * @param snapshotEvery the number of event batches between snapshots
 * @param idleTimeout the time without a message after which the entity is passivated
 */
public record QuotaSettings(
    int maxQueuedRequests,
    int counters,
    Duration deduplicationWindow,
    Duration sweepEvery,
    int snapshotEvery,
    Duration idleTimeout) {
  public QuotaSettings {
    checkArgument(
        maxQueuedRequests >= 1 && counters >= 1 && snapshotEvery >= 1,
        "signalbox.runtime.quota: max-queued-requests, counters and snapshot-every must be at least 1");
    checkArgument(
        deduplicationWindow.isPositive() && sweepEvery.isPositive() && idleTimeout.isPositive(),
        "signalbox.runtime.quota: deduplication-window, sweep-every and idle-timeout must be positive");
  }

  QuotaDecider.Bounds bounds() {
    return new QuotaDecider.Bounds(counters, deduplicationWindow);
  }
}
