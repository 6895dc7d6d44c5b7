package io.signalbox.protocol.journal;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Optional;
import kamon.Kamon;
import kamon.metric.Metric;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Skips single stored rows that cannot be read, so that they do not fail a list or a loop that
 * serves other rows. Every skip is counted, and each row is logged once an hour.
 */
public final class UnreadableRows {

  private static final Logger LOG = LoggerFactory.getLogger(UnreadableRows.class);

  private static final Metric.Counter SKIPPED =
      Kamon.counter("signalbox.rows.unreadable", "Stored rows that were skipped as unreadable");

  private static final Cache<String, Boolean> LOGGED =
      CacheBuilder.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofHours(1)).build();

  private UnreadableRows() {}

  /** Converts one row. A checked exception is a failure of the database and is passed on. */
  @FunctionalInterface
  public interface Conversion<T, E extends Exception> {
    T convert() throws E;
  }

  /** Returns the converted row, or nothing if it is unreadable. */
  public static <T, E extends Exception> Optional<T> read(
      String table, String id, Conversion<T, E> conversion) throws E {
    try {
      return Optional.of(conversion.convert());
    } catch (RuntimeException | StackOverflowError e) {
      SKIPPED.withTag("table", table).increment();
      if (LOGGED.asMap().putIfAbsent(table + " " + id, true) == null) {
        LOG.error(
            "The row {} of {} cannot be read and is skipped. Repair or delete it. The cause is {}",
            id,
            table,
            e.toString());
      }
      return Optional.empty();
    }
  }
}
