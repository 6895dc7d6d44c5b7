package io.signalbox.runtime.publication;

import java.math.BigDecimal;
import java.util.Optional;

/** How many trials an evaluation has, how many of them were run to an end, and how many passed. */
public record TrialScore(int total, int judged, int passed) {
  /**
   * Returns why the trials do not pass as a whole. Without trials, or with a skipped one, they
   * never do.
   */
  public Optional<String> findShortfall(double minPassRate) {

    if (total == 0) {
      return Optional.of("There are no trials.");
    }
    if (judged < total) {
      return Optional.of("%d of %d trials did not run.".formatted(total - judged, total));
    }
    return (double) passed / total >= minPassRate
        ? Optional.empty()
        : Optional.of(
            "%d of %d trials passed, which is below the required %s%%."
                .formatted(
                    passed,
                    total,
                    BigDecimal.valueOf(minPassRate).movePointRight(2).toPlainString()));
  }
}
