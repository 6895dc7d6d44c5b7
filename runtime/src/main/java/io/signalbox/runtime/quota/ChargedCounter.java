package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetBalance;
import io.signalbox.protocol.quota.BudgetShare;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.quota.QuotaAmounts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A counter in which a call counts, with its budget. */
record ChargedCounter(Budget budget, QuotaCounterId id) {

  /** Returns the bill's counters in these budgets and in that of its evaluation. */
  static List<ChargedCounter> of(List<Budget> budgets, Bill bill, Instant now) {
    return Stream.concat(budgets.stream(), EvaluationRuns.findBudget(bill).stream())
        .flatMap(
            budget ->
                QuotaDecider.countersFor(budget, bill, now).stream()
                    .map(id -> new ChargedCounter(budget, id)))
        .toList();
  }

  /** Returns the counters of a logged call that need a share. */
  static List<ChargedCounter> leased(List<Budget> budgets, Bill bill, Instant now) {
    return of(budgets, bill, now).stream().filter(it -> !isPrivateToCall(it.budget())).toList();
  }

  /** Returns the counters that a client's model call may need and that are known without a call. */
  static List<ChargedCounter> foreseeable(List<Budget> budgets, Instant now) {
    return budgets.stream()
        .filter(it -> it.separateDimensions().isEmpty())
        .filter(
            it ->
                Stream.of(Budget.AGENT, Budget.TOOL, Budget.RUN).noneMatch(it.scope()::containsKey))
        .map(it -> new ChargedCounter(it, QuotaCounterId.of(it, Map.of(), now)))
        .toList();
  }

  static boolean isPerRun(Budget budget) {
    return Budget.EACH.equals(budget.scope().get(Budget.RUN));
  }

  /**
   * Returns whether a logged call checks this budget by itself. The call is the whole of its run,
   * so the quota entity is needed only to send a warning.
   */
  static boolean isPrivateToCall(Budget budget) {
    return isPerRun(budget) && budget.warn().isEmpty();
  }

  /** Returns whether the budget limits nothing but calls or tokens per interval. */
  boolean limitsOnlyRates() {
    var cost = budget.costMicrosFor(id.value());
    return budget.countsTokenRate()
        || Stream.of(budget.calls(), budget.tokens(), cost, budget.time(), budget.concurrency())
            .allMatch(Optional::isEmpty);
  }

  /** Returns a call's amounts as this counter counts them. */
  QuotaAmounts counted(QuotaAmounts amounts) {
    return budget.countsTokenRate() ? amounts.forTokenRate() : amounts;
  }

  BudgetBalance balance(QuotaAmounts left) {
    return BudgetBalance.of(budget, id.value(), left);
  }

  BudgetShare.Terms terms() {
    return BudgetShare.Terms.of(budget, id.value());
  }
}
