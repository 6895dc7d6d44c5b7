package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes what is left of one tenant's budgets. A budget with several counters shows the lowest,
 * so callers cannot create series. Only the quota entity may call it.
 */
final class BudgetMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(BudgetMetrics.class);

  private static final int MAX_SERIES = 1000;
  private static final Metric.Gauge REMAINING =
      Kamon.gauge("signalbox.budget.remaining", "Amount that is left of a budget in this period.");
  private static final Metric.Gauge RATIO =
      Kamon.gauge(
          "signalbox.budget.remaining.ratio", "Part of a budget that is left, from 0 to 1.");

  private record Balance(double amount, double ratio) {
    Balance min(Balance other) {
      return new Balance(Math.min(amount, other.amount), Math.min(ratio, other.ratio));
    }
  }

  private record Series(String budget, String unit) {}

  private final String tenant;
  private Set<Series> published = Set.of();

  BudgetMetrics(String tenant) {
    this.tenant = tenant;
  }

  void publish(List<Budget> budgets, QuotaState state, Instant now) {
    Map<String, List<QuotaCounterId>> counters =
        state.counters().keySet().stream()
            .map(QuotaCounterId::of)
            .collect(Collectors.groupingBy(QuotaCounterId::budget));
    Map<Series, Balance> balances = new HashMap<>();
    for (Budget budget : budgets) {
      String period = QuotaCounterId.periodOf(budget, now);
      addCounter(balances, budget, "", QuotaAmounts.NONE);
      counters.getOrDefault(budget.name(), List.of()).stream()
          .filter(it -> it.since().equals(period))
          .forEach(it -> addCounter(balances, budget, it.value(), state.counter(it.text()).used()));
    }
    if (balances.size() > MAX_SERIES && published.size() < MAX_SERIES) {
      LOG.warn(
          "The metrics show only the {} lowest budget totals of tenant {}.", MAX_SERIES, tenant);
    }
    Set<Series> shown = new HashSet<>();
    balances.entrySet().stream()
        .sorted(Comparator.comparingDouble(it -> it.getValue().ratio()))
        .limit(MAX_SERIES)
        .forEach(
            it -> {
              REMAINING.withTags(tags(it.getKey())).update(it.getValue().amount());
              RATIO.withTags(tags(it.getKey())).update(it.getValue().ratio());
              shown.add(it.getKey());
            });
    retain(shown);
  }

  boolean isPublishing() {
    return !published.isEmpty();
  }

  /** Removes all series, because the entity may continue on another node. */
  void clear() {
    retain(Set.of());
  }

  private void retain(Set<Series> shown) {
    for (Series series : published) {
      if (!shown.contains(series)) {
        REMAINING.remove(tags(series));
        RATIO.remove(tags(series));
      }
    }
    published = shown;
  }

  private static void addCounter(
      Map<Series, Balance> balances, Budget budget, String value, QuotaAmounts used) {
    BiConsumer<String, Balance> add =
        (unit, it) -> balances.merge(new Series(budget.name(), unit), it, Balance::min);
    budget
        .costMicrosFor(value)
        .ifPresent(it -> add.accept("dollars", balance(it, used.costMicros(), 1e6)));
    budget.tokens().ifPresent(it -> add.accept("tokens", balance(it, used.tokens(), 1)));
    budget.calls().ifPresent(it -> add.accept("calls", balance(it, used.calls(), 1)));
    budget
        .time()
        .ifPresent(it -> add.accept("seconds", balance(it.toMillis(), used.millis(), 1e3)));
  }

  private static Balance balance(long limit, long used, double perUnit) {
    double left = (double) Math.max(0, limit - used);
    return new Balance(left / perUnit, left / Math.max(1, limit));
  }

  private TagSet tags(Series series) {
    return TagSet.of("tenant", tenant)
        .withTag("budget", series.budget())
        .withTag("unit", series.unit());
  }
}
