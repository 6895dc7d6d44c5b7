package io.signalbox.protocol.audit;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the database's growth, and lets an operator limit it with one retention time for all
 * tenants. That time applies to whatever the settings keep forever. Methods block.
 */
public interface GatewayRetention {
  /**
   * The database's size, and the times that limit it.
   *
   * @param growthBytesPerDay absent until the first sample is an hour old
   * @param growthSince the time of the sample with which the size was compared
   * @param unbounded whether the database is large and grows, and completed runs are kept forever
   */
  record Growth(
      long sizeBytes,
      Optional<Long> growthBytesPerDay,
      Optional<Instant> growthSince,
      boolean unbounded,
      Times retention) {}

  /**
   * The retention times, each as an ISO 8601 duration or {@link CallRetention#FOREVER}.
   *
   * @param chosen the operator's choice
   * @param keep the time that applies to each status of a run, and to idle sessions and
   *     conversations
   * @param namespaces the times of the namespaces that have rules of their own, by status
   */
  record Times(
      String chosen, Map<String, String> keep, Map<String, Map<String, String>> namespaces) {}

  /**
   * What a choice deletes.
   *
   * @param more whether counting stopped at its limit
   */
  record Effect(Times retention, long expiredRuns, long expiredCalls, boolean more) {}

  Growth measure();

  /** Returns what this time would delete, and changes nothing. */
  Effect preview(Optional<Duration> keep);

  /** Stores a time together with its audit entry. Without a time, only the settings apply. */
  void choose(Optional<Duration> keep, String tenant, String by);
}
