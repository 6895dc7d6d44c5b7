package io.signalbox.engine.run.retry;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes two values that differ only because the clock has advanced. Each changed time must be
 * within a day of the present, and later by no more than the time that has passed.
 *
 * @param isFromClock whether a time of the later value, in seconds, cannot have come from data
 */
public record TimestampComparator(Instant since, Instant now, LongPredicate isFromClock) {
  /** A date with a time, or the seconds or milliseconds since 1970. */
  private static final Pattern TIME =
      Pattern.compile(
          "(?<!\\d)(?:(\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d)|(\\d{10})(?:\\d{3})?)(?:\\.\\d+)?(?!\\d)");

  public boolean matches(JsonNode earlier, JsonNode later) {
    return earlier.equals(
        (a, b) -> a.getNodeType() == b.getNodeType() && matches(text(a), text(b)) ? 0 : 1, later);
  }

  private boolean matches(String earlier, String later) {
    return Arrays.equals(TIME.split(earlier, -1), TIME.split(later, -1))
        && Streams.zip(
                TIME.matcher(earlier).results(),
                TIME.matcher(later).results(),
                (a, b) -> a.group().equals(b.group()) || hasAdvanced(seconds(a), seconds(b)))
            .allMatch(it -> it);
  }

  private boolean hasAdvanced(long from, long to) {
    long passed = now.getEpochSecond() - since.getEpochSecond() + 1;
    return from <= to
        && to - from <= passed
        && Math.abs(to - now.getEpochSecond()) <= 86_400
        && isFromClock.test(to);
  }

  /** Returns the times within a value, in seconds. */
  public static Stream<Long> timesIn(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().flatMap(TimestampComparator::timesIn)
        : TIME.matcher(text(value)).results().map(TimestampComparator::seconds);
  }

  private static long seconds(MatchResult time) {
    try {
      return time.group(1) == null
          ? Long.parseLong(time.group(2))
          : Instant.parse(time.group(1).replace(' ', 'T') + "Z").getEpochSecond();
    } catch (DateTimeParseException _) {
      return 0; // It is no time, so it is not near the present.
    }
  }

  /** A number that can be a time is written without an exponent. */
  private static String text(JsonNode value) {
    return value.isNumber() && value.doubleValue() < 1e14 && value.doubleValue() > 1
        ? value.decimalValue().stripTrailingZeros().toPlainString()
        : value.toString();
  }
}
