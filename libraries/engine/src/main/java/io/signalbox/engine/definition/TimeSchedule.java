package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The time-based schedule of a workflow (DSL: {@code schedule}). Missed times are not replayed one
 * by one; the next time is always in the future.
 */
public sealed interface TimeSchedule {
  /** Fires at a fixed interval, counted from deployment. */
  record Every(Duration interval) implements TimeSchedule {}

  /**
   * Fires according to a five-field Unix cron expression, in UTC or in the zone that prefixes it:
   * {@code CRON_TZ=Europe/Zurich 0 9 * * *}.
   */
  record ByCron(String expression) implements TimeSchedule {}

  /** Fires immediately, and then after this pause following the end of each run. */
  record After(Duration pause) implements TimeSchedule {}

  /** The minimum interval of {@code every}. */
  Duration MIN_INTERVAL = Duration.ofSeconds(1);

  /** Returns the time-based schedule of a validated definition, if it has one. */
  static Optional<TimeSchedule> of(JsonNode definition) {
    JsonNode schedule = definition.path("schedule");
    if (schedule.has("every")) {
      return DslDurations.parse(schedule.get("every")).map(Every::new);
    }
    if (schedule.has("after")) {
      return DslDurations.parse(schedule.get("after")).map(After::new);
    }
    if (!schedule.has("cron")) {
      return Optional.empty();
    }
    String zone = definition.at("/document/metadata/signalbox/timeZone").asText();
    return Optional.of(new ByCron(withZone(schedule.get("cron").asText(), zone)));
  }

  /** Adds the zone, unless the expression names its own. */
  private static String withZone(String expression, String zone) {
    return zone.isEmpty() || expression.contains("=")
        ? expression
        : "CRON_TZ=" + zone + " " + expression;
  }

  /**
   * Returns the reason why the text is not a cron expression that ever fires, or empty if it is
   * valid.
   */
  static Optional<String> validateCron(String expression, Instant now) {
    try {
      return next(expression, now).isPresent() ? Optional.empty() : Optional.of("it never fires");
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the first due time for a deployment now. It is empty only for a cron expression that
   * never fires.
   */
  default Optional<Instant> first(Instant now) {
    return switch (this) {
      case Every(Duration interval) -> Optional.of(truncateToMillis(now).plus(interval));
      case ByCron(String expression) -> next(expression, now);
      case After _ -> Optional.of(truncateToMillis(now));
    };
  }

  /**
   * Returns the due time that follows {@code due}, or empty if that depends on the end of the run.
   */
  default Optional<Instant> next(Instant due, Instant now) {
    return switch (this) {
      case Every(Duration interval) -> {
        long elapsedIntervals = Math.max(0, Duration.between(due, now).dividedBy(interval));
        yield Optional.of(due.plus(interval.multipliedBy(elapsedIntervals + 1)));
      }
      case ByCron(String expression) -> next(expression, now.isAfter(due) ? now : due);
      case After _ -> Optional.empty();
    };
  }

  /** Returns the name of the kind: {@code every}, {@code cron} or {@code after}. */
  default String kind() {
    return switch (this) {
      case Every _ -> "every";
      case ByCron _ -> "cron";
      case After _ -> "after";
    };
  }

  /** Returns the cron expression, or the duration in ISO 8601. */
  default String expression() {
    return switch (this) {
      case Every(Duration interval) -> interval.toString();
      case ByCron(String cron) -> cron;
      case After(Duration pause) -> pause.toString();
    };
  }

  /** Rebuilds a schedule from its kind and expression. */
  static TimeSchedule parse(String kind, String expression) {
    return switch (kind) {
      case "every" -> new Every(Duration.parse(expression));
      case "after" -> new After(Duration.parse(expression));
      case "cron" -> new ByCron(expression);
      default -> throw new IllegalArgumentException("Unknown schedule kind \"" + kind + "\".");
    };
  }

  private static Optional<Instant> next(String expression, Instant after) {
    return ZonedCron.parse(expression).next(after);
  }

  /** The database does not store a finer precision. */
  private static Instant truncateToMillis(Instant at) {
    return at.truncatedTo(ChronoUnit.MILLIS);
  }
}
