package io.signalbox.engine.definition;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cron expression in a time zone. When clocks go forward, a time in the gap is delayed by the
 * length of the gap. When they go back, the repeated hour fires once, unless the expression fires
 * every hour.
 */
record ZonedCron(ExecutionTime times, ZoneId zone, boolean hourly) {
  private static final Pattern WITH_ZONE = Pattern.compile("(?:CRON_)?TZ=(\\S+)\\s+(.*)");

  /** Parses the expression. Throws {@link IllegalArgumentException} if it is invalid. */
  static ZonedCron parse(String text) {
    Matcher withZone = WITH_ZONE.matcher(text.strip());
    String expression = withZone.matches() ? withZone.group(2) : text;

    ExecutionTime times = ExecutionTime.forCron(parseFields(expression));
    boolean hourly = expression.strip().matches("\\S+\\s+\\*\\s.*");
    return new ZonedCron(
        times, withZone.matches() ? zone(withZone.group(1)) : ZoneOffset.UTC, hourly);
  }

  private static Cron parseFields(String expression) {
    try {
      return new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX))
          .parse(expression);
    } catch (IndexOutOfBoundsException e) {
      // The library does not check a range that ends with a slash.
      throw new IllegalArgumentException(
          "a range or step in '" + expression + "' is incomplete", e);
    }
  }

  static ZoneId zone(String name) {
    try {
      return ZoneId.of(name);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("the time zone " + name + " does not exist", e);
    }
  }

  Optional<Instant> next(Instant after) {
    Optional<Instant> candidate = hourly ? nextWithinHour(after) : Optional.empty();
    LocalDateTime local = after.atZone(zone).toLocalDateTime();
    while (candidate.isEmpty()) {
      Optional<ZonedDateTime> next = times.nextExecution(local.atZone(ZoneOffset.UTC));
      if (next.isEmpty()) {
        return Optional.empty();
      }
      local = next.get().toLocalDateTime();
      candidate = Optional.of(local.atZone(zone).toInstant()).filter(it -> it.isAfter(after));
    }
    return candidate;
  }

  /** Finds the next time within an hour of elapsed time, ignoring clock changes. */
  private Optional<Instant> nextWithinHour(Instant after) {
    ZoneOffset offset = zone.getRules().getOffset(after);
    var next = times.nextExecution(after.atZone(offset)).map(ZonedDateTime::toInstant);
    return next.filter(it -> Duration.between(after, it).compareTo(Duration.ofHours(1)) <= 0)
        .filter(it -> it.atZone(zone).toLocalDate().equals(it.atZone(offset).toLocalDate()));
  }
}
