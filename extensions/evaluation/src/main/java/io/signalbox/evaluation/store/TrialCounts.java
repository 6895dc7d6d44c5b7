package io.signalbox.evaluation.store;

import io.signalbox.runtime.catalog.publication.TrialScore;
import java.util.HashMap;
import java.util.Map;

/** The number of trials in each status. */
public record TrialCounts(Map<Trial.Status, Integer> byStatus) {
  public static final TrialCounts NONE = new TrialCounts(Map.of());

  public TrialCounts {
    byStatus = Map.copyOf(byStatus);
  }

  public int of(Trial.Status status) {
    return byStatus.getOrDefault(status, 0);
  }

  public int total() {
    return byStatus.values().stream().mapToInt(it -> it).sum();
  }

  /** Returns the number of trials that were run to an end and are decided. */
  public int judged() {
    return of(Trial.Status.PASSED) + of(Trial.Status.FAILED) + of(Trial.Status.ERROR);
  }

  public TrialCounts plus(Trial.Status status, int count) {
    Map<Trial.Status, Integer> sum = new HashMap<>(byStatus);
    sum.merge(status, count, Integer::sum);
    return new TrialCounts(sum);
  }

  public TrialScore score() {
    return new TrialScore(total(), judged(), of(Trial.Status.PASSED), of(Trial.Status.UNDECIDED));
  }
}
