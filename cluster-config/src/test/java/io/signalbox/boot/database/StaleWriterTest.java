package io.signalbox.boot.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Database;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a stale writer cannot append to a run that continued elsewhere, even after the run
 * was archived.
 */
class StaleWriterTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private final Database database = DATABASE.database();

  private int write(long row) throws SQLException {
    return database.callBlocking(
        connection -> {
          try (PreparedStatement s = connection.prepareStatement(BatchingJournalDao.INSERT)) {
            int at = 1;
            s.setArray(at++, connection.createArrayOf("text", new String[] {"run|t|r"}));
            s.setArray(at++, connection.createArrayOf("int8", new Long[] {row}));
            s.setArray(at++, connection.createArrayOf("text", new String[] {"writer"}));
            s.setArray(at++, connection.createArrayOf("int8", new Long[] {0L}));
            s.setArray(at++, connection.createArrayOf("text", new String[] {""}));
            s.setArray(at++, connection.createArrayOf("int4", new Integer[] {7001}));
            s.setArray(at++, connection.createArrayOf("text", new String[] {"turn"}));
            s.setArray(at++, connection.createArrayOf("bytea", new byte[][] {{1}}));
            s.setArray(at, connection.createArrayOf("bool", new Boolean[] {true}));
            return s.executeUpdate();
          }
        });
  }

  private void execute(String sql) throws SQLException {
    database.callBlocking(
        connection -> {
          try (var statement = connection.createStatement()) {
            return statement.execute(sql);
          }
        });
  }

  @Test
  void anArchivedNumberIsNotFree() throws Exception {
    for (long row = 1; row <= 3; row++) {
      assertThat(write(row)).isEqualTo(1);
    }
    assertThatThrownBy(() -> write(2)).matches(BatchingJournalDao::isRejection);
    execute(
        "create table old partition of event_archive for values from ('2024-01-01') to"
            + " ('2024-04-01')");
    execute("update event_journal set live = null, ended = '2024-02-01' where sequence_number < 3");
    assertThatThrownBy(() -> write(2)).matches(BatchingJournalDao::isRejection);
    assertThat(write(4)).isEqualTo(1);

    // A writer that is ahead of the database can store neither a row nor a snapshot.
    assertThatThrownBy(() -> write(6)).matches(BatchingJournalDao::isRejection);
    String snapshot = "insert into snapshot values ('run|t|r', %d, 0, 1, '', '')";
    assertThatThrownBy(() -> execute(snapshot.formatted(5)))
        .hasMessageContaining("ahead of its journal");
    execute(snapshot.formatted(4));
    execute("delete from event_journal");
    assertThatThrownBy(() -> write(5)).matches(BatchingJournalDao::isRejection);
  }
}
