package io.signalbox.boot.database;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Callback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.database.postgresql.PostgreSQLConfigurationExtension;

/**
 * Keeps a migration from running twice. Behind a pooler, Flyway commits a migration and its record
 * on two connections, and an interruption can fall between them. Each migration therefore writes
 * its version in its own transaction. The place is the comment of Flyway's table, which exists
 * before the first migration.
 */
final class MigrationCommitMarker extends BaseCallback {
  private static final String IS_MARKED =
      "select where obj_description('flyway_schema_history'::regclass, 'pg_class') = ?";

  private Optional<MigrationVersion> unrecorded = Optional.empty();

  @Override
  public boolean supports(Event event, Context context) {
    return event == Event.BEFORE_EACH_MIGRATE
        && context
            .getConfiguration()
            .getConfigurationExtension(PostgreSQLConfigurationExtension.class)
            .isTransactionalLock();
  }

  @Override
  public void handle(Event event, Context context) {
    Connection connection = context.getConnection();
    MigrationVersion version = context.getMigrationInfo().getVersion();
    String marker = "Migrated to " + version;
    try {
      if (Sql.exists(connection, IS_MARKED, marker)) {
        unrecorded = Optional.of(version);
        throw new FlywayException("Migration " + version + " was committed without its record.");
      }
      // A script without a transaction may stop halfway, and can safely run again.
      if (!connection.getAutoCommit()) {
        Sql.execute(connection, "comment on table flyway_schema_history is '" + marker + "'");
      }
    } catch (SQLException e) {
      throw new FlywayException(e);
    }
  }

  /** Adds the record of the migration that this marker has stopped, if there is one. */
  boolean addMissingRecord(FluentConfiguration settings) {
    if (unrecorded.isEmpty()) {
      return false;
    }
    settings.callbacks(new Callback[0]).skipExecutingMigrations(true).target(unrecorded.get());
    settings.load().migrate();
    settings.skipExecutingMigrations(false).target(MigrationVersion.LATEST);
    unrecorded = Optional.empty();
    return true;
  }
}
