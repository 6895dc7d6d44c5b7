package io.signalbox.engine.run.interpreter.decision;

import java.time.Duration;

/**
 * The runtime limits of one run, in addition to the limits on its definition.
 *
 * @param loopItems the maximum number of items of a {@code for}; more is a validation error
 * @param maxBatchBytes the size in memory at which an event batch ends and the run continues in the
 *     next
 * @param maxDataBytes the maximum data that a run holds in memory before it faults
 * @param maxListedItems the maximum number of waits, and of current tasks, in a run's view
 * @param claim how long an approver's claim lasts
 * @param delegations how often one approval may be delegated
 */
public record RunLimits(
    int loopItems,
    long maxBatchBytes,
    long maxDataBytes,
    int maxListedItems,
    Duration claim,
    int delegations) {
  public static final RunLimits STANDARD =
      new RunLimits(100_000, 8L << 20, 128L << 20, 1000, Duration.ofMinutes(15), 16);

  public RunLimits {
    if (loopItems < 1 || maxListedItems < 1) {
      throw new IllegalArgumentException("loop-items and listed must be 1 or more");
    }
    if (maxBatchBytes < 1 || maxDataBytes < maxBatchBytes) {
      throw new IllegalArgumentException(
          "max-batch-bytes must be 1 or more, and max-data-bytes no less than it");
    }
    if (!claim.isPositive() || delegations < 0) {
      throw new IllegalArgumentException(
          "approvals.claim must be positive, approvals.delegations not negative");
    }
  }
}
