package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Map;

/**
 * Date and time functions, all in UTC. As in C, a broken-down time is an array of year, zero-based
 * month, day, hour, minute, second, day of the week from Sunday, and zero-based day of the year.
 */
final class DateFunctions {
  static final String ISO = "%Y-%m-%dT%H:%M:%SZ";

  private static final double FARTHEST = 3e11;

  static final Map<String, Native.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("gmtime/0", (_, in, _) -> broken(in, "gmtime")),
          Map.entry("localtime/0", (_, in, _) -> broken(in, "localtime")),
          Map.entry("mktime/0", (_, in, _) -> seconds(in)),
          Map.entry("strftime/1", (_, in, a) -> written(in, a[0], "strftime/1")),
          Map.entry("strflocaltime/1", (_, in, a) -> written(in, a[0], "strflocaltime/1")),
          Map.entry("strptime/1", (_, in, a) -> read(in, a[0])),
          Map.entry("now/0", (env, _, _) -> now(env)));

  private DateFunctions() {}

  private static JsonNode now(Env env) {
    return env.all
        .now()
        .map(it -> Numbers.of(it.toEpochMilli() / 1000.0))
        .orElseThrow(() -> new Budget.Exceeded("'now' is available within a run only"));
  }

  private static JsonNode broken(JsonNode in, String name) {
    if (!in.isNumber() || !(Math.abs(in.doubleValue()) < FARTHEST)) {
      throw new Raised(
          in.isNumber()
              ? "error converting number of seconds since epoch to datetime"
              : name + "() requires a number");
    }
    double whole = Math.floor(in.doubleValue());
    double rest = in.doubleValue() - whole;
    LocalDateTime time = LocalDateTime.ofEpochSecond((long) whole, 0, ZoneOffset.UTC);
    return list(time, rest);
  }

  static ArrayNode list(LocalDateTime time, double rest) {
    return Values.list()
        .add(time.getYear())
        .add(time.getMonthValue() - 1)
        .add(time.getDayOfMonth())
        .add(time.getHour())
        .add(time.getMinute())
        .add(Numbers.of(time.getSecond() + rest))
        .add(time.getDayOfWeek().getValue() % 7)
        .add(time.getDayOfYear() - 1);
  }

  /** Converts a broken-down time. A field that is out of range carries into the next larger one. */
  private static LocalDateTime time(JsonNode in, String name) {
    String wrong = name + " requires parsed datetime inputs";
    if (!in.isArray()) {
      throw new Raised(name.equals("mktime") ? "mktime requires array of 6 numbers" : wrong);
    }
    int[] parts = new int[6];
    for (int i = 0; i < in.size(); i++) {
      if (!in.get(i).isNumber() || !(Math.abs(in.get(i).doubleValue()) < 1e9)) {
        throw new Raised(wrong);
      }
      if (i < parts.length) {
        parts[i] = (int) in.get(i).doubleValue();
      }
    }
    if (in.size() < 2 || Math.abs(parts[0]) > 100_000_000) {
      throw new Raised(wrong);
    }
    return LocalDate.of(parts[0], 1, 1)
        .plusMonths(parts[1])
        .plusDays(parts[2] - 1L)
        .atStartOfDay()
        .plusHours(parts[3])
        .plusMinutes(parts[4])
        .plusSeconds(parts[5]);
  }

  private static JsonNode seconds(JsonNode in) {
    return Numbers.of(time(in, "mktime").toEpochSecond(ZoneOffset.UTC));
  }

  private static JsonNode written(JsonNode in, JsonNode format, String name) {
    JsonNode parsed = in.isNumber() ? broken(in, name) : in;
    if (!format.isTextual()) {
      throw new Raised(name + " requires a string format");
    }
    return Values.text(TimeFormat.write(time(parsed, name), format.textValue()));
  }

  private static JsonNode read(JsonNode in, JsonNode format) {
    if (!in.isTextual() || !format.isTextual()) {
      throw new Raised(
          in.isTextual()
              ? "strptime/1 requires a string format"
              : "strptime/1 requires string inputs and arguments");
    }
    return new TimeReader(in.textValue(), format.textValue()).read();
  }
}
