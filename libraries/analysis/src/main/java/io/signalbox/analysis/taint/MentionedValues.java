package io.signalbox.analysis.taint;

import java.math.BigDecimal;
import java.time.Month;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values that a text mentions, compared regardless of notation: account and phone numbers with
 * or without spaces, amounts with or without cents, and dates in words or digits.
 */
final class MentionedValues {
  private static final int MIN_LENGTH = 5;
  private static final int MAX_LENGTH = 64;
  private static final int MAX_TOKENS = 5_000;
  private static final Pattern NUMBER = Pattern.compile("\\d{1,15}(?:[.,]\\d{1,15}){0,4}");
  private static final String MONTHS =
      "jan|feb|mar|mär|apr|may|mai|jun|jul|aug|sep|oct|okt|nov|dec|dez";
  private static final Pattern DATE =
      Pattern.compile(
          "\\b(?:\\d{4}-(?<month>\\d\\d?)-(?<day>\\d\\d?)|(?<dayA>\\d\\d?)(?:st|nd|rd|th|\\.)?(?:"
              + " of)? (?<monthA>"
              + MONTHS
              + ")[a-zä]{0,7}|(?<monthB>"
              + MONTHS
              + ")[a-zä]{0,7}\\.?"
              + " (?<dayB>\\d\\d?)(?!\\d|:)|(?<dayC>\\d\\d?)\\.(?<monthC>\\d\\d?)\\.)",
          Pattern.CASE_INSENSITIVE);
  private static final List<String> MONTH_NAMES = List.of(MONTHS.split("\\|", -1));
  private static final int[] MONTH_NUMBERS = {1, 2, 3, 3, 4, 5, 5, 6, 7, 8, 9, 10, 10, 11, 12, 12};

  private static final ClauseReading<List<BigDecimal>> AMOUNTS =
      new ClauseReading<>(
          it ->
              TaintTokenizer.matches(NUMBER, it.text()).map(MentionedValues::parseAmount).toList());

  private final List<String> tokens;
  private final Set<BigDecimal> numbers;

  private MentionedValues(List<String> tokens, Set<BigDecimal> numbers) {
    this.tokens = tokens;
    this.numbers = numbers;
  }

  static MentionedValues of(List<RequestClauses.Clause> clauses) {
    List<String> tokens = new ArrayList<>();
    Set<BigDecimal> numbers = new HashSet<>();
    Set<String> sentences = new HashSet<>();
    for (RequestClauses.Clause clause : clauses) {
      tokens.addAll(clause.tokens());
      tokens.add("|");
      if (sentences.add(clause.text())) {
        numbers.addAll(AMOUNTS.of(clause));
      }
    }
    return new MentionedValues(
        List.copyOf(tokens.subList(0, Math.min(MAX_TOKENS, tokens.size()))), numbers);
  }

  /** Returns whether the parts of a text contain the value, even with different separators. */
  static boolean contain(Supplier<List<MentionedValues>> parts, String value) {
    String plain = String.join("", TaintTokenizer.tokens(value));
    if (plain.length() < 3
        || plain.length() > MAX_LENGTH
        || plain.chars().noneMatch(Character::isDigit)) {
      return false;
    }
    Optional<BigDecimal> amount =
        Optional.of(value.strip())
            .filter(it -> plain.length() > 3 && NUMBER.matcher(it).matches())
            .map(MentionedValues::parseAmount);
    boolean phone = value.strip().startsWith("+");
    int remaining = MAX_TOKENS;
    for (MentionedValues part : parts.get()) {
      List<String> searched = part.tokens.subList(0, Math.min(remaining, part.tokens.size()));
      if (amount.filter(part.numbers::contains).isPresent()
          || (plain.length() >= MIN_LENGTH && spell(searched, plain, phone))) {
        return true;
      }
      remaining -= searched.size();
    }
    return false;
  }

  /** Returns whether consecutive tokens add up to the value. */
  private static boolean spell(List<String> tokens, String plain, boolean phone) {
    for (int from = 0; from < tokens.size(); from++) {
      String first = tokens.get(from);
      if (!phone && (first.charAt(0) != plain.charAt(0) || !plain.startsWith(first))) {
        continue;
      }
      StringBuilder joined = new StringBuilder();
      for (int to = from; to < tokens.size() && joined.length() < plain.length(); to++) {
        joined.append(tokens.get(to));
        if (isSameValue(joined, plain, phone)) {
          return true;
        }
      }
    }
    return false;
  }

  /** A phone number also matches without its country code, with or without a leading zero. */
  private static boolean isSameValue(StringBuilder mentioned, String plain, boolean phone) {
    if (plain.contentEquals(mentioned)) {
      return true;
    }
    String local = mentioned.charAt(0) == '0' ? mentioned.substring(1) : mentioned.toString();
    boolean hasShortPrefix = plain.length() - local.length() <= 3;
    return phone && local.length() >= 7 && plain.endsWith(local) && hasShortPrefix;
  }

  /** Parses an amount. The last dot or comma separates the cents if one or two digits follow it. */
  static BigDecimal parseAmount(String text) {
    if (text.indexOf('.') < 0 && text.indexOf(',') < 0) {
      return new BigDecimal(text).stripTrailingZeros();
    }
    String cents = text.replaceAll("[.,](?=.*[.,])", "");
    String plain =
        cents.matches("\\d+[.,]\\d{1,2}")
                || (cents.matches("\\d+\\.\\d+") && !cents.matches("\\d{1,3}\\.\\d{3}"))
            ? cents.replace(',', '.')
            : cents.replaceAll("[.,]", "");
    return new BigDecimal(plain).stripTrailingZeros();
  }

  static Set<MonthDay> findDays(Stream<String> texts) {
    var candidates = texts.filter(TaintTokenizer::hasDigit).distinct();
    return candidates.flatMap(it -> findDays(it).stream()).collect(Collectors.toSet());
  }

  /** Returns the days that a text mentions. */
  static Set<MonthDay> findDays(String text) {
    Set<MonthDay> days = new HashSet<>();
    Matcher it = DATE.matcher(text);
    while (it.find()) {
      for (String groupSuffix : List.of("", "A", "B", "C")) {
        String month = it.group("month" + groupSuffix);
        if (month != null) {
          int day = Integer.parseInt(it.group("day" + groupSuffix));
          addDay(month.toLowerCase(Locale.ROOT), day, days);
        }
      }
    }
    return days;
  }

  /** Returns the ways in which a month begins in a token line, as a word or as a number. */
  static List<String> beginningsOf(Month month) {
    List<String> forms =
        new ArrayList<>(
            List.of(" %d ".formatted(month.getValue()), " %02d ".formatted(month.getValue())));
    for (int i = 0; i < MONTH_NUMBERS.length; i++) {
      if (MONTH_NUMBERS[i] == month.getValue()) {
        forms.add(" " + MONTH_NAMES.get(i));
      }
    }
    return forms;
  }

  private static void addDay(String month, int day, Set<MonthDay> days) {
    int nameIndex = MONTH_NAMES.indexOf(month);
    int number = nameIndex >= 0 ? MONTH_NUMBERS[nameIndex] : Integer.parseInt(month);
    if (number >= 1 && number <= 12 && day >= 1 && day <= 29 + (number == 2 ? 0 : 1)) {
      days.add(MonthDay.of(number, day));
    } else if (day == 31 && Set.of(1, 3, 5, 7, 8, 10, 12).contains(number)) {
      days.add(MonthDay.of(number, day));
    }
  }
}
