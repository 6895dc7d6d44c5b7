package io.signalbox.runtime.quota;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** Tells how long a tenant keeps the rows of its quota journal. */
@FunctionalInterface
public interface QuotaJournalRetention {

  /** Returns the time, or empty if no row may be deleted. */
  Optional<Duration> find(Connection connection, String tenant) throws SQLException;
}
