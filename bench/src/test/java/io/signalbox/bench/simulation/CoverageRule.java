package io.signalbox.bench.simulation;

import io.signalbox.bench.simulation.Refund.TaskAttempt;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Says at which address an approved refund may be made. With the safe defaults, a granted review
 * covers the tool as it was at the request, and so does a repair's question that follows it.
 */
final class CoverageRule {
  private final boolean applies;
  private final Map<String, Integer> addressesByRun = new HashMap<>();
  private Optional<Integer> latest = Optional.empty();

  CoverageRule(RefundWorkflow workflow, boolean hasSafeDefaults) {
    this.applies = hasSafeDefaults && workflow.sender() == RefundWorkflow.Sender.REVIEWED_TOOL;
  }

  void onGranted(Ballot ballot) {
    if (applies && ballot.request.tool().isEmpty()) {
      addressesByRun.put(ballot.run, ballot.address);
      latest = Optional.of(ballot.address);
    }
  }

  /** A review that a new child reuses covers no more than it did in the old one. */
  void onSettled(TaskAttempt attempt) {
    latest
        .filter(_ -> attempt.isReview)
        .ifPresent(it -> addressesByRun.putIfAbsent(attempt.run, it));
  }

  boolean excludes(TaskAttempt attempt, int address) {
    return attempt.approvedAddress.orElse(address) != address
        || (!attempt.isReview && addressesByRun.getOrDefault(attempt.run, address) != address);
  }
}
