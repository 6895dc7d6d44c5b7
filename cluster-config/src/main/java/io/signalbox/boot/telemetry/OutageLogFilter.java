package io.signalbox.boot.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Lets each warning or error pass once a minute while the database is away, when every periodic
 * task fails in every round. The number of omitted messages is logged after the outage.
 */
final class OutageLogFilter extends TurboFilter {
  /** Repetitions differ in durations and counts. */
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final BooleanSupplier isAway;
  private final AtomicLong omitted = new AtomicLong();
  private final Map<String, Boolean> recent =
      CacheBuilder.newBuilder()
          .maximumSize(1000)
          .expireAfterWrite(Duration.ofMinutes(1))
          .<String, Boolean>build()
          .asMap();

  OutageLogFilter(BooleanSupplier isAway) {
    this.isAway = isAway;
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    if (omitted.get() > 0 && !isAway.getAsBoolean()) {
      reportOmitted(logger.getLoggerContext().getLogger(OutageLogFilter.class));
    }
    if (format == null || !level.isGreaterOrEqual(Level.WARN) || !isAway.getAsBoolean()) {
      return FilterReply.NEUTRAL;
    }
    String message = MessageFormatter.basicArrayFormat(format, arguments) + cause;
    if (recent.putIfAbsent(NUMBER.matcher(message).replaceAll(""), true) == null) {
      return FilterReply.NEUTRAL;
    }
    omitted.incrementAndGet();
    return FilterReply.DENY;
  }

  private void reportOmitted(Logger log) {
    long count = omitted.getAndSet(0);
    if (count > 0) {
      log.warn("The database is back. The log omits {} repeated messages of the outage.", count);
    }
  }
}
