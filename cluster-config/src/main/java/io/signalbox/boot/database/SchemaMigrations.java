package io.signalbox.boot.database;

import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.database.postgresql.PostgreSQLConfigurationExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the database schema to this version. Nodes that start together migrate one after
 * another. A migration that was interrupted is run again: it has either been rolled back, or it
 * builds indexes concurrently and drops each one first.
 */
public final class SchemaMigrations {
  private static final Logger log = LoggerFactory.getLogger(SchemaMigrations.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
  private static final String INSUFFICIENT_PRIVILEGE = "42501";
  private static final Set<String> LOCK_CONFLICTS = Set.of("55P03", "40P01");
  private static final String HAS_HISTORY =
      "select from pg_tables where schemaname = current_schema() and tablename = 'flyway_schema_history'";
  private static final String FAILURES = "from flyway_schema_history where not success";

  private SchemaMigrations() {}

  /**
   * Waits without a time limit for the database, logging the wait, and then migrates it. If a
   * migration fails while the database is available, startup fails.
   */
  public static void run(DatabaseAddress address) throws IOException {
    // In the extended protocol, an idle transaction keeps the snapshot of its last query, and
    // concurrent index builds would wait forever for the transaction that holds the lock.
    DatabaseAddress simple = address.with("preferQueryMode", "simple");
    DataSource source = ConnectionPools.unpooled(() -> DatabaseSessions.openPatient(simple));
    FluentConfiguration settings = configure().dataSource(source);
    awaitConnection(source, address);
    try (Connection connection = source.getConnection()) {
      // Behind a pooler, only a transaction can hold a lock.
      settings
          .getConfigurationExtension(PostgreSQLConfigurationExtension.class)
          .setTransactionalLock(DatabaseSessions.isPooled(connection));
      StoredFormatCheck.requireReadable(connection);
      StoredFormatCheck.requireNone(StoredFormatCheck.findOutdatedNodes(connection));
    } catch (SQLException e) {
      throw new IOException("The database's format could not be read: " + e.getMessage(), e);
    }
    try {
      address.schema().ifPresent(settings::schemas);
      removeFailures(source);
      int pending = settings.load().info().pending().length;
      if (pending > 0) {
        log.info(
            "Now migrating the database at {}: {} migrations are pending, which may take a long"
                + " time. One node runs them while the others wait.",
            address,
            pending);
      }
      migrate(settings, source);
      try (Connection connection = source.getConnection()) {
        adoptDatabase(connection);
      }
      log.info("The database at {} is up to date: {} migrations run.", address, pending);
    } catch (FlywayException | SQLException e) {
      throw new IOException("The database could not be migrated: " + e.getMessage() + advice(e), e);
    }
  }

  /** Repeats a migration while its tables are in use, and takes over one that another node left. */
  private static void migrate(FluentConfiguration settings, DataSource source)
      throws IOException, SQLException {
    MigrationCommitMarker marker = new MigrationCommitMarker();
    for (int attempt = 1; ; attempt++) {
      try {
        settings.callbacks(new MigrationLockTimeout(attempt), marker).load().migrate();
        return;
      } catch (FlywayException e) {
        String state = sqlState(e);
        if (LOCK_CONFLICTS.contains(state)) {
          log.warn(
              "A migration needs a table that is in use, and will try again. If this repeats, look for a long transaction in pg_stat_activity.");
        } else if (marker.addMissingRecord(settings)) {
          log.warn("A migration was interrupted after its commit, and is now recorded.");
        } else if (state.isEmpty() && hasFailures(source)) {
          // No statement of this node has failed, so Flyway has stopped at another node's record.
          log.warn("A migration was interrupted on another node, and this node will run it again.");
        } else {
          throw e;
        }
        RetryPause.of(RETRY_INTERVAL);
        removeFailures(source);
      }
    }
  }

  /** Flyway records a failure that it could not roll back, and then refuses to migrate. */
  private static void removeFailures(DataSource source) throws SQLException {
    if (hasFailures(source)) {
      try (Connection connection = source.getConnection()) {
        Sql.update(connection, "delete " + FAILURES);
      }
    }
  }

  private static boolean hasFailures(DataSource source) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return Sql.exists(connection, HAS_HISTORY) && Sql.exists(connection, "select " + FAILURES);
    }
  }

  /** Continues positions and sequences above the stored ones if the database is a copy. */
  static void adoptDatabase(Connection connection) throws SQLException {
    Sql.execute(connection, "select adopt_database()");
  }

  /** Waits until the pool has a connection, and fails on an error that waiting cannot fix. */
  public static void awaitConnection(DataSource pool, DatabaseAddress address) throws IOException {
    long startedAt = System.nanoTime();
    for (Optional<SQLException> failure = connectionFailure(pool);
        failure.isPresent();
        failure = connectionFailure(pool)) {
      failIfPermanent(failure.get(), address);
      long seconds = Duration.ofNanos(System.nanoTime() - startedAt).toSeconds();
      String reason = failure.get().getMessage();
      log.warn("Still waiting for the database at {} after {} s: {}", address, seconds, reason);
      RetryPause.of(RETRY_INTERVAL);
    }
  }

  /** Returns the Flyway settings that the migrations need. */
  public static FluentConfiguration configure() {
    // Another node may migrate for a long time, so there is no limit on the wait for the lock.
    FluentConfiguration settings = Flyway.configure().connectRetries(5).lockRetryCount(-1);
    // A transactional lock would leave a transaction idle, and concurrent index builds would wait
    // for it forever.
    settings
        .getConfigurationExtension(PostgreSQLConfigurationExtension.class)
        .setTransactionalLock(false);
    return settings;
  }

  private static String sqlState(Throwable failure) {
    Throwable cause = failure;
    while (cause != null && !(cause instanceof SQLException)) {
      cause = cause.getCause();
    }
    return cause instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
  }

  private static String advice(Throwable failure) {
    return INSUFFICIENT_PRIVILEGE.equals(sqlState(failure))
        ? " Set signalbox.database.schema to a schema that the database user owns."
        : "";
  }

  private static Optional<SQLException> connectionFailure(DataSource pool) {
    try (var _ = pool.getConnection()) {
      return Optional.empty();
    } catch (SQLException e) {
      log.debug("The database is not available yet.", e);
      return Optional.of(e.getCause() instanceof SQLException cause ? cause : e);
    }
  }

  /** Fails on errors that waiting cannot fix: a wrong login, database name or address. */
  static void failIfPermanent(SQLException failure, DatabaseAddress address) throws IOException {
    String state = String.valueOf(failure.getSQLState());
    if (state.startsWith("28")
        // PgBouncer reports every refusal as a protocol violation.
        || (state.equals("08P01")
            && String.valueOf(failure.getMessage()).contains("authentication failed"))
        || state.equals("3D000")
        || state.equals(DatabaseSessions.WRONG_SCHEMA)
        || DatabaseSessions.isRefusedParameter(failure)) {
      throw new IOException(
          "The database at %s rejected the connection as %s: %s"
              .formatted(address, address.user(), failure.getMessage()),
          failure);
    }
  }

  /**
   * Makes a migration give way to running nodes, which would queue behind its locks or deadlock
   * with it. The timeout ends with the transaction, so it does not apply to a concurrent index
   * build.
   */
  private static final class MigrationLockTimeout extends BaseCallback {
    private final String timeout;

    /** Every tenth attempt waits long enough for PostgreSQL to cancel an autovacuum in its way. */
    MigrationLockTimeout(int attempt) {
      this.timeout = attempt % 10 == 0 ? "2s" : "200ms";
    }

    @Override
    public boolean supports(Event event, Context context) {
      return event == Event.BEFORE_EACH_MIGRATE;
    }

    @Override
    public void handle(Event event, Context context) {
      try {
        Sql.execute(context.getConnection(), "select set_config('lock_timeout', ?, true)", timeout);
      } catch (SQLException e) {
        throw new FlywayException(e);
      }
    }
  }
}
