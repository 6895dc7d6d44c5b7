package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An amount of dollars per period, written like {@code 50/month}.
 *
 * @param period an ISO 8601 period, or empty for a limit that never resets
 */
record SpendingLimit(BigDecimal dollars, Optional<String> period) {
  private static final Pattern FORM = Pattern.compile("\\$?(\\d{1,9}(?:\\.\\d{1,6})?)/([a-z]+)");
  private static final Map<String, String> PERIODS =
      Map.of(
          "day", "P1D", "week", "P1W", "month", "P1M", "quarter", "P3M", "year", "P1Y", "total",
          "");

  static SpendingLimit parse(String text) throws CliException {
    Matcher matcher = FORM.matcher(text);
    String period = matcher.matches() ? PERIODS.get(matcher.group(2)) : null;
    // A shell turns an unquoted $50 into 0.
    if (period == null || new BigDecimal(matcher.group(1)).signum() == 0) {
      throw CliException.local(
          "\"" + text + "\" is not a budget.",
          "Write dollars above zero and a period, such as 50/month, without a dollar sign. The periods are day, week, month, quarter, year and total.");
    }
    return new SpendingLimit(
        new BigDecimal(matcher.group(1)), Optional.of(period).filter(it -> !it.isEmpty()));
  }

  /** Returns whether a stored budget has this limit. */
  boolean isLimitOf(JsonNode budget) {
    return budget.at("/limits/money").decimalValue().compareTo(dollars) == 0
        && budget.path("period").asText("").equals(period.orElse(""));
  }
}
