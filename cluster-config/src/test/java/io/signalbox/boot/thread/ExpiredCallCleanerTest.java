package io.signalbox.boot.thread;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.CallJournalFixture.Call;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.erasure.retention.ExpiredCallCleaner;
import io.signalbox.runtime.erasure.retention.PostgresCallRetention;
import io.signalbox.runtime.erasure.retention.RetentionSettings;
import io.signalbox.runtime.modelcall.log.CallExpiryJournal;
import io.signalbox.runtime.modelcall.log.CallLogSettings;
import io.signalbox.runtime.modelcall.store.ThreadCleaner;
import io.signalbox.runtime.modelcall.store.ThreadSearcher;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ExpiredCallCleanerTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;

  private final ThreadFixture threads;
  private final CallJournalFixture node;

  ExpiredCallCleanerTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
    Stream.of(
            "model_call",
            "model_request",
            "model_segment",
            "model_thread",
            "content_key",
            "call_retention")
        .forEach(it -> sql("delete from " + it));
    Duration timeout = Duration.ofMinutes(1);
    node = new CallJournalFixture(threads, new CallLogSettings(folder, 0, timeout), timeout);
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  @Test
  void withoutAChoiceOnlyTheSettingsOfTheCallsNamespaceAndStatusDelete() {
    Call completed = call("a");
    Call faulted =
        node.open(false, "b")
            .end("openai/m", new Outcome.Failed("runtime", 400, "no", Optional.empty()));
    age(completed, faulted);
    Blocking.await(retention().choose("another", Optional.of(Duration.ofSeconds(1)), "admin"));
    clean("");
    clean("keep.completed = 1 d, keep.faulted = 3 d, namespaces.signalbox.completed = forever");
    assertRemaining(completed, faulted);
    choose(30);
    clean("keep.faulted = 1 d");
    assertRemaining(completed);
  }

  @Test
  void aLivingThreadKeepsWhatItSharesAndAnEndedOneLeavesOnlyTotals() {
    Call opening = call("a");
    age(opening, call("a", "b", "c", "old", "branch"), call("x"), call("y".repeat(5000)));
    Call living = call("a", "b", "c", "d", "e");
    choose(1);
    clean("");
    assertRemaining(living);
    assertThat(threads.load(opening.stored())).isEmpty();
    assertThat(threads.load(living.stored()))
        .contains(ThreadFixture.text(ThreadFixture.chat("a", "b", "c", "d", "e")));
    assertThat(threads.blocks()).as("the envelope and five messages").isEqualTo(6);

    age(living);
    clean("");
    for (String table :
        List.of(
            "model_call",
            "model_request",
            "model_segment",
            "model_thread",
            "content_key where persistence_id like 'thread%'")) {
      assertThat(threads.number("select count(*) from " + table)).as(table).isZero();
    }
    for (String totals :
        List.of("model_usage where", "model_thread_usage where thread is null and")) {
      assertThat(threads.number("select sum(calls) from " + totals + " tenant = ?", threads.tenant))
          .isEqualTo(5);
    }
  }

  @Test
  @Tag("long")
  void aLargeBatchSparesALivingThread() {
    age(IntStream.range(0, 1_100).mapToObj(it -> call("call " + it)).toArray(Call[]::new));
    Call living = call("call 7", "b", "c");
    choose(1);

    clean("");

    assertRemaining(living);
    assertThat(threads.load(living.stored())).isPresent();
    assertThat(threads.number("select count(*) from model_thread")).isOne();
  }

  @Test
  void aHoldOnTheTenantTheNamespaceOrTheCallKeepsIt() {
    Call held = call("a");
    Call other = call("b");
    age(held, other);
    choose(1);
    sql("insert into legal_hold values (?, 'it', '', '', 'why', 'admin')", threads.tenant);
    clean("");
    sql("update legal_hold set namespace = 'signalbox'");
    clean("");
    assertRemaining(held, other);
    sql("update legal_hold set run = ?", id(held));
    assertThat(backlog().path("count").asInt()).isEqualTo(1);
    clean("");
    assertRemaining(held);
    sql("update legal_hold set namespace = 'billing', run = ''");
    clean("");
    assertRemaining();
  }

  @Test
  void verificationMissesOnlyTheCallsThatRetentionHasRecorded() {
    call("expired");
    Call faulted =
        node.open(false, "b")
            .end("openai/m", new Outcome.Failed("runtime", 400, "no", Optional.empty()));
    call("also expired");
    clean("keep.completed = 1 ms");
    Call later = call("later");
    assertThat(node.violations()).isEmpty();
    assertRemaining(faulted, later);

    sql("delete from model_call");
    assertThat(node.violations()).hasSize(2);

    sql(
        "delete from event_journal where persistence_id = ?",
        CallExpiryJournal.persistenceId(threads.tenant));
    assertThat(node.violations()).hasSize(4);
  }

  @Test
  void aWriterAndItsLostCallsAreForgottenOnceNoSpoolCanNeedThem() {
    call("now");
    sql(
        "insert into call_writer select age, 1, now() - age * interval '1 day' from unnest(array[59, 61]) age");
    sql("insert into call_lost values (59, 'a', 't', '[]'), (61, 'b', 't', '[]')");

    clean("");

    assertThat(threads.number("select sum(id) from call_writer where id in (59, 61)"))
        .isEqualTo(59);
    assertThat(threads.number("select sum(writer) from call_lost")).isEqualTo(59);
  }

  @Test
  void aLongerTimeStopsAPassAndALaterPassFinishesIt() {
    age(IntStream.range(0, 25).mapToObj(it -> call("call " + it)).toArray(Call[]::new));
    choose(1);
    AtomicInteger batches = new AtomicInteger();
    cleaner("batch = 1")
        .clean(
            () -> {
              choose(batches.getAndIncrement() == 0 ? 1 : 30);
              return true;
            });
    choose(1);
    assertThat(backlog().path("count").asInt()).isEqualTo(15);
    assertThat(Duration.ofSeconds(backlog().path("overdueSeconds").asLong()).toDays()).isEqualTo(1);
    clean("batch = 1");
    assertRemaining();
  }

  @Test
  void aCallWhoseThreadIsInUseWaitsForTheNextPass() {
    Call busy = call("a");
    age(busy, call("b"));
    choose(1);
    threads.database.callOrRefuse(
        it -> {
          Sql.execute(
              it,
              "select from model_thread where id = cast(? as uuid) for share",
              busy.open().request().thread());
          clean("");
          return true;
        });
    assertRemaining(busy);
    assertThat(threads.load(busy.stored())).isPresent();
    clean("");
    assertRemaining();
  }

  @Test
  void theSweepOfUnstartedRunsSparesLoggedCalls() {
    List<Call> calls = List.of(call("ended"), node.open(false, "in flight").start());
    node.journal.awaitApplied();
    sql("update model_request set stored_at = now() - interval '2 hours'");
    threads.database.callOrRefuse(new ThreadCleaner(threads.keys, Optional.empty())::cleanBatch);
    assertThat(calls).allSatisfy(it -> assertThat(threads.load(it.stored())).isPresent());
  }

  @Test
  void aSmallOpeningRequestIsPreviewedSearchedAndContinuedWithoutSegments() {
    Call first = call("needle");
    node.journal.awaitApplied();
    assertThat(threads.log.findPromptsOfCalls(threads.tenant, List.of(id(first))))
        .containsValue("needle");
    assertThat(threads.blocks()).isZero();
    String thread = first.open().request().thread();
    assertThat(threads.store.loadResponse(threads.tenant, thread, id(first))).isPresent();
    assertThat(threads.store.loadResponse(threads.tenant, "0".repeat(32), id(first))).isEmpty();
    var scope =
        new ThreadSearcher.Scope(
            threads.tenant, thread, Optional.empty(), Instant.EPOCH, Instant.now());
    var searcher =
        new ThreadSearcher(
            threads.keys, scope, text -> Optional.of("needle").filter(text::contains));
    assertThat(threads.database.callOrRefuse(it -> searcher.next(it, 1)).getFirst().match())
        .contains(new ThreadSearcher.Match("message", "needle"));
    call("needle", "b", "c");
    var transcript =
        threads.log.readThread(
            threads.all(),
            thread,
            ThreadFixture.CALLER,
            new CallLog.PageRequest(9, Optional.empty()));
    assertThat(transcript.orElseThrow().calls().items())
        .extracting(it -> it.path("messages").findValuesAsText("content"))
        .containsExactly(List.of("needle"), List.of("b", "c"));
  }

  private Call call(String... messages) {
    return node.open(false, messages).end();
  }

  private static String id(Call call) {
    return call.facts().run().id();
  }

  /**
   * Makes the calls two days old. They all get the same time, so that only their ids order them.
   */
  private void age(Call... calls) {
    node.journal.awaitApplied();
    Instant then = Instant.now().minus(Duration.ofDays(2));
    sql(
        "update model_call set run_started_at = ?, run_ended_at = ? where run = any (?)",
        then,
        then,
        Sql.column(List.of(calls), ExpiredCallCleanerTest::id));
  }

  private static RetentionSettings settings(String text) {
    return RetentionSettings.from(
        ConfigFactory.parseString(text)
            .withFallback(
                ConfigFactory.defaultReference().getConfig("signalbox.runtime.retention")));
  }

  private PostgresCallRetention retention() {
    return new PostgresCallRetention(threads.database, settings(""));
  }

  private void choose(int days) {
    Blocking.await(retention().choose(threads.tenant, Optional.of(Duration.ofDays(days)), "admin"));
  }

  private JsonNode backlog() {
    return Blocking.await(retention().describe(threads.tenant)).path("backlog");
  }

  private ExpiredCallCleaner cleaner(String settings) {
    return new ExpiredCallCleaner(threads.database, threads.keys, settings(settings));
  }

  private void clean(String settings) {
    node.journal.awaitApplied();
    cleaner(settings).clean(() -> true);
  }

  private void assertRemaining(Call... calls) {
    List<String> stored =
        threads.database.callOrRefuse(
            it -> Sql.query(it, "select run from model_call", row -> row.getString("run")));
    assertThat(stored)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(calls).map(ExpiredCallCleanerTest::id).toList());
  }

  private void sql(String statement, Object... parameters) {
    threads.database.callOrRefuse(it -> Sql.update(it, statement, parameters));
  }
}
