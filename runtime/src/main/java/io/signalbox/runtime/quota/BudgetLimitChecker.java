package io.signalbox.runtime.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetShare;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCapacity;
import io.signalbox.protocol.quota.TeamBudgets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Checks whether a call fits into one budget. All methods are pure. */
final class BudgetLimitChecker {

  private static final Duration CONCURRENCY_RETRY_AFTER = Duration.ofSeconds(1);

  private static final Duration IN_FLIGHT_RETRY_AFTER = Duration.ofSeconds(5);

  private static final String IN_FLIGHT_ADVICE =
      "The call would fit without the reservations of calls in flight, so you can also retry when they end."
          + " A lower max_tokens, or an agent's limits.maxOutputTokens, lets more model calls run at once.";

  /** The reason that a call does not fit, and the delay after which it may, if it ever will. */
  record Violation(ErrorCode code, String reason, Optional<Duration> retryAfter) {
    Violation withAdvice(String advice) {
      return new Violation(code, reason + (reason.endsWith(".") ? " " : ". ") + advice, retryAfter);
    }
  }

  /** Checks a call against the counter, of which the nodes' shares take {@code leased}. */
  static Optional<Violation> check(
      Budget budget,
      QuotaCounterId id,
      QuotaCounter counter,
      QuotaCapacity leased,
      QuotaAmounts max,
      Instant now) {
    QuotaAmounts projected = counter.committed().plus(leased.amounts()).plus(max);
    Optional<Duration> retryAfter = budget.periodEnd(now).map(it -> Duration.between(now, it));
    if (budget.countsTokenRate()) {
      return checkTokenRate(budget, projected.tokens(), max.tokens(), retryAfter);
    }
    Optional<Long> money = budget.costMicrosFor(id.value());
    boolean isUsedUp =
        budget.tokens().filter(it -> counter.used().tokens() >= it).isPresent()
            || money.filter(it -> counter.used().costMicros() >= it).isPresent();
    Predicate<QuotaAmounts> fits =
        amounts ->
            budget.tokens().filter(it -> amounts.tokens() > it).isEmpty()
                && money.filter(it -> amounts.costMicros() > it).isEmpty();
    // Calls in flight return most of their reservations, and no period has room for too large a
    // call.
    Optional<Duration> roomAfter =
        isUsedUp
            ? retryAfter
            : fits.test(counter.used().plus(max))
                ? Optional.of(IN_FLIGHT_RETRY_AFTER)
                : retryAfter.filter(_ -> fits.test(max));
    LongFunction<String> calls = it -> QuotaAmountFormat.count(it, "call");
    LongFunction<String> tokens = it -> QuotaAmountFormat.count(it, "token");
    LongFunction<String> dollars = QuotaAmountFormat::dollars;
    LongFunction<String> time = it -> QuotaAmountFormat.duration(Duration.ofMillis(it));
    BiFunction<Violation, String, Violation> explain =
        (it, reserved) -> {
          Violation explained = explainReservation(it, budget, isUsedUp, max, reserved);
          boolean fitsAlone = !isUsedUp && fits.test(counter.used().plus(max));
          return fitsAlone ? explained.withAdvice(IN_FLIGHT_ADVICE) : explained;
        };
    Optional<Long> maxMillis = budget.time().map(Duration::toMillis);
    return checkTotal(budget.calls(), projected.calls(), calls, budget, retryAfter)
        .or(
            () ->
                checkTotal(budget.tokens(), projected.tokens(), tokens, budget, roomAfter)
                    .map(it -> explain.apply(it, tokens.apply(max.tokens()))))
        .or(
            () ->
                checkTotal(money, projected.costMicros(), dollars, budget, roomAfter)
                    .map(it -> explain.apply(it, dollars.apply(max.costMicros()))))
        .or(() -> checkTotal(maxMillis, projected.millis(), time, budget, retryAfter))
        .or(
            () ->
                budget
                    .rate()
                    .flatMap(it -> checkRateLimit(budget, it, counter, leased.starts(), now)))
        .or(() -> checkConcurrency(budget, counter, leased.permits(), now));
  }

  /** A call without tokens, such as that of a tool, passes even if the interval is overdrawn. */
  private static Optional<Violation> checkTokenRate(
      Budget window, long projected, long needed, Optional<Duration> retryAfter) {
    long limit = window.tokens().orElseThrow();
    if (needed == 0 || projected <= limit) {
      return Optional.empty();
    }
    String reason =
        "budget %s allows %s %s, and this call needs about %s"
            .formatted(
                window.displayName(),
                QuotaAmountFormat.count(limit, "token"),
                QuotaAmountFormat.per(window.period().orElseThrow()),
                QuotaAmountFormat.count(needed, "token"));
    if (needed > limit) {
      String detail = reason + ". Waiting does not help. Shorten the input or raise the rate.";
      return Optional.of(new Violation(ErrorCode.BUDGET_EXCEEDED, detail, Optional.empty()));
    }
    String detail = reason + ", which is more than is left";
    return Optional.of(new Violation(ErrorCode.RATE_LIMIT_EXCEEDED, detail, retryAfter));
  }

  /** Refuses a model without a price if the budget limits its cost and asks for that. */
  static Optional<Violation> checkPrice(Budget budget, Bill bill) {
    if (bill.unpricedModel().isEmpty() || !budget.refusesUnpriced(bill)) {
      return Optional.empty();
    }
    String reason =
        ("%s refuses the model %s because it has no price; run `signalbox models prices import FILE`, or add its price to"
                + " the provider (`signalbox models providers add NAME --price MODEL=IN/OUT`) or to"
                + " signalbox.agents.models.prices. Also check that a provider of this name exists")
            .formatted(describe(budget), bill.unpricedModel().get());
    return Optional.of(new Violation(ErrorCode.MODEL_NOT_PRICED, reason, Optional.empty()));
  }

  private static Optional<Violation> checkTotal(
      Optional<Long> limit,
      long projected,
      LongFunction<String> format,
      Budget budget,
      Optional<Duration> retryAfter) {
    if (limit.isEmpty() || projected <= limit.get()) {
      return Optional.empty();
    }
    String name = EvaluationRuns.describe(budget).orElseGet(() -> describe(budget));
    String period = QuotaAmountFormat.periodSuffix(budget);
    String reason =
        "%s has a limit of %s%s, and this call would bring the total to %s"
            .formatted(name, format.apply(limit.get()), period, format.apply(projected));
    return Optional.of(new Violation(ErrorCode.BUDGET_EXCEEDED, reason, retryAfter));
  }

  /** A team's own budget keeps its name, which is readable and which released clients may match. */
  private static String describe(Budget budget) {
    return TeamBudgets.describe(budget.name())
        .filter(_ -> budget.scope().containsKey(Budget.KEY))
        .orElse("budget " + budget.name());
  }

  /** Explains whether a smaller model call would fit. Only model calls reserve tokens. */
  private static Violation explainReservation(
      Violation violation, Budget budget, boolean isUsedUp, QuotaAmounts max, String reserved) {
    Optional<String> ask = TeamBudgets.whomToAsk(budget);
    if (ask.isPresent()) {
      String cause =
          isUsedUp
              ? "The budget is used up."
              : "That total includes %s that the call would reserve, so a smaller call may fit."
                  .formatted(reserved);
      return violation.withAdvice(cause + " " + ask.get());
    }
    if (isUsedUp && max.tokens() > 0) {
      return violation.withAdvice(
          "The budget is used up, so a smaller call would be refused too. Raise the budget"
              + (violation.retryAfter().isPresent() ? " or wait for its next period." : "."));
    }
    // A model comparison sends recorded requests, so only the first remedy is open to it.
    String remedy =
        EvaluationRuns.describe(budget).isPresent()
            ? "Raise the budget. For a suite, you can also run fewer trials at once, or lower the agent's max_tokens or limits.maxOutputTokens."
            : "Set a lower max_tokens, shorten the input or raise the budget.";
    return max.tokens() == 0
        ? violation
        : violation.withAdvice(
            "That total includes %s that the call would reserve for its input and its maximum output tokens. %s"
                .formatted(reserved, remedy));
  }

  /** Returns the time at which the counter will have recovered from one more call. */
  static Instant recoveryTime(Budget budget, QuotaCounter counter, Instant now) {
    BudgetShare.Terms terms = BudgetShare.Terms.of(budget, "");
    return terms
        .occupiedUntil(counter.recovered().orElse(now), now)
        .plusNanos(terms.intervalNanos());
  }

  private static Optional<Violation> checkRateLimit(
      Budget budget, Budget.Rate rate, QuotaCounter counter, long leased, Instant now) {
    Instant burstLimit = now.plusNanos(rate.intervalNanos() * rate.burst());
    Instant projected = recoveryTime(budget, counter, now).plusNanos(rate.intervalNanos() * leased);
    if (!projected.isAfter(burstLimit)) {
      return Optional.empty();
    }
    String calls = QuotaAmountFormat.count(rate.calls(), "call");
    String reason =
        "budget %s allows %s %s".formatted(budget.name(), calls, QuotaAmountFormat.per(rate.per()));
    Duration wait = Duration.between(burstLimit, projected);
    return Optional.of(new Violation(ErrorCode.RATE_LIMIT_EXCEEDED, reason, Optional.of(wait)));
  }

  private static Optional<Violation> checkConcurrency(
      Budget budget, QuotaCounter counter, long leased, Instant now) {
    return budget
        .concurrency()
        // Comparing the size first avoids counting permits while the limit is not reached.
        .filter(
            max -> counter.places().size() + leased >= max && counter.inFlight(now) + leased >= max)
        .map(max -> QuotaAmountFormat.count(max, "call"))
        .map(calls -> "budget %s allows %s at once".formatted(budget.name(), calls))
        .map(
            it ->
                new Violation(
                    ErrorCode.RATE_LIMIT_EXCEEDED, it, Optional.of(CONCURRENCY_RETRY_AFTER)));
  }
}
