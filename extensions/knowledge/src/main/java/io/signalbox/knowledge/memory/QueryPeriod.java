package io.signalbox.knowledge.memory;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.Month;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A day or a month that a query names, in English or as an ISO date. */
record QueryPeriod(OptionalInt year, Month month, OptionalInt day) {
  private static final float DAY_WEIGHT = 0.8f;
  private static final float MONTH_WEIGHT = 0.4f;

  // People report an event for some days after it, and announce it only shortly before.
  private static final double DAYS_AFTER = 7;
  private static final double DAYS_BEFORE = 2;

  private static final String MONTH =
      Arrays.stream(Month.values())
          .map(Month::name)
          .collect(Collectors.joining("|", "(?<month>", ")\\b"));
  private static final String DAY = "(?<day>\\d{1,2})(?:ST|ND|RD|TH)?\\b";
  private static final String YEAR = "(?:,? ?(?<year>\\d{4})\\b)";

  /** A month's name alone is not enough, because May, March and June are also other words. */
  private static final List<Pattern> FORMS =
      List.of(
          Pattern.compile("\\b(?<year>\\d{4})-(?<month>\\d\\d)-(?<day>\\d\\d)(?!\\d)"),
          Pattern.compile("\\b" + DAY + " (?:OF )?" + MONTH + YEAR + "?"),
          Pattern.compile("\\b" + MONTH + " " + DAY + YEAR + "?"),
          Pattern.compile("\\b" + MONTH + YEAR),
          Pattern.compile("\\b(?:IN|OF|DURING|LAST|THIS|EARLY|MID|LATE) " + MONTH));

  static Optional<QueryPeriod> find(String query) {
    String text = query.toUpperCase(Locale.ROOT);
    return FORMS.stream()
        .flatMap(it -> it.matcher(text).results().limit(1))
        .findFirst()
        .flatMap(QueryPeriod::parse);
  }

  private static Optional<QueryPeriod> parse(MatchResult match) {
    String name = match.group("month");
    try {
      Month month = name.length() == 2 ? Month.of(Integer.parseInt(name)) : Month.valueOf(name);
      return Optional.of(new QueryPeriod(number(match, "year"), month, number(match, "day")))
          .filter(it -> it.day.orElse(1) >= 1 && it.day.orElse(1) <= month.maxLength());
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }

  private static OptionalInt number(MatchResult match, String group) {
    return match.namedGroups().containsKey(group) && match.group(group) != null
        ? OptionalInt.of(Integer.parseInt(match.group(group)))
        : OptionalInt.empty();
  }

  /** Returns the score of a memory from that day. A period without a year recurs every year. */
  float score(long epochDay) {
    long bounded = Math.clamp(epochDay, -1_000_000, 1_000_000);
    int own = LocalDate.ofEpochDay(bounded).getYear();
    return (day.isPresent() ? DAY_WEIGHT : MONTH_WEIGHT)
        * Math.max(closeness(bounded, year.orElse(own)), closeness(bounded, year.orElse(own - 1)));
  }

  private float closeness(long epochDay, int inYear) {
    LocalDate start = LocalDate.of(inYear, month, 1);
    long first = start.toEpochDay() + day.orElse(1) - 1;
    long last = day.isPresent() ? first : first + start.lengthOfMonth() - 1;
    return (float)
        Math.exp(
            epochDay < first
                ? (epochDay - first) / DAYS_BEFORE
                : Math.min(0, last - epochDay) / DAYS_AFTER);
  }
}
