package io.signalbox.runtime.storage;

import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;

/** Tells a caller why the database could not serve a request. */
public final class DatabaseFailureMessage {
  private static final String READ_ONLY = "25006";
  private static final int MAX_CAUSES = 10;

  private DatabaseFailureMessage() {}

  /**
   * Returns the message for a failure. The driver reports the lack of a writable server as a failed
   * connection, so the general message names both possibilities.
   */
  public static String of(Throwable failure) {
    boolean readOnly =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .anyMatch(it -> it instanceof SQLException sql && READ_ONLY.equals(sql.getSQLState()));
    return readOnly
        ? "The database is read-only and does not accept writes. Retry later."
        : "The database is unreachable or does not accept writes. Retry later.";
  }
}
