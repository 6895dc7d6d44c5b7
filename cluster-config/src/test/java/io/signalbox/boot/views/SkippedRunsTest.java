package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.asked;
import static io.signalbox.boot.views.TestJournalWriter.started;
import static io.signalbox.boot.views.TestJournalWriter.task;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.UnreadableEntityTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SkippedRunsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();

  private static final String DAMAGE = "update content_key set wrapped = wrapped || '\\x00'::bytea";
  private static final String REPAIR =
      "update content_key set wrapped = substring(wrapped for length(wrapped) - 1)";

  private final ContentCipher cipher = ContentCipher.generate();

  @Test
  void aKeyThatCannotBeUnwrappedStopsNoOtherRunAndItsRowsFollowItsRepair(@TempDir Path folder)
      throws Exception {
    Config config = keyFile(folder.resolve("content.key"));
    ContentKeyStore keys = ContentKeyStore.of(config);
    try (HikariDataSource pool = pool()) {
      Database database = new Database(pool, Executors.newVirtualThreadPerTaskExecutor());
      try (ViewsHarness views = new ViewsHarness(database, config);
          Connection connection = pool.getConnection()) {
        for (String run : List.of("t|damaged", "t|erased", "t|deleted", "u|sound")) {
          keys.store(connection, "run|" + run, cipher);
          write(connection, run, 1, RunStatus.RUNNING, started("order", Map.of("n", "7"), false));
          write(
              connection, run, 2, RunStatus.WAITING, task(2, "/do/0/a"), asked(2, "/do/0/a", run));
        }
        Sql.update(connection, DAMAGE + " where persistence_id like 'run|t|%'");
        views.reader(database, ViewsHarness.settings("min-backoff = 20ms, max-backoff = 50ms"));
        views.caughtUp();
        assertThat(views.ids("u")).containsExactly("sound");
        assertThat(views.ids("t")).isEmpty();
        assertThat(unreadable(connection)).containsExactly("damaged", "deleted", "erased");
        assertThat(column(connection, "select run from approval_view")).containsExactly("sound");

        write(connection, "t|erased", 3, RunStatus.CANCELLED, new RunEvent.RunErased("ada", "why"));
        write(
            connection,
            "t|deleted",
            3,
            RunStatus.CANCELLED,
            new RunEvent.RunDeleted("ada", Optional.of("why"), RunStatus.CANCELLED));
        awaitUnreadable(views, connection, List.of("damaged"));
        assertThat(views.ids("t")).containsExactly("erased");

        Sql.update(connection, REPAIR + " where persistence_id = 'run|t|damaged'");
        awaitUnreadable(views, connection, List.of());
        assertThat(
                column(
                    connection,
                    "select concat_ws(' ', id, status, labels ->> 'n') from run_view order by id"))
            .containsExactly("damaged waiting 7", "erased cancelled", "sound waiting 7");
        assertThat(
                column(
                    connection,
                    "select run || ' ' || (body ->> 'title') from approval_view order by run"))
            .containsExactly("damaged Ship it?", "sound Ship it?");
        assertThat(column(connection, "select persistence_id from skipped_run")).isEmpty();

        Sql.update(connection, DAMAGE + " where persistence_id = 'run|t|damaged'");
        // The update moves the sound key behind the damaged one.
        Sql.update(
            connection,
            "update content_key set master = master where persistence_id = 'run|u|sound'");
        ContentKeyStore rotated = withNewMasterKey(folder);
        int rewrapped = database.callBlocking(it -> rotated.rewrap(it, 1));
        assertThat(rewrapped)
            .as("the keys that a rotation rewraps behind a batch of damaged ones")
            .isEqualTo(1);
      }
    }
  }

  private static Config keyFile(Path file) throws IOException {
    ContentKeyStore.createKeyFile(file);
    return ConfigFactory.parseMap(Map.of(EntityKeyExchange.KEY_FILE, file.toString()));
  }

  private static ContentKeyStore withNewMasterKey(Path folder) throws IOException {
    Path file = folder.resolve("rotated.key");
    Config config = keyFile(file);
    Files.writeString(
        file, Files.readString(file) + Files.readString(folder.resolve("content.key")));
    return ContentKeyStore.of(config);
  }

  private void write(
      Connection connection, String run, long row, RunStatus status, RunEvent... events)
      throws SQLException {
    byte[] payload = JournalRow.of(turn(row, status, events), Optional.of(cipher)).bytes();
    TestJournalWriter.write(connection, "run|" + run, row, "turn", payload);
  }

  private static void awaitUnreadable(ViewsHarness views, Connection connection, List<String> ids) {
    views
        .kit()
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(30),
            Duration.ofMillis(20),
            () -> assertThat(unreadable(connection)).isEqualTo(ids));
  }

  private static List<String> unreadable(Connection connection) {
    try {
      return UnreadableEntityTable.list(connection, Optional.of("t")).findValuesAsText("id");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> column(Connection connection, String sql) throws SQLException {
    return Sql.query(connection, sql, row -> row.getString(1));
  }

  private static HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(DATABASE.url());
    pool.setUsername(DATABASE.user());
    pool.setPassword(DATABASE.password());
    return pool;
  }
}
