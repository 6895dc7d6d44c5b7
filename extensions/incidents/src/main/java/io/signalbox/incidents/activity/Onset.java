package io.signalbox.incidents.activity;

import com.google.common.collect.Range;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The point from which calls have been worse than noise explains. Both searches are pure. They
 * compare a share of bad calls with the expected one by its log-likelihood ratio, so that they need
 * few calls if all are bad, and many if few are.
 *
 * @param calls the number of calls since then
 * @param levels the median latency or cost before and since, if that has doubled
 */
public record Onset(
    Instant since, long affected, long calls, boolean isSignificant, Optional<Levels> levels) {
  private static final double NOISE_SHARE = 0.1;
  private static final int MIN_FAILURES = 5;
  private static final double FAILURE_EVIDENCE = 9;
  private static final double DOUBLING_EVIDENCE = 16;
  private static final int MIN_CALLS = 10;

  /** One conversation grows slower and dearer by itself. */
  private static final int MIN_RUNS = 5;

  /** One pause of a node delays all calls in flight. */
  private static final Duration MIN_DURATION = Duration.ofSeconds(15);

  /** Two medians, in milliseconds or in millionths of a dollar. */
  public record Levels(long usual, long current) {}

  /** A number of calls at one time. */
  public record Tally(Instant at, double calls, boolean failed) {}

  /** Finds the failure from which on the share of failures is least likely to be noise. */
  public static Optional<Onset> ofFailures(List<Tally> tallies) {
    Optional<Onset> best = Optional.empty();
    double bestEvidence = -1;
    double failed = 0;
    double calls = 0;
    for (Tally it : tallies.stream().sorted(Comparator.comparing(Tally::at).reversed()).toList()) {
      calls += it.calls();
      failed += it.failed() ? it.calls() : 0;
      double evidence = evidence(failed, calls, NOISE_SHARE);
      if (it.failed() && evidence >= bestEvidence) {
        bestEvidence = evidence;
        boolean isSignificant = failed >= MIN_FAILURES && evidence >= FAILURE_EVIDENCE;
        var onset =
            new Onset(
                it.at(), Math.round(failed), Math.round(calls), isSignificant, Optional.empty());
        best = Optional.of(onset);
      }
    }
    return best;
  }

  /**
   * Finds the call from which on the median has at least doubled.
   *
   * @param calls newest first
   * @param minIncrease the smallest increase that matters
   */
  public static Optional<Onset> ofDoubling(
      List<CallSeries.Success> calls,
      ToLongFunction<CallSeries.Success> measure,
      long minIncrease) {
    List<Long> values = calls.stream().map(measure::applyAsLong).toList();
    int count = values.size() < MIN_CALLS ? 0 : countAtLatestLevel(values);
    if (count < MIN_CALLS || values.size() - count < MIN_CALLS) {
      return Optional.empty();
    }
    List<Long> before = values.subList(count, values.size());
    Levels levels = new Levels(median(before), median(values.subList(0, count)));
    long line = levels.usual() + Math.max(levels.usual(), minIncrease);
    double expected =
        (before.stream().filter(it -> it >= line).count() + 1.0) / (before.size() + 2);
    long affected = values.stream().limit(count).filter(it -> it >= line).count();
    Instant since = calls.get(count - 1).at();
    boolean isSignificant =
        levels.current() >= line
            && evidence((double) affected, count, expected) >= DOUBLING_EVIDENCE
            && since.plus(MIN_DURATION).isBefore(calls.getFirst().at())
            && calls.stream().limit(count).map(CallSeries.Success::run).distinct().count()
                >= MIN_RUNS;
    return Optional.of(new Onset(since, affected, count, true, Optional.of(levels)))
        .filter(_ -> isSignificant);
  }

  /**
   * Returns the latest failure with which the trouble may really have begun. A failure that a
   * success followed may have been ordinary noise, and so may any denial.
   *
   * @param failures the first few since this onset, oldest first
   */
  public Instant findLatestStart(
      ProblemKind kind, List<Instant> failures, List<Instant> successes) {
    Instant start = since;
    for (Instant failure : failures) {
      Range<Instant> gap = Range.openClosed(start, failure);
      if (kind == ProblemKind.DENIAL || successes.stream().anyMatch(gap)) {
        start = failure;
      }
    }
    return start;
  }

  /** Returns the onset without the noise before its cause. */
  public Onset notBefore(Instant cause) {
    return cause.isAfter(since) ? new Onset(cause, affected, calls, isSignificant, levels) : this;
  }

  /** Returns how many of the first values are nearer to their own level than to half of it. */
  private static int countAtLatestLevel(List<Long> values) {
    double line = median(values.subList(0, MIN_CALLS)) / Math.sqrt(2);
    int count = 0;
    int best = 0;
    int lead = 0;
    for (int i = 0; i < values.size(); i++) {
      lead += values.get(i) >= line ? 1 : -1;
      if (lead > best) {
        best = lead;
        count = i + 1;
      }
    }
    return count;
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private static double evidence(double bad, double all, double expectedShare) {
    double share = bad / all;
    double ofGood = share < 1 ? (all - bad) * Math.log((1 - share) / (1 - expectedShare)) : 0;
    return share > expectedShare ? bad * Math.log(share / expectedShare) + ofGood : 0;
  }
}
