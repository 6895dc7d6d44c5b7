package io.signalbox.http.rest.support;

import io.signalbox.protocol.quota.CalendarPeriod;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a budget's {@code period} and {@code timeZone}. Weeks, months and years are those of the
 * calendar. Days are too if a time zone is given, and otherwise they have 24 hours.
 */
final class BudgetPeriodParser {
  private static final Pattern CALENDAR = Pattern.compile("P(\\d{1,9})([DWMY])");
  private static final ZoneId UTC = ZoneId.of("UTC");
  private static final int MAX_DAYS = 3660;
  private static final String RANGE_ERROR = "must be from a millisecond to ten years";

  /** A budget has at most one of the two. */
  record Parsed(Optional<Duration> fixed, Optional<CalendarPeriod> calendar) {
    boolean neverResets() {
      return fixed.isEmpty() && calendar.isEmpty();
    }
  }

  private BudgetPeriodParser() {}

  static Parsed parse(JsonFieldReader fields) {
    Optional<String> text = fields.text("period");
    Optional<ZoneId> zone = fields.text("timeZone").map(it -> parseZone(it, fields));
    Matcher whole = CALENDAR.matcher(text.orElse("").toUpperCase(Locale.ROOT));
    if (whole.matches() && (zone.isPresent() || !whole.group(2).equals("D"))) {
      return new Parsed(Optional.empty(), parseCalendar(whole, zone.orElse(UTC), fields));
    }
    if (zone.isPresent()) {
      fields.addError(
          "timeZone", "needs a period of whole days, weeks, months or years, such as P1D or P1M");
    }
    return new Parsed(text.flatMap(it -> parseFixed(it, fields)), Optional.empty());
  }

  private static ZoneId parseZone(String text, JsonFieldReader fields) {
    try {
      return ZoneId.of(text);
    } catch (DateTimeException _) {
      fields.addError("timeZone", "must be a time zone such as Europe/Berlin, not " + text);
      return UTC;
    }
  }

  private static Optional<CalendarPeriod> parseCalendar(
      Matcher period, ZoneId zone, JsonFieldReader fields) {
    long count = Long.parseLong(period.group(1)) * (period.group(2).equals("Y") ? 12 : 1);
    CalendarPeriod.Unit unit =
        switch (period.group(2)) {
          case "D" -> CalendarPeriod.Unit.DAY;
          case "W" -> CalendarPeriod.Unit.WEEK;
          default -> CalendarPeriod.Unit.MONTH;
        };
    int max =
        switch (unit) {
          case DAY -> MAX_DAYS;
          case WEEK -> MAX_DAYS / 7;
          case MONTH -> 120;
        };
    if (count < 1 || count > max) {
      fields.addError("period", RANGE_ERROR);
      return Optional.empty();
    }
    return Optional.of(new CalendarPeriod((int) count, unit, zone));
  }

  private static Optional<Duration> parseFixed(String text, JsonFieldReader fields) {
    try {
      Duration period = Duration.parse(text);
      if (period.compareTo(Duration.ofMillis(1)) >= 0 && period.toDays() <= MAX_DAYS) {
        return Optional.of(period);
      }
      fields.addError("period", RANGE_ERROR);
    } catch (DateTimeException _) {
      fields.addError(
          "period",
          "must be an ISO 8601 duration such as PT1H or P30D, or whole weeks, months or years such"
              + " as P1M, not "
              + text);
    }
    return Optional.empty();
  }
}
