package io.signalbox.protocol.access;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An amount that a team or one of its members may spend, written as {@code 2000/month}.
 *
 * @param period an ISO 8601 period of the calendar in UTC; absent if the amount never renews
 */
public record TeamBudget(BigDecimal dollars, Optional<String> period) {
  private static final Pattern FORM = Pattern.compile("\\$?(\\d{1,9}(?:\\.\\d{1,6})?)/([a-z]+)");
  private static final Map<String, String> PERIODS =
      Map.of("day", "P1D", "week", "P1W", "month", "P1M", "quarter", "P3M", "year", "P1Y");

  /** Reads dollars per day, week, month, quarter, year or total. */
  public static Optional<TeamBudget> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()
        || !(PERIODS.containsKey(parts.group(2)) || parts.group(2).equals("total"))) {
      return Optional.empty();
    }
    Optional<String> period = Optional.ofNullable(PERIODS.get(parts.group(2)));
    return Optional.of(new TeamBudget(new BigDecimal(parts.group(1)), period));
  }
}
