package io.signalbox.runtime.catalog.publication;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * How many trials an evaluation has, and how they ended.
 *
 * @param judged those that passed, failed or had an error
 * @param undecided those that were run to an end and wait for a decision
 */
public record TrialScore(int total, int judged, int passed, int undecided) {
  /** Returns whether the trials would pass as a whole if the undecided ones did. */
  public boolean awaitsDecisions(double minPassRate) {
    return undecided > 0
        && judged + undecided == total
        && (double) (passed + undecided) / total >= minPassRate;
  }

  /**
   * Returns why the trials do not pass as a whole. Without trials, or with a skipped or undecided
   * one, they never do.
   */
  public Optional<String> findShortfall(double minPassRate) {

    if (total == 0) {
      return Optional.of("There are no trials.");
    }
    if (judged + undecided < total) {
      return Optional.of(
          "%d of %d trials did not run.".formatted(total - judged - undecided, total));
    }
    if (awaitsDecisions(minPassRate)) {
      return Optional.of(
          "%d of %d trials %s undecided. A judge or a person must decide the texts that differ."
              .formatted(undecided, total, undecided == 1 ? "is" : "are"));
    }
    if ((double) passed / total >= minPassRate) {
      return Optional.empty();
    }
    String required = BigDecimal.valueOf(minPassRate).movePointRight(2).toPlainString();
    return Optional.of(
        "%d of %d trials passed, which is below the required %s%%."
            .formatted(passed, total, required));
  }
}
