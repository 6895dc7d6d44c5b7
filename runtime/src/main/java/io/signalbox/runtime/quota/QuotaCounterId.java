package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Identifies one counter of a budget.
 *
 * @param value the values that are counted separately, or empty
 * @param since the start of the period, or empty
 */
record QuotaCounterId(String budget, String value, String since) {
  private static final String SEPARATOR = "\u001f";

  /** Returns the counter that a call with this path is charged to at the given time. */
  static QuotaCounterId of(Budget budget, Map<String, String> path, Instant now) {
    var values =
        budget.separateDimensions().stream().map(it -> Budget.valueIn(path, it).orElse(""));
    String value = values.collect(Collectors.joining(","));
    return new QuotaCounterId(budget.name(), value, periodOf(budget, now));
  }

  /** Returns the start of the current period as it is stored, or empty if there is none. */
  static String periodOf(Budget budget, Instant now) {
    return budget.periodStart(now).map(Instant::toString).orElse("");
  }

  static QuotaCounterId of(String id) {
    String[] parts = id.split(SEPARATOR, -1);
    return new QuotaCounterId(parts[0], parts[1], parts[2]);
  }

  /** Returns the text with which the ids of all counters of a budget begin. */
  static String prefixOf(String budget) {
    return budget + SEPARATOR;
  }

  /** Returns whether the counter with this id is one interval of a rate of tokens. */
  static boolean isTokenWindow(String id) {
    return id.startsWith(Budget.TOKEN_WINDOW, id.indexOf(SEPARATOR) - Budget.TOKEN_WINDOW.length());
  }

  /** Returns a call's amounts as the counter with this id counts them. */
  static QuotaAmounts countedIn(String id, QuotaAmounts amounts) {
    return isTokenWindow(id) ? amounts.forTokenRate() : amounts;
  }

  String text() {
    return String.join(SEPARATOR, budget, value, since);
  }

  Optional<Instant> periodStart() {
    return since.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(since));
  }
}
