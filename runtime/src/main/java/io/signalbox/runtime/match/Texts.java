package io.signalbox.runtime.match;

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
final class Texts {
  private static final Pattern SIGNS = Pattern.compile("[\\\\^$*+?{}\\[\\]()|]");
  private static final int STEPS = 100_000;

  private Texts() {}

  /** Returns whether the literal equals the text or, as a regular expression, matches all of it. */
  static boolean takes(String wanted, String actual) {
    return wanted.equals(actual) || (patterned(wanted) && matches(wanted, actual));
  }

  /**
   * Returns whether the literal could be a regular expression. A dot alone does not make it one.
   */
  static boolean patterned(String wanted) {
    return SIGNS.matcher(wanted).find();
  }

  /** Returns a literal that matches only this text. */
  static String exactly(String text) {
    return patterned(text) ? Pattern.quote(text) : text;
  }

  /** Returns the only text that the literal matches, if there is exactly one. */
  static Optional<String> only(String wanted) {
    if (wanted.startsWith("\\Q") && wanted.indexOf("\\E") == wanted.length() - 2) {
      return Optional.of(wanted.substring(2, wanted.length() - 2));
    }
    return patterned(wanted) ? Optional.empty() : Optional.of(wanted);
  }

  private static boolean matches(String pattern, String actual) {
    try {
      return Pattern.compile(pattern).matcher(new Metered(actual)).matches();
    } catch (PatternSyntaxException | TooManySteps | StackOverflowError e) {
      // The literal is not a valid regular expression, or it exceeds the limits on this text.
      return false;
    }
  }

  /** Returns whether both texts denote the same instant, regardless of their offsets. */
  static boolean sameTime(String wanted, String actual) {
    try {
      return OffsetDateTime.parse(wanted)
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
  static Optional<String> plain(JsonNode value) {
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (value.isNumber() && Double.isFinite(value.doubleValue())) {
      BigDecimal number = value.decimalValue().stripTrailingZeros();
      // Use plain notation only if it is short.
      return Optional.of(
          Math.abs(number.scale()) > 64 ? number.toString() : number.toPlainString());
    }
    return Optional.of(value.isContainerNode() ? ordered(value) : value.asText());
  }

  private static String ordered(JsonNode value) {
    StringBuilder text = new StringBuilder();
    if (value.isObject()) {
      Map<String, JsonNode> fields = new TreeMap<>();
      value.properties().forEach(it -> fields.put(it.getKey(), it.getValue()));
      fields.forEach((name, it) -> text.append(name).append(':').append(ordered(it)).append(','));
      return "{" + text + "}";
    }
    if (value.isArray()) {
      value.forEach(it -> text.append(ordered(it)).append(','));
      return "[" + text + "]";
    }
    return value.isNumber() ? plain(value).orElse("") : value.toString();
  }

  /** Thrown when a match reads the text too many times. */
  private static final class TooManySteps extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooManySteps() {
      super("The pattern exceeded its step limit.", null, false, false);
    }
  }

  /** A text that allows a limited number of reads, so that no pattern can keep a thread busy. */
  private static final class Metered implements CharSequence {
    private final String text;
    private int left = STEPS;

    Metered(String text) {
      this.text = text;
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public char charAt(int index) {
      if (left <= 0) {
        throw new TooManySteps();
      }
      left--;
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
