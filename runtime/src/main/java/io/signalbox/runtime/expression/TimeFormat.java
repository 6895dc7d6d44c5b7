package io.signalbox.runtime.expression;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.List;

/** Formats times with the conversions of C's strftime, in English and in UTC. */
final class TimeFormat {
  static final List<String> DAYS =
      List.of("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday");
  static final List<String> MONTHS =
      List.of(
          "January",
          "February",
          "March",
          "April",
          "May",
          "June",
          "July",
          "August",
          "September",
          "October",
          "November",
          "December");

  private static final int LONGEST = 4096;

  private TimeFormat() {}

  static String write(LocalDateTime time, String format) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (c != '%' || i + 1 == format.length()) {
        text.append(c);
        continue;
      }
      char to = format.charAt(++i);
      boolean plain = "-_0^#EO".indexOf(to) >= 0 && i + 1 < format.length();
      String part = part(time, plain ? format.charAt(++i) : to);
      text.append(plain ? flagged(to, part) : part);
      if (text.length() > LONGEST) {
        throw new Raised("strftime/1: unknown system failure");
      }
    }
    return text.toString();
  }

  private static String flagged(char flag, String part) {
    boolean number = part.length() > 1 && (part.startsWith("0") || part.startsWith(" "));
    return switch (flag) {
      case '-' -> number ? part.replaceFirst("^[0 ]+(?=.)", "") : part;
      case '_' -> number ? " " + part.substring(1) : part;
      case '^' -> part.toUpperCase(java.util.Locale.ROOT);
      default -> part;
    };
  }

  private static String two(long number) {
    return padded(number, 2);
  }

  private static String padded(long number, int width) {
    String digits = Long.toString(number);
    return "0".repeat(Math.max(0, width - digits.length())) + digits;
  }

  private static String part(LocalDateTime t, char to) {
    int weekday = t.getDayOfWeek().getValue() % 7;
    int day = t.getDayOfYear() - 1;
    int hour = t.getHour() % 12 == 0 ? 12 : t.getHour() % 12;
    return switch (to) {
      case 'Y' -> Integer.toString(t.getYear());
      case 'C' -> two(Math.floorDiv(t.getYear(), 100));
      case 'y' -> two(Math.floorMod(t.getYear(), 100));
      case 'm' -> two(t.getMonthValue());
      case 'd' -> two(t.getDayOfMonth());
      case 'e' -> (t.getDayOfMonth() < 10 ? " " : "") + t.getDayOfMonth();
      case 'H' -> two(t.getHour());
      case 'k' -> (t.getHour() < 10 ? " " : "") + t.getHour();
      case 'I' -> two(hour);
      case 'l' -> (hour < 10 ? " " : "") + hour;
      case 'M' -> two(t.getMinute());
      case 'S' -> two(t.getSecond());
      case 'j' -> padded(t.getDayOfYear(), 3);
      case 'A' -> DAYS.get(weekday);
      case 'a' -> DAYS.get(weekday).substring(0, 3);
      case 'B' -> MONTHS.get(t.getMonthValue() - 1);
      case 'b', 'h' -> MONTHS.get(t.getMonthValue() - 1).substring(0, 3);
      case 'p' -> t.getHour() < 12 ? "AM" : "PM";
      case 'P' -> t.getHour() < 12 ? "am" : "pm";
      case 'u' -> Integer.toString(t.getDayOfWeek().getValue());
      case 'w' -> Integer.toString(weekday);
      case 'U' -> two((day + 7 - weekday) / 7);
      case 'W' -> two((day + 7 - (weekday + 6) % 7) / 7);
      case 'V' -> two(t.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case 'G' -> Integer.toString(t.get(IsoFields.WEEK_BASED_YEAR));
      case 'g' -> two(t.get(IsoFields.WEEK_BASED_YEAR) % 100);
      case 's' -> Long.toString(t.toEpochSecond(ZoneOffset.UTC));
      case 'Z' -> "UTC";
      case 'z' -> "+0000";
      case 'F' -> write(t, "%Y-%m-%d");
      case 'T', 'X' -> write(t, "%H:%M:%S");
      case 'R' -> write(t, "%H:%M");
      case 'r' -> write(t, "%I:%M:%S %p");
      case 'D', 'x' -> write(t, "%m/%d/%y");
      case 'c' -> write(t, "%a %b %e %H:%M:%S %Y");
      case 'n' -> "\n";
      case 't' -> "\t";
      case '%' -> "%";
      default -> "%" + to;
    };
  }
}
