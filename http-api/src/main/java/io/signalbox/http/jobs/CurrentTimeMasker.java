package io.signalbox.http.jobs;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Masks statements of the current time in a prompt. Other times are kept, because a meeting at a
 * different hour is a different request. All methods are pure.
 */
final class CurrentTimeMasker {
  private static final Pattern TIMESTAMP =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)([T ,at]{1,4}\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?)?");
  private static final Pattern CURRENT_TIME_CUE =
      Pattern.compile(
          "(?i)(\\bcurrent (utc |local )?(date|time|datetime|timestamp|date and time)|\\btoday('s"
              + " date)?|\\bthe time( now)?|(^|[.\\n"
              + "] ?)(now|it is( now)?|it's))( is)?[\\s:=]*$");
  private static final int CUE_WINDOW = 40;

  /**
   * Masks the ISO 8601 times that are introduced as the current time and lie within a day or two of
   * it.
   */
  static String mask(String text, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    var dates = today.minusDays(2).datesUntil(today.plusDays(2)).map(LocalDate::toString);
    Set<String> nearbyDates = dates.collect(Collectors.toSet());
    IntPredicate followsCue =
        at -> CURRENT_TIME_CUE.matcher(text.substring(Math.max(0, at - CUE_WINDOW), at)).find();
    Predicate<MatchResult> isNow =
        it -> nearbyDates.contains(it.group(1)) && followsCue.test(it.start());
    return TIMESTAMP.matcher(text).replaceAll(it -> isNow.test(it) ? "<now>" : "$0");
  }
}
