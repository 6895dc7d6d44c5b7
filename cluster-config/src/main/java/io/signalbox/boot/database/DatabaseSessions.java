package io.signalbox.boot.database;

import com.google.common.reflect.Reflection;
import io.signalbox.runtime.storage.Sql;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.postgresql.PGConnection;

/**
 * Opens connections that work both directly and through a pooler such as PgBouncer. A pooler may
 * give each transaction another session, so settings and prepared statements are not kept there.
 */
public final class DatabaseSessions {
  static final String WRONG_SCHEMA = "3F000";

  /**
   * Makes the server detect a lost node in seconds instead of hours, because other nodes need the
   * rows that it had locked. Options in the URL take precedence.
   */
  private static final String SET_TIMEOUTS =
      """
      select set_config(name, wanted, false) from pg_settings join (values
        ('tcp_keepalives_idle', '10'), ('tcp_keepalives_interval', '3'), ('tcp_keepalives_count', '3'),
        ('tcp_user_timeout', '20s'), ('client_connection_check_interval', '5s'),
        ('idle_in_transaction_session_timeout', '15s')) timeouts (name, wanted) using (name)
      where source <> 'client'
      """;

  private static final String CLEAR_TIMEOUTS = "; set statement_timeout = 0; set lock_timeout = 0";

  private DatabaseSessions() {}

  /** Opens a connection whose locks the server releases soon if this node hangs or is lost. */
  public static Connection open(DatabaseAddress address) throws SQLException {
    return open(address, false);
  }

  /** Opens a connection for work of any length, such as a migration. */
  public static Connection openPatient(DatabaseAddress address) throws SQLException {
    return open(address, true);
  }

  /** Returns whether a pooler is in between, which announces a process id of its own invention. */
  public static boolean isPooled(Connection connection) throws SQLException {
    int announced = connection.unwrap(PGConnection.class).getBackendPID();
    return Sql.exists(connection, "select where pg_backend_pid() <> " + announced);
  }

  private static Connection open(DatabaseAddress address, boolean isPatient) throws SQLException {
    Connection connection = connect(address);
    try {
      boolean isPooled = isPooled(connection);
      if (isPooled) {
        connection.unwrap(PGConnection.class).setPrepareThreshold(0);
        requireSchema(connection, address);
      } else {
        Sql.execute(connection, SET_TIMEOUTS + (isPatient ? CLEAR_TIMEOUTS : ""));
      }
      if (isPatient) {
        connection.setNetworkTimeout(Runnable::run, 0);
      }
      return isPooled && !isPatient ? withIdleTimeout(connection) : connection;
    } catch (SQLException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private static Connection connect(DatabaseAddress address) throws SQLException {
    try {
      return address.user().isEmpty()
          ? DriverManager.getConnection(address.url())
          : DriverManager.getConnection(address.url(), address.user(), address.password());
    } catch (SQLException e) {
      // PgBouncer refuses a search path at login. The role's own path is then checked instead.
      if (address.schema().isPresent() && isRefusedParameter(e)) {
        return connect(address.withoutSchema());
      }
      throw e;
    }
  }

  /** PgBouncer gives all of its errors one SQLSTATE, so only the text tells them apart. */
  static boolean isRefusedParameter(SQLException failure) {
    return String.valueOf(failure.getMessage()).contains("unsupported startup parameter");
  }

  private static void requireSchema(Connection connection, DatabaseAddress address)
      throws SQLException {
    // A further schema on the path could hold the tables of another gateway.
    String sql =
        "select where ? in (array_to_string(current_schemas(false), ','), current_setting('search_path'))";
    if (address.schema().isPresent() && !Sql.exists(connection, sql, address.schema())) {
      throw new SQLException(
          "The pooler does not select the schema %1$s. Run `alter role current_user set search_path = %1$s` as this user, and restart the pooler."
              .formatted(address.schema().get()),
          WRONG_SCHEMA);
    }
  }

  /** Sets the timeout whenever a transaction begins, because the session is not this node's. */
  private static Connection withIdleTimeout(Connection connection) {
    return Reflection.newProxy(
        Connection.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          try {
            Object result = method.invoke(connection, arguments);
            if (method.getName().equals("setAutoCommit") && !connection.getAutoCommit()) {
              Sql.execute(connection, "set local idle_in_transaction_session_timeout = '15s'");
            }
            return result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        });
  }
}
