package io.signalbox.runtime.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.runtime.quota.BudgetLimitChecker.Violation;
import io.signalbox.runtime.quota.QuotaState.Charge;
import io.signalbox.runtime.quota.QuotaState.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides a batch of quota requests in order. Each request sees the reservations of the earlier
 * ones.
 */
final class QuotaDecider {
  /** The retry delay if it is unknown when capacity returns. */
  private static final Duration RECHECK_DELAY = Duration.ofSeconds(60);

  private final List<Budget> budgets;
  private final Bounds bounds;
  private final Instant now;
  private final List<QuotaEvent> events = new ArrayList<>();
  private final Set<String> settledCounters = new HashSet<>();
  private QuotaState state;

  /**
   * The limits on a tenant's quota state.
   *
   * @param counters the maximum number of counters; a call that needs another is refused
   */
  record Bounds(int counters, Duration remember) {}

  QuotaDecider(List<Budget> budgets, Bounds bounds, QuotaState state, Instant now) {
    this.budgets = budgets;
    this.bounds = bounds;
    this.state = state;
    this.now = now;
  }

  List<QuotaEvent> events() {
    return List.copyOf(events);
  }

  QuotaState state() {
    return state;
  }

  /** Returns the counters whose usage may have grown in this batch. */
  Set<String> settledCounters() {
    return Collections.unmodifiableSet(settledCounters);
  }

  private void record(QuotaEvent event) {
    state = state.apply(event, now);
    events.add(event);
  }

  QuotaReply reserve(Bill bill, Instant until) {
    boolean replacing = chargedToOtherCounters(bill);
    if (state.wasGranted(bill.key()) && !replacing) {
      return new QuotaReply.Granted(bill.key());
    }
    List<Budget> applicable =
        Stream.concat(budgets.stream(), EvaluationRuns.findBudget(bill).stream()).toList();
    for (Budget budget : applicable) {
      Optional<Violation> unpriced = BudgetLimitChecker.checkPrice(budget, bill);
      if (unpriced.isPresent()) {
        return refusal(budget, OnLimit.FAIL, unpriced.get());
      }
    }
    QuotaEvent refund = new QuotaEvent.Returned(bill.key());
    QuotaState baseState = replacing ? state.apply(refund, now) : state;
    List<String> counters = new ArrayList<>();
    Map<String, Instant> rates = new HashMap<>();
    List<String> permits = new ArrayList<>();
    for (Budget budget : applicable) {
      for (QuotaCounterId id : countersFor(budget, bill, now)) {
        QuotaCounter counter = baseState.counter(id.text());
        Optional<Violation> violation =
            BudgetLimitChecker.check(budget, id, counter, bill.needed().orElse(bill.most()), now)
                .or(() -> checkCounterLimit(budget, id.text()));
        if (violation.isPresent()) {
          return refusal(budget, budget.onLimit(), violation.get());
        }
        counters.add(id.text());
        budget
            .rate()
            .ifPresent(
                it -> rates.put(id.text(), BudgetLimitChecker.recoveryTime(it, counter, now)));
        if (budget.concurrency().isPresent()) {
          permits.add(id.text());
        }
      }
    }
    if (replacing) {
      record(refund);
    }
    if (!counters.isEmpty()) {
      record(
          new QuotaEvent.Reserved(
              bill.key(), bill.most(), counters, rates, permits, until, bill.defersNotices()));
    }
    return new QuotaReply.Granted(bill.key());
  }

  private static QuotaReply refusal(Budget budget, OnLimit onLimit, Violation violation) {
    return new QuotaReply.Refused(
        new LimitExceeded("budget:" + budget.name(), onLimit),
        violation.reason(),
        violation.retryAfter().orElse(RECHECK_DELAY),
        violation.code().asField(),
        Optional.of(violation.retryAfter().isEmpty()));
  }

  /**
   * Returns whether the open reservation under this key lacks one of the bill's counters. Quota is
   * reserved while the run's event batch is written. If that batch is lost, the next one may give
   * the key to a different call.
   */
  private boolean chargedToOtherCounters(Bill bill) {
    Charge charge = state.calls().get(bill.key());
    return charge != null
        && charge.stage() == Stage.OPEN
        && budgets.stream()
            .flatMap(budget -> countersFor(budget, bill, charge.at()).stream())
            .anyMatch(id -> !charge.counters().contains(id.text()));
  }

  /**
   * Returns the budget's counters for a bill. There are several if an ancestor run has its own
   * counter.
   */
  static List<QuotaCounterId> countersFor(Budget budget, Bill bill, Instant at) {
    return bill.paths()
        .filter(budget::covers)
        .map(path -> QuotaCounterId.of(budget, path, at))
        .distinct()
        .toList();
  }

  /**
   * Refuses a call that would need too many counters, so that no call goes uncounted. Evaluations
   * leave half of the counters to real work.
   */
  private Optional<Violation> checkCounterLimit(Budget budget, String id) {
    int limit = bounds.counters() / (EvaluationRuns.describe(budget).isPresent() ? 2 : 1);
    return state.counters().containsKey(id) || state.counters().size() < limit
        ? Optional.empty()
        : Optional.of(
            new Violation(
                ErrorCode.BUDGET_EXCEEDED,
                "the tenant has %d counters already (signalbox.runtime.quota.counters)"
                    .formatted(limit),
                Optional.of(RECHECK_DELAY)));
  }

  void settle(String key, End end, Optional<QuotaAmounts> actual) {
    if (key.endsWith(QuotaCommand.Settle.ANY_SUFFIX)) {
      String prefix = key.substring(0, key.length() - 1);
      state.calls().keySet().stream()
          .filter(it -> it.startsWith(prefix))
          .sorted()
          .forEach(it -> settleOne(it, end, actual));
    } else {
      settleOne(key, end, actual);
    }
  }

  private void settleOne(String key, End end, Optional<QuotaAmounts> actual) {
    Charge charge = state.calls().get(key);
    if (charge == null || charge.stage() == Stage.MADE) {
      return;
    }
    settledCounters.addAll(charge.counters());
    switch (end) {
      case DONE -> {
        if (charge.stage() == Stage.OPEN) {
          record(new QuotaEvent.Settled(key, actual.orElse(charge.most())));
        }
      }
      case FAILED -> record(new QuotaEvent.Returned(key));
      case UNKNOWN -> {
        if (charge.stage() == Stage.OPEN) {
          record(new QuotaEvent.Kept(key));
        }
      }
    }
  }

  void drop(String budget) {
    if (state.counters().keySet().stream()
        .anyMatch(it -> QuotaCounterId.of(it).budget().equals(budget))) {
      record(new QuotaEvent.Dropped(budget));
    }
  }

  /** Removes expired entries, so that a tenant's state stays small. */
  void sweep() {
    List<String> expired = new ArrayList<>();
    for (Map.Entry<String, QuotaCounter> it : state.counters().entrySet()) {
      QuotaCounterId id = QuotaCounterId.of(it.getKey());
      Optional<Budget> budget =
          budgets.stream().filter(b -> b.name().equals(id.budget())).findFirst();
      boolean periodOver =
          id.periodStart()
              .flatMap(began -> budget.flatMap(b -> b.periodEnd(began)))
              .map(ended -> ended.plus(bounds.remember()).isBefore(now))
              .orElse(false);
      if ((periodOver || EvaluationRuns.isExpired(id.budget(), now)) && it.getValue().open() == 0) {
        expired.add(it.getKey());
      }
    }
    // The caller died before it could settle, so the call stays counted.
    Instant lostBefore = now.minus(bounds.remember().multipliedBy(24));
    state.calls().entrySet().stream()
        .filter(
            it -> it.getValue().stage() == Stage.OPEN && it.getValue().at().isBefore(lostBefore))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(key -> settle(key, End.UNKNOWN, Optional.empty()));
    record(new QuotaEvent.Swept(now.minus(bounds.remember()), expired));
  }
}
