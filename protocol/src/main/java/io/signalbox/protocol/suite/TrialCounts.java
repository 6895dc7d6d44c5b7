package io.signalbox.protocol.suite;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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

  /** Returns the number of trials that were run to an end. */
  public int judged() {
    return of(Trial.Status.PASSED) + of(Trial.Status.FAILED) + of(Trial.Status.ERROR);
  }

  public TrialCounts plus(Trial.Status status, int count) {
    Map<Trial.Status, Integer> sum = new HashMap<>(byStatus);
    sum.merge(status, count, Integer::sum);
    return new TrialCounts(sum);
  }

  /**
   * Returns why the trials do not pass as a whole. Without trials, or with a skipped one, they
   * never do.
   */
  public Optional<String> findShortfall(double minPassRate) {
    int passed = of(Trial.Status.PASSED);
    if (total() == 0) {
      return Optional.of("There are no trials.");
    }
    if (judged() < total()) {
      return Optional.of("%d of %d trials did not run.".formatted(total() - judged(), total()));
    }
    return (double) passed / total() >= minPassRate
        ? Optional.empty()
        : Optional.of(
            "%d of %d trials passed, which is below the required %s%%."
                .formatted(
                    passed,
                    total(),
                    BigDecimal.valueOf(minPassRate).movePointRight(2).toPlainString()));
  }
}
