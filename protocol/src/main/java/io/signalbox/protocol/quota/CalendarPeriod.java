package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;

/**
 * A budget period of whole days, weeks or months that begins at midnight in a time zone. Weeks
 * begin on Monday. Periods follow each other without gaps from the start of 1970, so three months
 * are a quarter and twelve are a calendar year.
 */
public record CalendarPeriod(int count, Unit unit, ZoneId zone) {
  private static final LocalDate FIRST_MONDAY = LocalDate.of(1970, 1, 5);

  /** The unit in which the period is counted. */
  public enum Unit {
    @JsonProperty("day")
    DAY,
    @JsonProperty("week")
    WEEK,
    @JsonProperty("month")
    MONTH
  }

  public CalendarPeriod {
    if (count < 1) {
      throw new IllegalArgumentException("A period must have at least one unit, not " + count);
    }
  }

  /** Returns the start of the period that contains the instant. */
  public Instant start(Instant at) {
    return firstDay(at).atStartOfDay(zone).toInstant();
  }

  /** Returns the start of the period after the one that contains the instant. */
  public Instant end(Instant at) {
    return firstDay(at).plus(count, chronoUnit()).atStartOfDay(zone).toInstant();
  }

  /** Returns the period as an ISO 8601 duration, such as {@code P1M}. */
  public String text() {
    return switch (unit) {
      case DAY -> "P" + count + "D";
      case WEEK -> "P" + count + "W";
      case MONTH -> count % 12 == 0 ? "P" + count / 12 + "Y" : "P" + count + "M";
    };
  }

  private LocalDate firstDay(Instant at) {
    LocalDate origin = unit == Unit.WEEK ? FIRST_MONDAY : LocalDate.EPOCH;
    long elapsed = chronoUnit().between(origin, LocalDate.ofInstant(at, zone));
    return origin.plus(elapsed - Math.floorMod(elapsed, count), chronoUnit());
  }

  private ChronoUnit chronoUnit() {
    return switch (unit) {
      case DAY -> ChronoUnit.DAYS;
      case WEEK -> ChronoUnit.WEEKS;
      case MONTH -> ChronoUnit.MONTHS;
    };
  }
}
