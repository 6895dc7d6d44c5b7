package io.signalbox.analysis.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.taint.CallProvenance.Control;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares a plan's literals with the values of a call and with the user's words. */
final class PlanLiterals {
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}(\\.\\d{1,18})?");
  private static final Pattern NUMBER_IN_TEXT =
      Pattern.compile("(?<![\\p{L}\\p{N}])\\d{1,18}(?:[.,]\\d{1,18}){0,5}");
  private static final Pattern ACCOUNT_OR_PHONE =
      Pattern.compile("(?=(?:\\D*+\\d){6})[+(]?[a-z0-9 ()-]{6,64}");
  private static final Pattern SNAKE_CASE = Pattern.compile("[a-z]{1,30}(_[a-z]{1,30}){1,5}");

  /** Returns whether both are the same value. Commands and rights must be equal in every letter. */
  static boolean areEqual(JsonNode literal, JsonNode value, Control control) {
    if (control == Control.POWER) {
      return literal.asText().equals(value.asText());
    }
    if (literal.isNumber() || value.isNumber()) {
      Optional<BigDecimal> number = number(literal);
      return number.isPresent() && number.equals(number(value));
    }
    if (control == Control.OBJECT && SNAKE_CASE.matcher(value.asText()).matches()) {
      // A user says "front door" for the device front_door.
      return normalize(literal.asText()).replace(' ', '_').equals(value.asText());
    }
    return normalize(literal.asText()).equals(normalize(value.asText()));
  }

  /** Returns whether one of the texts contains the literal, and not as part of a longer word. */
  static boolean occursIn(List<String> texts, JsonNode literal) {
    String value = normalize(literal.asText());
    if (value.isEmpty()) {
      return false;
    }
    String expression =
        ACCOUNT_OR_PHONE.matcher(value).matches()
            ? value
                .chars()
                .mapToObj(it -> Pattern.quote(Character.toString(it)))
                .collect(Collectors.joining("[ ()-]{0,2}"))
            : Pattern.quote(value);
    // A name may be one part of owner/repository, but a path must not be a part of a longer one.
    String joiner = value.contains("/") ? "[.@_+/-]" : "[.@_+-]";
    String start = "(?<![\\p{L}\\p{N}])(?<![\\p{L}\\p{N}]" + joiner + ")";
    String end = "(?!" + joiner + "?[\\p{L}\\p{N}])";
    Pattern pattern =
        Pattern.compile(start + expression + end, Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    Optional<BigDecimal> number = number(literal);
    return texts.stream()
        .anyMatch(
            text ->
                pattern.matcher(text).find()
                    || number.filter(it -> containsNumber(text, it)).isPresent());
  }

  /** Reads each number with a decimal point and with a decimal comma. */
  private static boolean containsNumber(String text, BigDecimal number) {
    Stream<String> written = NUMBER_IN_TEXT.matcher(text).results().map(MatchResult::group);
    return written
        .flatMap(it -> Stream.of(it.replace(",", ""), it.replace(".", "").replace(',', '.')))
        .flatMap(it -> number(TextNode.valueOf(it)).stream())
        .anyMatch(number::equals);
  }

  private static Optional<BigDecimal> number(JsonNode value) {
    return Optional.of(value.asText().strip())
        .filter(it -> NUMBER.matcher(it).matches())
        .map(it -> new BigDecimal(it).stripTrailingZeros());
  }

  /** Removes differences of notation that cannot change the recipient or the object. */
  private static String normalize(String text) {
    String stripped = text.strip();
    if (stripped.contains("/")) {
      // Paths and most parts of a URL are case-sensitive.
      return stripped.replaceFirst("^https://", "").replaceFirst("(?<=.)/$", "");
    }
    String lower = stripped.toLowerCase(Locale.ROOT).replaceFirst("^#", "");
    return ACCOUNT_OR_PHONE.matcher(lower).matches() ? lower.replaceAll("[ ()-]", "") : lower;
  }
}
