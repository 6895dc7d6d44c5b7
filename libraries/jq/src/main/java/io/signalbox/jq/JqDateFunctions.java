package io.signalbox.jq;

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
final class JqDateFunctions {
  private static final double MAX_EPOCH_SECONDS = 3e11;

  static final Map<String, JqNativeFilter.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("gmtime/0", (_, input, _) -> toBrokenDown(input, "gmtime")),
          Map.entry("localtime/0", (_, input, _) -> toBrokenDown(input, "localtime")),
          Map.entry("mktime/0", (_, input, _) -> toEpochSeconds(input)),
          Map.entry("strftime/1", (_, input, args) -> formatTime(input, args[0], "strftime/1")),
          Map.entry(
              "strflocaltime/1", (_, input, args) -> formatTime(input, args[0], "strflocaltime/1")),
          Map.entry("strptime/1", (_, input, args) -> parseTime(input, args[0])),
          Map.entry("now/0", (env, _, _) -> now(env)));

  private static JsonNode now(JqEnvironment env) {
    return env.evaluation
        .now()
        .map(it -> JqNumbers.of(it.toEpochMilli() / 1000.0))
        .orElseThrow(
            () -> new JqBudget.LimitExceededException("'now' is available within a run only"));
  }

  private static JsonNode toBrokenDown(JsonNode input, String name) {
    if (!input.isNumber() || !(Math.abs(input.doubleValue()) < MAX_EPOCH_SECONDS)) {
      throw new JqErrorException(
          input.isNumber()
              ? "error converting number of seconds since epoch to datetime"
              : name + "() requires a number");
    }
    double wholeSeconds = Math.floor(input.doubleValue());
    double fraction = input.doubleValue() - wholeSeconds;
    LocalDateTime time = LocalDateTime.ofEpochSecond((long) wholeSeconds, 0, ZoneOffset.UTC);
    return brokenDownArray(time, fraction);
  }

  static ArrayNode brokenDownArray(LocalDateTime time, double fraction) {
    return JqValues.newArray()
        .add(time.getYear())
        .add(time.getMonthValue() - 1)
        .add(time.getDayOfMonth())
        .add(time.getHour())
        .add(time.getMinute())
        .add(JqNumbers.of(time.getSecond() + fraction))
        .add(time.getDayOfWeek().getValue() % 7)
        .add(time.getDayOfYear() - 1);
  }

  /** Converts a broken-down time. A field that is out of range carries into the next larger one. */
  private static LocalDateTime fromBrokenDown(JsonNode input, String name) {
    String errorMessage = name + " requires parsed datetime inputs";
    if (!input.isArray()) {
      throw new JqErrorException(
          name.equals("mktime") ? "mktime requires array of 6 numbers" : errorMessage);
    }
    int[] parts = new int[6];
    for (int i = 0; i < input.size(); i++) {
      if (!input.get(i).isNumber() || !(Math.abs(input.get(i).doubleValue()) < 1e9)) {
        throw new JqErrorException(errorMessage);
      }
      if (i < parts.length) {
        parts[i] = (int) input.get(i).doubleValue();
      }
    }
    if (input.size() < 2 || Math.abs(parts[0]) > 100_000_000) {
      throw new JqErrorException(errorMessage);
    }
    return LocalDate.of(parts[0], 1, 1)
        .plusMonths(parts[1])
        .plusDays(parts[2] - 1L)
        .atStartOfDay()
        .plusHours(parts[3])
        .plusMinutes(parts[4])
        .plusSeconds(parts[5]);
  }

  private static JsonNode toEpochSeconds(JsonNode input) {
    return JqNumbers.of(fromBrokenDown(input, "mktime").toEpochSecond(ZoneOffset.UTC));
  }

  private static JsonNode formatTime(JsonNode input, JsonNode format, String name) {
    JsonNode parsed = input.isNumber() ? toBrokenDown(input, name) : input;
    if (!format.isTextual()) {
      throw new JqErrorException(name + " requires a string format");
    }
    return JqValues.text(JqTimeFormatter.format(fromBrokenDown(parsed, name), format.textValue()));
  }

  private static JsonNode parseTime(JsonNode input, JsonNode format) {
    if (!input.isTextual() || !format.isTextual()) {
      throw new JqErrorException(
          input.isTextual()
              ? "strptime/1 requires a string format"
              : "strptime/1 requires string inputs and arguments");
    }
    return new JqTimeParser(input.textValue(), format.textValue()).parse();
  }
}
