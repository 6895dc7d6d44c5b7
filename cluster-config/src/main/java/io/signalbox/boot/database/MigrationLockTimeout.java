package io.signalbox.boot.database;

import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;

/**
 * Makes a migration give way to running nodes, which would queue behind its locks or deadlock with
 * it. The timeout ends with the transaction, so it does not apply to a concurrent index build.
 */
final class MigrationLockTimeout extends BaseCallback {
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
