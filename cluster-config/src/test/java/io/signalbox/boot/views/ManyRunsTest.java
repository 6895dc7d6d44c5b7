package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.begin;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counts the rows that PostgreSQL reads for lists of 100 000 runs and for a long history. */
@Tag("long")
class ManyRunsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final int RUNS = 100_000;

  /** PostgreSQL may switch to a generic plan after ten executions of a statement. */
  private static final int ROUNDS = 12;

  private static final int EVENTS = 20_000;
  private static final String FILL =
      """
      insert into run_view (tenant, id, namespace, workflow, version, digest, status, labels,
        started_at, ended_at, waiting_for, hidden, search, open)
      select 't', 'run-' || i, 'ns' || i % 10, 'wf' || i % 100, '1.0.0', 'd',
        (array['completed', 'completed', 'completed', 'faulted', 'running', 'waiting'])[1 + i % 6],
        jsonb_build_object('team', 't' || i % 50, 'order', 'o' || i),
        timestamptz '2026-01-01' + i * interval '1 minute',
        case when i % 6 < 4 then timestamptz '2026-01-01' + i * interval '1 minute' end,
        '[]', false, 'run-' || i || ' ns' || i % 10 || '/wf' || i % 100 || ' order=o' || i || ' team=t' || i % 50,
        '{}'
      from generate_series(1, 100000) i
      """;

  private static final String ROWS_READ =
      """
      select seq_tup_read
        + (select sum(idx_tup_read) from pg_stat_user_indexes i where i.relid = t.relid) as total
      from pg_stat_user_tables t where relname = ?
      """;

  private static final HikariDataSource POOL = new HikariDataSource();
  private static Optional<ViewsHarness> views = Optional.empty();

  /** What a list can be asked for; absent where a field is empty. */
  private record Filter(String status, String workflow, String label, String text, String from) {}

  @BeforeAll
  static void fill() throws SQLException {
    var _ = DATABASE.database().callBlocking(ManyRunsTest::write);
    POOL.setJdbcUrl(DATABASE.url());
    POOL.setUsername(DATABASE.user());
    POOL.setPassword(DATABASE.password());
    // One server process does all the reading, so that its statistics are complete.
    POOL.setMaximumPoolSize(1);
    POOL.setConnectionInitSql("set max_parallel_workers_per_gather = 0");
    var database = new Database(POOL, Executors.newVirtualThreadPerTaskExecutor());
    views = Optional.of(new ViewsHarness(database));
  }

  @AfterAll
  static void stop() {
    views.ifPresent(ViewsHarness::close);
    POOL.close();
  }

  private static int write(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(FILL);
      statement.execute("analyze run_view");
    }
    TestJournalWriter.write(connection, "t|long", 1, begin());
    int seq = 2;
    for (int row = 2; seq < EVENTS; row++) {
      List<RunEvent> facts = new ArrayList<>();
      int first = seq;
      for (int i = 0; i < 5; i++) {
        facts.add(TestJournalWriter.task(seq, "/do/" + row + "/step"));
        seq += 2;
      }
      TestJournalWriter.write(
          connection,
          "t|long",
          row,
          turn(first, RunStatus.RUNNING, facts.toArray(RunEvent[]::new)));
    }
    return seq;
  }

  private static Optional<String> given(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }

  private static Views.Page<Views.RunRow> list(Filter filter) {
    return views
        .orElseThrow()
        .ask(
            it ->
                it.listRuns(
                    new Views.RunFilter(
                        "t",
                        Visibility.ALL,
                        given(filter.status()),
                        Optional.empty(),
                        given(filter.workflow()),
                        given(filter.label()),
                        given(filter.text()),
                        given(filter.from()).map(Instant::parse),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        true,
                        Optional.empty()),
                    50,
                    Optional.empty()));
  }

  @Test
  void onlyASearchForTextReadsAllRuns() throws SQLException {
    List<Filter> filters =
        List.of(
            new Filter("", "", "", "", ""),
            new Filter("faulted", "", "", "", ""),
            new Filter("", "wf7", "", "", ""),
            new Filter("waiting", "wf11", "", "", "2026-02-01T00:00:00Z"),
            new Filter("", "", "team=t7", "", ""),
            new Filter("", "", "order=o4711", "", ""),
            new Filter("", "", "", "order=o4711", ""),
            new Filter("faulted", "", "", "nothing has this", ""));
    for (Filter filter : filters) {
      int scanned = filter.text().isEmpty() ? 0 : RUNS;
      for (int round = 0; round < ROUNDS; round++) {
        long before = rowsRead("run_view");
        assertThat(list(filter).items().isEmpty()).isEqualTo(filter.text().startsWith("nothing"));
        assertThat(rowsRead("run_view") - before)
            .as("%s", filter)
            .isBetween(1L, scanned + RUNS / 10L);
      }
    }
  }

  @Test
  void aCountAndASortStopAtTheirBound() throws SQLException {
    var count = new ListRequest(50, Optional.empty(), Optional.empty(), true);
    var longest =
        new ListRequest(
            50, Optional.empty(), Optional.of(new ListRequest.Order("duration", true)), true);
    ViewsHarness harness = views.orElseThrow();
    Views.RunFilter all = ViewsHarness.all("t");
    for (int round = 0; round < ROUNDS; round++) {
      long before = rowsRead("run_view");
      assertThat(harness.ask(it -> it.listRuns(all, List.of("*"), count)).total())
          .contains(new ListTotal(10_000, false));
      assertThat(harness.refusal(it -> it.listRuns(all, List.of("*"), longest)).toString())
          .contains("too long to be sorted");
      assertThat(rowsRead("run_view") - before).isLessThan(RUNS / 4);
    }
    for (ListRequest request : List.of(count, longest)) {
      assertThat(harness.ask(it -> it.listRuns(all, List.of("ns3"), request)).total())
          .contains(new ListTotal(10_000, true));
    }
  }

  @Test
  void theSummaryReadsOnlyOpenAndRecentRuns() throws SQLException {
    Principal ada = new Principal("t", "user:ada", Set.of("admin"), false);
    for (int round = 0; round < ROUNDS; round++) {
      long before = rowsRead("run_view");
      Views.Summary found =
          views.orElseThrow().ask(it -> it.summarize(ada, Instant.parse("2026-03-01T00:00:00Z")));
      assertThat(found.runs().getOrDefault("running", Map.of())).isNotEmpty();
      assertThat(rowsRead("run_view") - before).isPositive().isLessThan(RUNS);
    }
  }

  @Test
  void aPageOfALongHistoryDoesNotReadTheEarlierPages() throws SQLException {
    long before = rowsRead("event_journal_live");
    long after = 0;
    Views.Events page;
    do {
      long from = after;
      page = views.orElseThrow().ask(it -> it.history(new RunId("t", "long"), from, 1000));
      after = page.items().getLast().seq();
    } while (page.more());
    assertThat(after).isGreaterThanOrEqualTo(EVENTS);
    long rows = EVENTS / 10;
    assertThat(rowsRead("event_journal_live") - before).isBetween(rows, 4 * rows);
  }

  /** Returns the rows and index entries of the table that have been read so far. */
  private static long rowsRead(String table) throws SQLException {
    try (Connection connection = POOL.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("select pg_stat_force_next_flush()");
      return Sql.single(connection, ROWS_READ, row -> row.getLong("total"), table);
    }
  }
}
