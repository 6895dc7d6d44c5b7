package io.signalbox.protocol.quota;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The least that any of a call's budgets has left. An amount is absent if none of them limits it.
 *
 * @param rateTokens the tokens that are left in the current interval of a rate limit
 */
public record BudgetBalance(
    Optional<Long> costMicros,
    Optional<Long> tokens,
    Optional<Long> calls,
    Optional<Long> rateTokens) {
  public static final BudgetBalance UNLIMITED =
      new BudgetBalance(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** Returns those of the amounts that the budget limits for its counter with this value. */
  public static BudgetBalance of(Budget budget, String value, QuotaAmounts left) {
    Optional<Long> tokens = budget.tokens().map(_ -> left.tokens());
    return new BudgetBalance(
        budget.costMicrosFor(value).map(_ -> left.costMicros()),
        tokens.filter(_ -> !budget.countsTokenRate()),
        budget.calls().map(_ -> left.calls()),
        tokens.filter(_ -> budget.countsTokenRate()));
  }

  public BudgetBalance min(BudgetBalance other) {
    var cost = min(costMicros, other.costMicros);
    var rate = min(rateTokens, other.rateTokens);
    return new BudgetBalance(cost, min(tokens, other.tokens), min(calls, other.calls), rate);
  }

  private static Optional<Long> min(Optional<Long> one, Optional<Long> other) {
    return Stream.concat(one.stream(), other.stream()).min(Long::compare);
  }

  /** Returns what is left after a call, down to zero. */
  public BudgetBalance without(QuotaAmounts used) {
    return new BudgetBalance(
        costMicros.map(it -> Math.max(0, it - used.costMicros())),
        tokens.map(it -> Math.max(0, it - used.tokens())),
        calls.map(it -> Math.max(0, it - used.calls())),
        rateTokens.map(it -> Math.max(0, it - used.forTokenRate().tokens())));
  }
}
