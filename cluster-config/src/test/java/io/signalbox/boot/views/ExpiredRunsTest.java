package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.erasure.retention.ExpiredRunFinder;
import io.signalbox.runtime.erasure.retention.RetentionSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExpiredRunsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final RetentionSettings SETTINGS =
      new RetentionSettings(
          Duration.ofSeconds(1),
          4,
          List.of(new RetentionSettings.Rule(Optional.empty(), "completed", Duration.ofDays(1))),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.of(Duration.ofDays(400)),
          0);

  /** All that ended before July is archived; what ended in the first quarter is elsewhere. */
  @BeforeAll
  static void fill() throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            connection -> {
              runs(connection, "away", 5_000, "2024-02-01");
              runs(connection, "there", 1, "2024-05-01");
              runs(connection, "live", 3, "2024-08-01");
              return execute(
                  connection,
                  """
                  create table event_archive_2024_q2 partition of event_archive
                    for values from ('2024-04-01') to ('2024-07-01');
                  update event_journal set live = null, ended = '2024-05-01'
                    where persistence_id like 'run|t|there%';
                  delete from event_journal where persistence_id like 'run|t|away%';
                  update run_view set waiting_for = '["outcome live-3-4"]' where id = 'live-3';
                  update archive_progress set ended_at = '2024-07-01 00:00Z'
                  """);
            });
  }

  private static void runs(Connection connection, String name, int many, String ended)
      throws SQLException {
    execute(
        connection,
        """
        insert into run_view select 't', '%1$s-' || n, 'n', 'w', '1', '', 'completed', '{}',
          '%3$s', '%3$s', '[]', false, '', '[]' from generate_series(1, %2$d) n;
        insert into event_journal (persistence_id, sequence_number, writer, write_timestamp,
            adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
          select 'run|t|%1$s-' || n, 1, '', 0, '', 1, '', '' from generate_series(1, %2$d) n
        """
            .formatted(name, many, ended));
  }

  private static boolean execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }

  private static long read(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        var row =
            statement.executeQuery(
                "select seq_tup_read + idx_tup_fetch from pg_stat_xact_user_tables"
                    + " where relname = 'run_view'")) {
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }

  @Test
  void aNamespaceThatKeepsRunsForeverIsExemptFromTheGeneralRule() throws SQLException {
    assertThat(expiredWhenExempting("other")).isNotEmpty();
    assertThat(expiredWhenExempting("n")).isEmpty();
  }

  private static List<?> expiredWhenExempting(String namespace) throws SQLException {
    RetentionSettings settings =
        RetentionSettings.from(
            ConfigFactory.parseString(
                    "keep.completed = 1 d, namespaces." + namespace + ".completed = forever")
                .withFallback(
                    ConfigFactory.defaultReference().getConfig("signalbox.runtime.retention")));
    return DATABASE
        .database()
        .callBlocking(connection -> ExpiredRunFinder.find(connection, settings));
  }

  @Test
  void aRunIsKeptWhileAPersonHasToResolveOneOfItsCalls() throws SQLException {
    List<ExpiredRunFinder.ExpiredRun> expired =
        DATABASE.database().callBlocking(it -> ExpiredRunFinder.find(it, SETTINGS));

    assertThat(expired).extracting(it -> it.run().id()).contains("live-2").doesNotContain("live-3");
  }

  @Test
  void quartersWhoseArchiveIsElsewhereAreNotEvenRead() throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            connection -> {
              execute(connection, "analyze run_view");
              long before = read(connection);
              assertThat(ExpiredRunFinder.find(connection, SETTINGS))
                  .extracting(it -> it.run().id())
                  .containsExactly("there-1", "live-1", "live-2");
              assertThat(read(connection) - before).isLessThan(100);
              return true;
            });
  }
}
