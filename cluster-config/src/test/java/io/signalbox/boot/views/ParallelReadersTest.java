package io.signalbox.boot.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.audit.JdbcAuditArchive;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.retention.PostgresCallRetention;
import io.signalbox.runtime.erasure.retention.RetentionSettings;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.ViewSettings;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a full batch is distributed to several readers. Here, twenty rows fill a batch. */
class ParallelReadersTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final ViewSettings FOUR =
      ViewsHarness.settings("batch = 20, readers = 4, max-backoff = 1 s");
  private static final int RUNS = 12;
  private static final List<String> VIEWS =
      List.of(
          "audit_entry",
          "run_view",
          "approval_view",
          "session_view",
          "wake",
          "tombstone",
          "(select persistence_id, seq_nr, digest, started_by from entity_head)");

  private final Database database = DATABASE.database();
  private final ViewsHarness views = new ViewsHarness(database);
  private final Map<String, String> digests = new HashMap<>();

  @BeforeEach
  void empty() throws SQLException {
    sql("alter table audit_checkpoint drop constraint if exists refusing");
    sql("truncate event_journal");
    forgetTheViews();
  }

  @AfterEach
  void stop() {
    views.close();
  }

  @Test
  void severalReadersMakeTheViewsThatOneMakes() throws SQLException {
    runs();
    delete("r3");
    database.callBlocking(
        connection -> {
          TestJournalWriter.talk(connection, "session|t|ada|s", "m1", "m2");
          return true;
        });
    for (int run = 0; run < RUNS; run++) {
      write(
          "later" + run, 1, RunStatus.RUNNING, TestJournalWriter.started("order", Map.of(), false));
    }
    var one = views.reader();
    views.caughtUp();
    one.stop();
    List<String> ofOne = shown();
    assertThat(ofOne).hasSizeGreaterThan(5 * RUNS);
    forgetTheViews();
    views.reader(database, FOUR);
    views.caughtUp();
    assertThat(shown()).containsExactlyElementsOf(ofOne);
  }

  @Test
  void aBatchThatFailsLeavesTrueEntriesAndNothingElseAndIsReadAgain() throws SQLException {
    runs();
    sql("alter table audit_checkpoint add constraint refusing check (false)");
    views.reader(database, FOUR);
    eventually(() -> assertThat(count("audit_entry")).isEqualTo(20));
    assertThat(count("run_view") + count("entity_head")).isZero();
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
    sql("alter table audit_checkpoint drop constraint refusing");
    views.caughtUp();
    assertThat(count("audit_entry")).isEqualTo(3 * RUNS);
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
  }

  @Test
  void anEntryAheadOfTheCheckpointMustBeWhatItsRowSays() throws SQLException {
    runs();
    for (String forged : List.of("'run|t|r1', 1", "'run|t|r1', 9", "'run|t|nobody', 1")) {
      sql("truncate audit_entry");
      sql(
          "insert into audit_entry (persistence_id, seq_nr, place, tenant, at, about, actor,"
              + " action, target, result, rule) values ("
              + forged
              + ", 0, 't', now(), '', 'user:mallory', 'run.start', 'shop/order', 'done', '')");
      assertThat(verdict().at("/firstBroken/why").asText()).as(forged).contains("search view");
    }
  }

  @Test
  void staleReadersDoNotRestoreADeletedRun() throws Exception {
    runs();
    delete("r3");
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    views.reader(new Database(database.pool(), held::add), FOUR);
    Thread batch = Thread.startVirtualThread(held.take());
    // The next rows and four slices.
    eventually(() -> assertThat(held).hasSize(1 + 4));
    database.callBlocking(
        connection ->
            Sql.query(
                connection,
                "select pg_terminate_backend(pid) from pg_stat_activity"
                    + " where datname = current_database() and backend_xid is not null",
                _ -> true));
    views.reader();
    views.caughtUp();
    List.copyOf(held).forEach(Runnable::run);
    batch.join();
    assertThat(count("audit_entry where persistence_id = 'run|t|r3'")).isEqualTo(1);
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
  }

  @Test
  void aWholeBatchOfRowsThatWereReadBeforeIsSkipped() throws SQLException {
    runs();
    views.reader(database, FOUR);
    views.caughtUp();
    List<String> before = shown();
    sql("update view_offset set xid = '0', ordering = 0");
    views.caughtUp();
    assertThat(shown()).containsExactlyElementsOf(before);
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
  }

  /** Three rows of each run, with an entry each; a run's rows lie in different batches. */
  private void runs() throws SQLException {
    for (int run = 0; run < RUNS; run++) {
      write("r" + run, 1, RunStatus.RUNNING, TestJournalWriter.started("order", Map.of(), false));
    }
    for (int run = 0; run < RUNS; run++) {
      write(
          "r" + run,
          2,
          RunStatus.WAITING,
          TestJournalWriter.task(2, "/do/0"),
          TestJournalWriter.asked(2, "/do/0", "a" + run));
    }
    for (int run = 0; run < RUNS; run++) {
      write(
          "r" + run,
          3,
          RunStatus.SUSPENDED,
          new RunEvent.RunSuspended("user:bob", Optional.empty(), Optional.empty()));
    }
  }

  private void delete(String run) throws SQLException {
    write(
        run,
        4,
        RunStatus.CANCELLED,
        new RunEvent.RunDeleted("user:bob", Optional.empty(), RunStatus.CANCELLED));
  }

  private void write(String run, long seq, RunStatus status, RunEvent... facts)
      throws SQLException {
    RunEventBatch turn =
        new RunEventBatch(
            seq,
            TestJournalWriter.BEGIN,
            digests.getOrDefault(run, ""),
            List.of(facts),
            status,
            Optional.empty());
    digests.put(run, JournalRow.of(turn).digest());
    database.callBlocking(
        connection -> {
          TestJournalWriter.write(connection, "t|" + run, seq, turn);
          return true;
        });
  }

  private void forgetTheViews() throws SQLException {
    sql(
        "truncate entity_head, audit_entry, audit_node, audit_checkpoint, run_view, approval_view,"
            + " session_view, wake, tombstone cascade");
    sql("update view_offset set xid = '0', ordering = 0, entities = 0, fault = null");
  }

  private List<String> shown() {
    List<String> all = new ArrayList<>();
    for (String view : VIEWS) {
      all.addAll(texts("select cast(it as text) from " + view + " it order by 1"));
    }
    return all;
  }

  private JsonNode verdict() {
    return new JdbcAuditArchive(
            database,
            ViewsHarness.audit(),
            ContentKeyStore.disabled(),
            _ -> new CompletableFuture<>(),
            _ -> new CompletableFuture<>(),
            new PostgresCallRetention(
                database,
                RetentionSettings.from(
                    ConfigFactory.defaultReference().getConfig("signalbox.runtime.retention"))))
        .verify("t")
        .toCompletableFuture()
        .join();
  }

  private int count(String rows) {
    return texts("select 1 from " + rows).size();
  }

  private List<String> texts(String query) {
    return database.callOrRefuse(
        connection -> Sql.query(connection, query, row -> row.getString(1)));
  }

  private void sql(String statement) throws SQLException {
    database.callBlocking(connection -> Sql.update(connection, statement));
  }

  private void eventually(Runnable holds) {
    views
        .kit()
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(30),
            Duration.ofMillis(20),
            () -> {
              holds.run();
              return 0;
            });
  }
}
