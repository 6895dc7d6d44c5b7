package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats values for display in the terminal. */
public final class DisplayFormat {
  private static final DateTimeFormatter TIME_OF_DAY =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());
  private static final DateTimeFormatter DATE_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

  private DisplayFormat() {}

  /**
   * Formats an instant like {@code 14:03:22.118}. Text that cannot be parsed is returned unchanged.
   */
  public static String timeOfDay(String time) {
    return formatInstant(TIME_OF_DAY, time);
  }

  public static String dateTime(String time) {
    return formatInstant(DATE_TIME, time);
  }

  /** Formats the time between two instants like {@code 1.2 s}, {@code 3 min} or {@code 2 h}. */
  static String elapsed(String from, String to) {
    try {
      Duration time =
          Duration.between(Instant.parse(from), to.isEmpty() ? Instant.now() : Instant.parse(to));
      if (time.compareTo(Duration.ofMinutes(2)) < 0) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
      }
      return time.compareTo(Duration.ofHours(2)) < 0
          ? time.toMinutes() + " min"
          : time.toHours() + " h";
    } catch (DateTimeException malformed) {
      return "";
    }
  }

  /** Escapes the text, collapses repeated spaces and truncates it to the given length. */
  public static String truncate(String text, int maxLength) {
    return shorten(TerminalEscaper.escape(text).replaceAll(" +", " ").strip(), maxLength);
  }

  /** Truncates the line to the given number of characters, the last of which is an ellipsis. */
  public static String shorten(String line, int maxLength) {
    return line.codePointCount(0, line.length()) <= maxLength
        ? line
        : line.substring(0, line.offsetByCodePoints(0, maxLength - 1)) + "…";
  }

  /** Formats a number like {@code 12,345}. */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** Formats a size in megabytes, gigabytes or terabytes. */
  static String bytes(long size) {
    int unit = size < 1_000_000_000L ? 0 : size < 1_000_000_000_000L ? 1 : 2;
    return String.format(
        Locale.ROOT, "%.1f %cB", size / Math.pow(1_000, unit + 2), "MGT".charAt(unit));
  }

  /** Formats millionths of a dollar. An amount below one dollar keeps up to six decimals. */
  public static String dollars(long micros) {
    BigDecimal amount = BigDecimal.valueOf(micros, 6);
    int decimals = micros < 1_000_000 ? Math.max(2, amount.stripTrailingZeros().scale()) : 2;
    return String.format(Locale.ROOT, "$%,." + decimals + "f", amount);
  }

  /** Returns the elements of a JSON array as strings. */
  public static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(item -> texts.add(item.asText()));
    return texts;
  }

  /** Joins the elements of a JSON array with commas. */
  public static String list(JsonNode array) {
    return String.join(", ", texts(array));
  }

  /** Returns a task's name, which is the last segment of its JSON pointer. */
  public static String taskName(String pointer) {
    return pointer.substring(pointer.lastIndexOf('/') + 1);
  }

  private static String formatInstant(DateTimeFormatter format, String time) {
    try {
      return format.format(Instant.parse(time));
    } catch (DateTimeException malformed) {
      return time;
    }
  }
}
