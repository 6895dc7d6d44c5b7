package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the database does about a node that vanishes or hangs. */
class NodeDatabaseTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void everyConnectionAsksTheServerToDetectDeadClientsQuickly() throws Exception {
    Config config = config("");
    try (NodeDatabase store = NodeDatabase.open(BootSettings.from(config), true);
        Connection own = store.open();
        Connection journal = store.journalPool().pool().getConnection()) {
      assertThat(limits(own)).isEqualTo("10 3 3 20000 5s 15s");
      assertThat(limits(journal)).isEqualTo("10 3 3 20000 5s 15s");
      assertThat(store.database().callBlocking(NodeDatabaseTest::limits))
          .isEqualTo("10 3 3 20000 5s 15s");
    }
  }

  @Test
  void onePollAnswersTheQueriesOfAllModules() throws Exception {
    try (NodeDatabase store = NodeDatabase.open(BootSettings.from(config("")), true)) {
      var _ = store.database().poller().register("seven", Duration.ofHours(1), "select 7");
      var polled = store.database().poller().poll(store.database().pool());
      assertThat(polled).containsValue(Optional.of("7"));
    }
  }

  @Test
  @Timeout(30)
  void aTransactionThatStandsIdleIsEndedAndOptionsInTheUrlWin() throws Exception {
    String options = "?options=-c%20idle_in_transaction_session_timeout=300ms";
    try (NodeDatabase store = NodeDatabase.open(BootSettings.from(config(options)), true);
        Connection hung = store.open();
        Connection other = store.open()) {
      assertThat(limits(hung)).isEqualTo("10 3 3 20000 5s 300ms");
      hung.setAutoCommit(false);
      ask(hung, "select pg_advisory_xact_lock(1)");
      ask(other, "select pg_advisory_xact_lock(1)"); // answers once the other one is gone
      assertThat(hung.isValid(1)).isFalse();
    }
  }

  @Test
  @Timeout(60)
  void aMigrationMayTakeLongerThanAnythingElse() throws Exception {
    String options =
        "?options=-c%20idle_in_transaction_session_timeout=300ms%20-c%20statement_timeout=1s"
            + "&socketTimeout=1";
    try (Connection inTheWay = login(DATABASE.url());
        Statement statement = inTheWay.createStatement();
        NodeDatabase store = NodeDatabase.open(BootSettings.from(config(options)), true)) {
      statement.execute("drop schema public cascade; create schema public");
      inTheWay.setAutoCommit(false);
      statement.execute("create table event_journal (id integer)");
      CompletableFuture<Void> migrated = CompletableFuture.runAsync(() -> migrate(store));
      statement.execute("select pg_sleep(2)");
      inTheWay.rollback();
      migrated.get();
      assertThat(ask(inTheWay, "select count(*) from event_journal")).isEqualTo("0");
    }
  }

  private static void migrate(NodeDatabase store) {
    try {
      store.migrate();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Config config(String options) throws Exception {
    return ConfigLoader.load(
        ServerArguments.parse(List.of("--db-url", DATABASE.url() + options)),
        Map.of(
            "SIGNALBOX_DATABASE_USER", DATABASE.user(),
            "SIGNALBOX_DATABASE_PASSWORD", DATABASE.password()));
  }

  private static Connection login(String url) throws SQLException {
    return DriverManager.getConnection(url, DATABASE.user(), DATABASE.password());
  }

  private static String limits(Connection connection) throws SQLException {
    return ask(
        connection,
        """
        select concat_ws(' ', current_setting('tcp_keepalives_idle'),
          current_setting('tcp_keepalives_interval'), current_setting('tcp_keepalives_count'),
          current_setting('tcp_user_timeout'), current_setting('client_connection_check_interval'),
          current_setting('idle_in_transaction_session_timeout'))
        """);
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }
}
