package io.signalbox.engine.eventfilter;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Matches the literals and regular expressions of event filters, and converts values to a
 * comparable form.
 */
final class EventFilterLiterals {
  private static final Pattern REGEX_METACHARACTERS = Pattern.compile("[\\\\^$*+?{}\\[\\]()|]");
  private static final int MAX_STEPS = 100_000;

  /** Returns whether the literal equals the text or, as a regular expression, matches all of it. */
  static boolean accepts(String literal, String actual) {
    return literal.equals(actual) || (isPattern(literal) && matchesPattern(literal, actual));
  }

  /**
   * Returns whether the literal could be a regular expression. A dot alone does not make it one.
   */
  static boolean isPattern(String literal) {
    return REGEX_METACHARACTERS.matcher(literal).find();
  }

  /** Returns a literal that matches only this text. */
  static String quote(String text) {
    return isPattern(text) ? Pattern.quote(text) : text;
  }

  /** Returns the only text that the literal matches, if there is exactly one. */
  static Optional<String> singleValue(String literal) {
    if (literal.startsWith("\\Q") && literal.indexOf("\\E") == literal.length() - 2) {
      return Optional.of(literal.substring(2, literal.length() - 2));
    }
    return isPattern(literal) ? Optional.empty() : Optional.of(literal);
  }

  private static boolean matchesPattern(String pattern, String actual) {
    try {
      return Pattern.compile(pattern).matcher(new MeteredText(actual)).matches();
    } catch (PatternSyntaxException | StepLimitException | StackOverflowError e) {
      // The literal is not a valid regular expression, or it exceeds the limits on this text.
      return false;
    }
  }

  /** Returns whether both texts denote the same instant, regardless of their offsets. */
  static boolean sameTime(String literal, String actual) {
    try {
      return OffsetDateTime.parse(literal)
          .toInstant()
          .equals(OffsetDateTime.parse(actual).toInstant());
    } catch (DateTimeException e) {
      return false;
    }
  }

  /**
   * Returns the comparable form of a value, in which 42, 42.0 and "42" are equal. It is empty for
   * null.
   */
  static Optional<String> canonical(JsonNode value) {
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (value.isNumber() && Double.isFinite(value.doubleValue())) {
      BigDecimal number = value.decimalValue().stripTrailingZeros();
      // Use plain notation only if it is short.
      return Optional.of(
          Math.abs(number.scale()) > 64 ? number.toString() : number.toPlainString());
    }
    return Optional.of(value.isContainerNode() ? sortedForm(value) : value.asText());
  }

  private static String sortedForm(JsonNode value) {
    StringBuilder text = new StringBuilder();
    if (value.isObject()) {
      Map<String, JsonNode> fields = new TreeMap<>();
      value.properties().forEach(it -> fields.put(it.getKey(), it.getValue()));
      fields.forEach(
          (name, it) -> text.append(name).append(':').append(sortedForm(it)).append(','));
      return "{" + text + "}";
    }
    if (value.isArray()) {
      value.forEach(it -> text.append(sortedForm(it)).append(','));
      return "[" + text + "]";
    }
    return value.isNumber() ? canonical(value).orElse("") : value.toString();
  }

  /** Thrown when a match reads the text too many times. */
  private static final class StepLimitException extends RuntimeException {
    StepLimitException() {
      super("The pattern exceeded its step limit.", null, false, false);
    }
  }

  /** A text that allows a limited number of reads, so that no pattern can keep a thread busy. */
  private static final class MeteredText implements CharSequence {
    private final String text;
    private int remainingSteps = MAX_STEPS;

    MeteredText(String text) {
      this.text = text;
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      if (remainingSteps <= 0) {
        throw new StepLimitException();
      }
      remainingSteps--;
      return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.substring(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
