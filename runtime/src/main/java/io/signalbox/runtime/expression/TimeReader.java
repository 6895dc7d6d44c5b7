package io.signalbox.runtime.expression;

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
final class TimeReader {
  private final String text;
  private final String whole;
  private int at;
  private int year = 1900;
  private int month = 1;
  private int day = 1;
  private int hour;
  private int minute;
  private int second;
  private int century = -1;
  private int dayOfYear = -1;
  private boolean afternoon;

  TimeReader(String text, String format) {
    this.text = text;
    this.whole = format;
  }

  JsonNode read() {
    format(whole);
    if (at < text.length()) {
      throw wrong();
    }
    try {
      LocalDate date =
          dayOfYear > 0 ? LocalDate.ofYearDay(year, dayOfYear) : LocalDate.of(year, month, day);
      int seconds = Math.min(second, 59);
      LocalDateTime time = date.atTime(hour + (afternoon ? 12 : 0), minute, seconds);
      return DateFunctions.list(time, (double) second - seconds);
    } catch (DateTimeException e) {
      throw wrong();
    }
  }

  private Raised wrong() {
    return new Raised("date \"" + text + "\" does not match format \"" + whole + "\"");
  }

  private void format(String format) {
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (Character.isWhitespace(c)) {
        space();
      } else if (c != '%' || i + 1 == format.length()) {
        literal(c);
      } else {
        char to = format.charAt(++i);
        if ("EO-_0^#".indexOf(to) >= 0 && i + 1 < format.length()) {
          to = format.charAt(++i);
        }
        part(to);
      }
    }
  }

  private void space() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private void literal(char c) {
    if (at >= text.length() || text.charAt(at) != c) {
      throw wrong();
    }
    at++;
  }

  private int number(int digits, int least, int most) {
    space();
    int from = at;
    int value = 0;
    while (at < text.length() && at - from < digits && Character.isDigit(text.charAt(at))) {
      value = value * 10 + Character.digit(text.charAt(at++), 10);
    }
    if (at == from || value < least || value > most) {
      throw wrong();
    }
    return value;
  }

  private int name(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      for (String each : List.of(name, name.substring(0, Math.min(3, name.length())))) {
        if (text.regionMatches(true, at, each, 0, each.length())) {
          at += each.length();
          return i;
        }
      }
    }
    throw wrong();
  }

  private void part(char to) {
    switch (to) {
      case 'Y' -> year = number(4, 0, 9999);
      case 'C' -> century = number(2, 0, 99);
      case 'y' -> {
        int two = number(2, 0, 99);
        year = century >= 0 ? century * 100 + two : two + (two < 69 ? 2000 : 1900);
      }
      case 'm' -> month = number(2, 1, 12);
      case 'd', 'e' -> day = number(2, 1, 31);
      case 'j' -> dayOfYear = number(3, 1, 366);
      case 'H', 'k' -> hour = number(2, 0, 23);
      case 'I', 'l' -> hour = number(2, 1, 12) % 12;
      case 'M' -> minute = number(2, 0, 59);
      case 'S' -> second = number(2, 0, 60);
      case 'p', 'P' -> afternoon = name(List.of("AM", "PM")) == 1;
      case 'a', 'A' -> name(TimeFormat.DAYS);
      case 'b', 'B', 'h' -> month = name(TimeFormat.MONTHS) + 1;
      case 'u', 'w', 'U', 'W', 'V', 'g' -> number(2, 0, 99);
      case 'G' -> number(4, 0, 9999);
      case 'n', 't' -> space();
      case '%' -> literal('%');
      case 's' -> epoch();
      case 'z' -> offset();
      case 'Z' -> word();
      default -> inner(to);
    }
  }

  private void inner(char to) {
    String format =
        switch (to) {
          case 'F' -> "%Y-%m-%d";
          case 'T', 'X' -> "%H:%M:%S";
          case 'R' -> "%H:%M";
          case 'r' -> "%I:%M:%S %p";
          case 'D', 'x' -> "%m/%d/%y";
          case 'c' -> "%a %b %e %H:%M:%S %Y";
          default -> throw wrong();
        };
    format(format);
  }

  private void word() {
    while (at < text.length() && !Character.isWhitespace(text.charAt(at))) {
      at++;
    }
  }

  private void offset() {
    space();
    if (at < text.length() && text.charAt(at) == 'Z') {
      at++;
      return;
    }
    if (at >= text.length() || "+-".indexOf(text.charAt(at)) < 0) {
      throw wrong();
    }
    at++;
    number(2, 0, 24);
    if (at < text.length() && text.charAt(at) == ':') {
      at++;
    }
    if (at < text.length() && Character.isDigit(text.charAt(at))) {
      number(2, 0, 59);
    }
  }

  private void epoch() {
    int from = at;
    while (at < text.length() && at - from < 11 && Character.isDigit(text.charAt(at))) {
      at++;
    }
    if (at == from) {
      throw wrong();
    }
    long seconds = Long.parseLong(text.substring(from, at));
    LocalDateTime time = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
    year = time.getYear();
    month = time.getMonthValue();
    day = time.getDayOfMonth();
    hour = time.getHour();
    minute = time.getMinute();
    second = time.getSecond();
  }
}
