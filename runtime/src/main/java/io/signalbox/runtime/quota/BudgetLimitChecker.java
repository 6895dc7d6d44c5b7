package io.signalbox.runtime.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongFunction;

/** Checks whether a call fits into one budget. All methods are pure. */
final class BudgetLimitChecker {
  /** The retry delay for a budget without a period, where it is unknown when capacity returns. */
  private static final Duration DEFAULT_RETRY_AFTER = Duration.ofSeconds(60);

  private static final Duration CONCURRENCY_RETRY_AFTER = Duration.ofSeconds(1);

  private BudgetLimitChecker() {}

  /** The reason that a call does not fit, and the delay after which it may. */
  record Violation(ErrorCode code, String reason, Duration retryAfter) {}

  static Optional<Violation> check(
      Budget budget, QuotaCounterId id, QuotaCounter counter, QuotaAmounts max, Instant now) {
    QuotaAmounts projected = counter.committed().plus(max);
    Duration retryAfter =
        budget
            .period()
            .map(it -> Duration.between(now, QuotaCounterId.startOfPeriod(it, now).plus(it)))
            .orElse(DEFAULT_RETRY_AFTER);
    return checkTotal(
            budget.calls(),
            projected.calls(),
            it -> QuotaAmountFormat.count(it, "call"),
            budget,
            retryAfter)
        .or(
            () ->
                checkTotal(
                    budget.tokens(),
                    projected.tokens(),
                    it -> QuotaAmountFormat.count(it, "token"),
                    budget,
                    retryAfter))
        .or(
            () ->
                checkTotal(
                    budget.costMicros(),
                    projected.costMicros(),
                    QuotaAmountFormat::dollars,
                    budget,
                    retryAfter))
        .or(
            () ->
                checkTotal(
                    budget.time().map(Duration::toMillis),
                    projected.millis(),
                    it -> QuotaAmountFormat.duration(Duration.ofMillis(it)),
                    budget,
                    retryAfter))
        .or(() -> budget.rate().flatMap(it -> checkRateLimit(budget, it, counter, now)))
        .or(() -> checkConcurrency(budget, counter, now));
  }

  private static Optional<Violation> checkTotal(
      Optional<Long> limit,
      long projected,
      LongFunction<String> format,
      Budget budget,
      Duration retryAfter) {
    return limit
        .filter(max -> projected > max)
        .map(
            max ->
                new Violation(
                    ErrorCode.BUDGET_EXCEEDED,
                    "budget %s has a limit of %s%s, and this call would bring the total to %s"
                        .formatted(
                            budget.name(),
                            format.apply(max),
                            budget.period().map(it -> " " + QuotaAmountFormat.per(it)).orElse(""),
                            format.apply(projected)),
                    retryAfter));
  }

  /** Returns the time at which the counter will have recovered from one more call. */
  static Instant recoveryTime(Budget.Rate rate, QuotaCounter counter, Instant now) {
    Instant from = counter.recovered().filter(it -> it.isAfter(now)).orElse(now);
    return from.plusNanos(rate.intervalNanos());
  }

  private static Optional<Violation> checkRateLimit(
      Budget budget, Budget.Rate rate, QuotaCounter counter, Instant now) {
    Instant burstLimit = now.plusNanos(rate.intervalNanos() * rate.burst());
    Instant projected = recoveryTime(rate, counter, now);
    return projected.isAfter(burstLimit)
        ? Optional.of(
            new Violation(
                ErrorCode.RATE_LIMIT_EXCEEDED,
                "budget %s allows %s %s"
                    .formatted(
                        budget.name(),
                        QuotaAmountFormat.count(rate.calls(), "call"),
                        QuotaAmountFormat.per(rate.per())),
                Duration.between(burstLimit, projected)))
        : Optional.empty();
  }

  private static Optional<Violation> checkConcurrency(
      Budget budget, QuotaCounter counter, Instant now) {
    return budget
        .concurrency()
        // Comparing the size first avoids counting permits while the limit is not reached.
        .filter(max -> counter.places().size() >= max && counter.inFlight(now) >= max)
        .map(
            max ->
                new Violation(
                    ErrorCode.RATE_LIMIT_EXCEEDED,
                    "budget %s allows %s at once"
                        .formatted(budget.name(), QuotaAmountFormat.count(max, "call")),
                    CONCURRENCY_RETRY_AFTER));
  }
}
