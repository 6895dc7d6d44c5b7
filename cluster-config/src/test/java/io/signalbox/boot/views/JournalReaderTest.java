package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.begin;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.storage.ClusterPoller;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.JournalReader;
import io.signalbox.testing.TestTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalReaderTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(30));

  private final HikariDataSource pool = pool();
  private final Database database = new Database(pool, Executors.newVirtualThreadPerTaskExecutor());
  private final ViewsHarness views = new ViewsHarness(database);

  private static HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(DATABASE.url());
    pool.setUsername(DATABASE.user());
    pool.setPassword(DATABASE.password());
    pool.setConnectionTimeout(1000);
    return pool;
  }

  @BeforeEach
  void empty() throws SQLException {
    sql(
        "truncate event_journal, entity_head, audit_entry, audit_node, audit_checkpoint, run_view,"
            + " approval_view, wake cascade",
        "update view_offset set xid = '0', ordering = 0, entities = 0, fault = null");
  }

  @AfterEach
  void stop() {
    views.close();
    pool.close();
  }

  @Test
  void aTransactionInAnotherDatabaseDelaysNothing() throws Exception {
    String url = DATABASE.url().replaceFirst("/[^/]*$", "/postgres");
    try (Connection other = DriverManager.getConnection(url, DATABASE.user(), DATABASE.password());
        Connection own = open()) {
      other.setAutoCommit(false);
      Sql.execute(other, "select pg_current_xact_id()");
      TestJournalWriter.write(own, "t|later", 1, begin());
      Sql.update(
          own,
          "update event_journal set write_timestamp = extract(epoch from now() - interval '1 hour') * 1000");
      own.commit();
      assertThat(views.ask(Views::backlog).age().toMinutes()).isBetween(59L, 70L);
      views.reader();
      views.caughtUp();
      assertThat(views.ids("t")).containsExactly("later");
      assertThat(views.ask(Views::backlog).age()).isZero();
    }
  }

  @Test
  void aNodePollsRarelyUntilOneOfItsEntitiesWrites() throws Exception {
    var system = views.kit().system();
    // The poller's time stands still, so its only poll, of an empty journal, never becomes
    // outdated.
    ClusterPoller poller = new ClusterPoller(() -> 0);
    var polled =
        new Database(
            pool,
            database.threads(),
            database.serverChanges(),
            database.flushRequests(),
            poller,
            true);
    var signer = new CheckpointSigner(ViewsHarness.audit(), InstantSource.system());
    var reader =
        new JournalReader(
            system, polled, ViewsHarness.SETTINGS, signer, ViewsHarness.PRICER, _ -> {});
    sql("select adopt_database()");
    eventually(() -> assertThat(poller.poll(pool)).containsValue(Optional.empty()));
    commitRun("first");
    reader.start(new BackgroundLoops(system));
    whileNothingElseHappens(() -> assertThat(views.ids("t")).isEmpty());

    DatabaseOutage.of(system).detector().watch(OutageDetector.Path.JOURNAL, () -> true);

    views.caughtUp();
    assertThat(views.ids("t")).containsExactly("first");
  }

  @Test
  void aTransactionThatCommitsLateIsNotSkipped() throws Exception {
    views.reader();
    try (Connection slow = open();
        Connection quick = open()) {
      TestJournalWriter.write(slow, "t|slow", 1, begin());
      TestJournalWriter.write(quick, "t|quick", 1, begin());
      quick.commit();
      whileNothingElseHappens(() -> assertThat(views.ids("t")).isEmpty());
      slow.commit();
      views.caughtUp();
      assertThat(views.ids("t")).containsExactly("quick", "slow");
    }
  }

  @Test
  void aRowNumberedEarlierButWrittenLaterIsNotSkipped() throws Exception {
    views.reader();
    try (Connection slow = open();
        Connection quick = open()) {
      long early = TestJournalWriter.ordering(slow);
      // A sequence sometimes takes a transaction ID, for which the reader would wait.
      slow.commit();
      TestJournalWriter.write(quick, "t|quick", 1, begin());
      quick.commit();
      views.caughtUp();
      assertThat(views.ids("t")).containsExactly("quick");
      TestJournalWriter.write(slow, "t|slow", 1, begin());
      run(
          slow,
          "update event_journal set ordering = " + early + " where persistence_id = 'run|t|slow'");
      slow.commit();
      views.caughtUp();
      assertThat(views.ids("t")).containsExactly("quick", "slow");
    }
  }

  @Test
  void manyWritersAndTwoReadersLoseNothingAndCountNothingTwice() throws Exception {
    views.reader();
    views.reader();
    List<CompletionStage<Integer>> writers = new ArrayList<>();
    for (int writer = 0; writer < 4; writer++) {
      int number = writer;
      writers.add(database.call(_ -> writeRuns("w" + number, 25, 30)));
    }
    for (CompletionStage<Integer> writer : writers) {
      assertThat(writer.toCompletableFuture()).succeedsWithin(TIMEOUT);
    }
    views.caughtUp();
    assertThat(views.ids("t")).hasSize(100);
    assertThat(ask("select count(*) from entity_head where seq_nr = 30")).isEqualTo("100");
    assertThat(ask("select count(*) from run_view where status = 'suspended'")).isEqualTo("100");
  }

  private int writeRuns(String name, int runs, int turns) throws SQLException {
    try (Connection connection = open()) {
      for (int sequence = 1; sequence <= turns; sequence++) {
        for (int run = 0; run < runs; run++) {
          RunEvent fact =
              sequence % 2 == 0
                  ? new RunEvent.RunSuspended(
                      "user:ada", java.util.Optional.empty(), Optional.empty())
                  : new RunEvent.RunResumed("user:ada", Optional.empty());
          TestJournalWriter.write(
              connection,
              "t|" + name + "-" + run,
              sequence,
              sequence == 1
                  ? begin()
                  : turn(
                      sequence, sequence % 2 == 0 ? RunStatus.SUSPENDED : RunStatus.RUNNING, fact));
          if (run % 5 == 0) {
            connection.commit();
          }
        }
        connection.commit();
      }
    }
    return runs;
  }

  @Test
  void aRunWithAMissingRowIsListedAsAffectedAndStopsNoView() throws Exception {
    views.reader();
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|a", 1, begin());
      TestJournalWriter.write(
          connection,
          "t|a",
          3,
          turn(3, RunStatus.RUNNING, new RunEvent.RunResumed("x", Optional.empty())));
      TestJournalWriter.write(connection, "u|b", 1, begin());
      connection.commit();
    }
    views.caughtUp();

    assertThat(views.behind()).isZero();
    assertThat(views.ids("t")).containsExactly("a");
    assertThat(views.ids("u")).containsExactly("b");
    assertThat(affected("t"))
        .extracting(
            AffectedRun::run, AffectedRun::cause, AffectedRun::storedRows, AffectedRun::lostRows)
        .containsExactly(tuple("a", "gap", 1L, 1L));
    assertThat(affected("u")).isEmpty();
    assertThat((Object) views.ask(it -> it.dismissAffectedRuns("u", true, List.of()))).isEqualTo(0);
    assertThat((Object) views.ask(it -> it.dismissAffectedRuns("t", false, List.of("a"))))
        .isEqualTo(1);
    assertThat(affected("t")).isEmpty();
  }

  private List<AffectedRun> affected(String tenant) {
    var reply = views.ask(it -> it.listAffectedRuns(tenant, false, Long.MAX_VALUE, 10));
    return reply.items();
  }

  @Test
  void rowsFromAnotherServerAreReadWithoutARepair() throws Exception {
    views.reader();
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|a", 1, begin());
      connection.commit();
    }
    views.caughtUp();
    sql(
        "insert into lifecycle_sink (name, xid, ordering)"
            + " select 'told of a', xid, ordering from event_journal");
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|b", 1, begin());
      run(
          connection,
          "update event_journal set xid = (xid::text::bigint + 900000000)::text::xid8 where persistence_id = 'run|t|b'");
      connection.commit();
    }
    views.caughtUp();
    assertThat(views.ids("t")).containsExactly("a", "b");
    assertThat(
            ask(
                "select string_agg(persistence_id, ',') from event_journal j, lifecycle_sink s"
                    + " where s.name = 'told of a' and (j.xid, j.ordering) > (s.xid, s.ordering)"
                    + " and j.xid < (select settled_xid())"))
        .isEqualTo("run|t|b");
  }

  @Test
  void theFirstWriteAfterAMoveIsReadAndTheOldProcedureChangesNothing() throws Exception {
    sql("update format_level set level = " + FormatLevel.OLDEST);
    commitRun("before");
    sql(
        "update event_journal set xid = (xid::text::bigint + 5000000000)::text::xid8",
        "update view_offset set (xid, ordering) = (select xid, ordering from event_journal)");
    commitRun("between");
    sql("call renumber_journal()");
    commitRun("after");
    views.reader();
    views.caughtUp();
    assertThat(views.ids("t")).containsExactly("after", "between");
    assertThat(ask("select (last_position() > pg_current_xact_id())::text")).isEqualTo("true");
  }

  @Test
  void aCopyAdvancesEverySequenceOnlyIfTheyWereLeftBehind() throws Exception {
    String copy = "update journal_epoch set shift = shift";
    String advanced = "select count(*) from pg_sequences where last_value > 1e15";
    commitRun("before");
    String shift = ask("select shift from journal_epoch");
    sql(copy, "select adopt_database()");
    assertThat(ask(advanced)).isEqualTo("0");
    sql(copy, "alter sequence event_journal_ordering_seq restart", "select adopt_database()");
    assertThat(ask(advanced))
        .as("advance_sequences() must name every sequence")
        .isEqualTo(
            ask("select count(*) from pg_sequences where sequencename <> 'cluster_node_id_seq'"));
    assertThat(ask("select shift from journal_epoch")).isEqualTo(shift);
  }

  @Test
  void aTransactionDelaysNothingUntilItWritesToTheJournalAndIsThenNotSkipped() throws Exception {
    views.reader();
    try (Connection other = open()) {
      run(other, "create table other_application as select count(*) from event_journal");
      commitRun("first");
      views.caughtUp();
      assertThat(views.ids("t")).containsExactly("first");
      TestJournalWriter.write(other, "t|late", 1, begin());
      commitRun("second");
      whileNothingElseHappens(() -> assertThat(views.ids("t")).containsExactly("first"));
      other.commit();
    }
    views.caughtUp();
    assertThat(views.ids("t")).containsExactlyInAnyOrder("first", "late", "second");
  }

  /** After a rollback, a writer looks like one that has not locked its id yet. */
  @ParameterizedTest
  @CsvSource({"commit", "rollback"})
  void aSnapshotDoesNotPassAWriterThatShowsNoLocks(String end) throws Exception {
    try (Connection slow = open();
        Connection reader = open()) {
      TestJournalWriter.write(slow, "t|slow", 1, begin());
      commitRun("quick");
      Sql.execute(reader, "set transaction isolation level repeatable read; select 1");
      Sql.execute(slow, end);
      assertThat(Sql.exists(reader, "select from event_journal where xid < settled_xid()"))
          .isFalse();
    }
  }

  private void commitRun(String id) throws Exception {
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|" + id, 1, begin());
      connection.commit();
    }
  }

  @Test
  void resumesAfterADatabaseOutage() throws Exception {
    views.reader();
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|before", 1, begin());
      connection.commit();
    }
    views.caughtUp();
    String name = DATABASE.url().substring(DATABASE.url().lastIndexOf('/') + 1);
    admin(
        "alter database " + name + " allow_connections false",
        "select pg_terminate_backend(pid) from pg_stat_activity where datname = '" + name + "'");
    eventually(
        () ->
            assertThat(views.refusal(Views::backlog))
                .isEqualTo(
                    new Refusal.TooBusy(
                        "The views cannot be read at the moment. Retry later.",
                        Duration.ofSeconds(2))));
    admin("alter database " + name + " allow_connections true");
    try (Connection connection = open()) {
      TestJournalWriter.write(connection, "t|after", 1, begin());
      connection.commit();
    }
    views.caughtUp();
    assertThat(views.ids("t")).containsExactly("after", "before");
  }

  private void whileNothingElseHappens(Runnable holds) {
    var probe = views.kit().createTestProbe();
    probe.expectNoMessage(Duration.ofMillis(500));
    holds.run();
  }

  private void eventually(Runnable holds) {
    views
        .kit()
        .createTestProbe()
        .awaitAssert(
            TIMEOUT,
            Duration.ofMillis(50),
            () -> {
              holds.run();
              return 0;
            });
  }

  private static Connection open() throws SQLException {
    Connection connection =
        DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
    connection.setAutoCommit(false);
    return connection;
  }

  private static void sql(String... statements) throws SQLException {
    try (Connection connection = open()) {
      for (String text : statements) {
        run(connection, text);
      }
      connection.commit();
    }
  }

  private static void admin(String... statements) throws SQLException {
    String url = DATABASE.url().replaceFirst("/[^/]+$", "/postgres");
    try (Connection connection =
        DriverManager.getConnection(url, DATABASE.user(), DATABASE.password())) {
      for (String text : statements) {
        run(connection, text);
      }
    }
  }

  private static void run(Connection connection, String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }

  private static String ask(String text) throws SQLException {
    try (Connection connection = open();
        Statement statement = connection.createStatement();
        var row = statement.executeQuery(text)) {
      row.next();
      return row.getString(1);
    }
  }
}
