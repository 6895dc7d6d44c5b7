package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses DSL durations: objects with integer days down to milliseconds, or ISO 8601 strings. Years
 * and months are calendar units, counted in UTC from a given instant.
 */
public final class DslDurations {
  static final Set<String> UNITS = Set.of("days", "hours", "minutes", "seconds", "milliseconds");
  static final String EXPECTED =
      "must be a duration: {minutes: 5} (whole days, hours, minutes, seconds, milliseconds), PT5M"
          + " or P1M, or an expression; at most 3650 days";
  private static final Duration MAX_DURATION = Duration.ofDays(3650);
  private static final String NUMBER = "(\\d{1,12}(?:\\.\\d{1,9})?)";
  private static final Pattern ISO =
      Pattern.compile(
          "P(?=.)(?:(\\d{1,4})Y)?(?:(\\d{1,5})M)?(?:NW)?(?:ND)?(?:T(?=.)(?:NH)?(?:NM)?(?:NS)?)?"
              .replace("N", NUMBER));
  private static final long[] SECONDS_PER_UNIT = {604_800, 86_400, 3_600, 60, 1};
  private static final long MAX_AMOUNT = 1_000_000_000_000L;

  private DslDurations() {}

  /** Returns the duration, or empty if the value is invalid, negative or longer than ten years. */
  public static Optional<Duration> parse(JsonNode value) {
    return parse(value, Instant.EPOCH);
  }

  /**
   * Parses a duration that starts at the given instant, which matters if it contains years or
   * months.
   */
  public static Optional<Duration> parse(JsonNode value, Instant from) {
    return (value.isObject() ? parseUnits(value) : parseText(value, from))
        .filter(duration -> !duration.isNegative() && duration.compareTo(MAX_DURATION) <= 0);
  }

  /** Returns whether the length of the duration is independent of its start. */
  static boolean hasFixedLength(JsonNode value) {
    Matcher parts = ISO.matcher(value.asText().strip());
    return !parts.matches() || (parts.group(1) == null && parts.group(2) == null);
  }

  private static Optional<Duration> parseText(JsonNode value, Instant from) {
    if (!value.isTextual()) {
      return Optional.empty();
    }
    String text = value.textValue().strip();
    Matcher parts = ISO.matcher(text);
    if (parts.matches()) {
      return Optional.of(fromIsoParts(parts, from));
    }
    try {
      return Optional.of(Duration.parse(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static Duration fromIsoParts(Matcher parts, Instant from) {
    ZonedDateTime begin = from.atZone(ZoneOffset.UTC);
    ZonedDateTime end = begin.plusYears(integerGroup(parts, 1)).plusMonths(integerGroup(parts, 2));
    BigDecimal seconds = BigDecimal.ZERO;
    for (int i = 0; i < SECONDS_PER_UNIT.length; i++) {
      String part = parts.group(i + 3);
      if (part != null) {
        seconds =
            seconds.add(new BigDecimal(part).multiply(BigDecimal.valueOf(SECONDS_PER_UNIT[i])));
      }
    }
    long nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue();
    return Duration.between(begin, end).plusSeconds(seconds.longValue()).plusNanos(nanos);
  }

  private static long integerGroup(Matcher parts, int group) {
    return parts.group(group) == null ? 0 : Long.parseLong(parts.group(group));
  }

  private static Optional<Duration> parseUnits(JsonNode value) {
    Duration sum = Duration.ZERO;
    for (Map.Entry<String, JsonNode> unit : value.properties()) {
      JsonNode amount = unit.getValue();
      if (!amount.isIntegralNumber()
          || !amount.canConvertToLong()
          || amount.longValue() < 0
          || amount.longValue() > MAX_AMOUNT) {
        return Optional.empty();
      }
      long n = amount.longValue();
      switch (unit.getKey()) {
        case "days" -> sum = sum.plusDays(n);
        case "hours" -> sum = sum.plusHours(n);
        case "minutes" -> sum = sum.plusMinutes(n);
        case "seconds" -> sum = sum.plusSeconds(n);
        case "milliseconds" -> sum = sum.plusMillis(n);
        default -> {
          return Optional.empty();
        }
      }
    }
    return value.isEmpty() ? Optional.empty() : Optional.of(sum);
  }
}
