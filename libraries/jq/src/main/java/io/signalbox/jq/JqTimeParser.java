package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Parses times with the conversions of C's strptime. As there, a UTC offset is read but not
 * applied.
 */
final class JqTimeParser {
  private final String text;
  private final String fullFormat;
  private int position;
  private int year = 1900;
  private int month = 1;
  private int day = 1;
  private int hour;
  private int minute;
  private int second;
  private int century = -1;
  private int dayOfYear = -1;
  private boolean afternoon;

  JqTimeParser(String text, String format) {
    this.text = text;
    this.fullFormat = format;
  }

  JsonNode parse() {
    applyFormat(fullFormat);
    if (position < text.length()) {
      throw mismatch();
    }
    try {
      LocalDate date =
          dayOfYear > 0 ? LocalDate.ofYearDay(year, dayOfYear) : LocalDate.of(year, month, day);
      int seconds = Math.min(second, 59);
      LocalDateTime time = date.atTime(hour + (afternoon ? 12 : 0), minute, seconds);
      return JqDateFunctions.brokenDownArray(time, (double) second - seconds);
    } catch (DateTimeException e) {
      throw mismatch();
    }
  }

  private JqErrorException mismatch() {
    return new JqErrorException(
        "date \"" + text + "\" does not match format \"" + fullFormat + "\"");
  }

  private void applyFormat(String format) {
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (Character.isWhitespace(c)) {
        skipWhitespace();
      } else if (c != '%' || i + 1 == format.length()) {
        expect(c);
      } else {
        char specifier = format.charAt(++i);
        if ("EO-_0^#".indexOf(specifier) >= 0 && i + 1 < format.length()) {
          specifier = format.charAt(++i);
        }
        applyConversion(specifier);
      }
    }
  }

  private void skipWhitespace() {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
  }

  private void expect(char c) {
    if (position >= text.length() || text.charAt(position) != c) {
      throw mismatch();
    }
    position++;
  }

  private int readNumber(int digits, int min, int max) {
    skipWhitespace();
    int from = position;
    int value = 0;
    while (position < text.length()
        && position - from < digits
        && Character.isDigit(text.charAt(position))) {
      value = value * 10 + Character.digit(text.charAt(position++), 10);
    }
    if (position == from || value < min || value > max) {
      throw mismatch();
    }
    return value;
  }

  private int readName(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      for (String candidate : List.of(name, name.substring(0, Math.min(3, name.length())))) {
        if (text.regionMatches(true, position, candidate, 0, candidate.length())) {
          position += candidate.length();
          return i;
        }
      }
    }
    throw mismatch();
  }

  private void applyConversion(char specifier) {
    switch (specifier) {
      case 'Y' -> year = readNumber(4, 0, 9999);
      case 'C' -> century = readNumber(2, 0, 99);
      case 'y' -> {
        int twoDigitYear = readNumber(2, 0, 99);
        year =
            century >= 0
                ? century * 100 + twoDigitYear
                : twoDigitYear + (twoDigitYear < 69 ? 2000 : 1900);
      }
      case 'm' -> month = readNumber(2, 1, 12);
      case 'd', 'e' -> day = readNumber(2, 1, 31);
      case 'j' -> dayOfYear = readNumber(3, 1, 366);
      case 'H', 'k' -> hour = readNumber(2, 0, 23);
      case 'I', 'l' -> hour = readNumber(2, 1, 12) % 12;
      case 'M' -> minute = readNumber(2, 0, 59);
      case 'S' -> second = readNumber(2, 0, 60);
      case 'p', 'P' -> afternoon = readName(List.of("AM", "PM")) == 1;
      case 'a', 'A' -> readName(JqTimeFormatter.DAYS);
      case 'b', 'B', 'h' -> month = readName(JqTimeFormatter.MONTHS) + 1;
      case 'u', 'w', 'U', 'W', 'V', 'g' -> readNumber(2, 0, 99);
      case 'G' -> readNumber(4, 0, 9999);
      case 'n', 't' -> skipWhitespace();
      case '%' -> expect('%');
      case 's' -> readEpochSeconds();
      case 'z' -> skipOffset();
      case 'Z' -> skipWord();
      default -> applyComposite(specifier);
    }
  }

  private void applyComposite(char specifier) {
    String format =
        switch (specifier) {
          case 'F' -> "%Y-%m-%d";
          case 'T', 'X' -> "%H:%M:%S";
          case 'R' -> "%H:%M";
          case 'r' -> "%I:%M:%S %p";
          case 'D', 'x' -> "%m/%d/%y";
          case 'c' -> "%a %b %e %H:%M:%S %Y";
          default -> throw mismatch();
        };
    applyFormat(format);
  }

  private void skipWord() {
    while (position < text.length() && !Character.isWhitespace(text.charAt(position))) {
      position++;
    }
  }

  private void skipOffset() {
    skipWhitespace();
    if (position < text.length() && text.charAt(position) == 'Z') {
      position++;
      return;
    }
    if (position >= text.length() || "+-".indexOf(text.charAt(position)) < 0) {
      throw mismatch();
    }
    position++;
    readNumber(2, 0, 24);
    if (position < text.length() && text.charAt(position) == ':') {
      position++;
    }
    if (position < text.length() && Character.isDigit(text.charAt(position))) {
      readNumber(2, 0, 59);
    }
  }

  private void readEpochSeconds() {
    int from = position;
    while (position < text.length()
        && position - from < 11
        && Character.isDigit(text.charAt(position))) {
      position++;
    }
    if (position == from) {
      throw mismatch();
    }
    long seconds = Long.parseLong(text.substring(from, position));
    LocalDateTime time = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
    year = time.getYear();
    month = time.getMonthValue();
    day = time.getDayOfMonth();
    hour = time.getHour();
    minute = time.getMinute();
    second = time.getSecond();
  }
}
