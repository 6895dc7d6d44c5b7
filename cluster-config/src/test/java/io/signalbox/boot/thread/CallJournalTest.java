package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.CallJournalFixture.COST;
import static io.signalbox.boot.thread.CallJournalFixture.ESTIMATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.reflect.Reflection;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.CallJournalFixture.Call;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.calllog.CallLogSettings;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.CallLogBarrier;
import io.signalbox.runtime.thread.PostgresThreadStore;
import io.signalbox.runtime.thread.ThreadErasure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class CallJournalTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;
  private static final Duration LONG = Duration.ofMinutes(1);

  private final ThreadFixture threads;
  private final Path spool;
  private final List<CallJournalFixture> nodes = new ArrayList<>();
  private final CallJournalFixture node;

  CallJournalTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
    spool = folder.resolve(threads.tenant);
    sql("truncate call_writer, call_stage, call_open");
    node = startNode(1 << 20, LONG, LONG);
  }

  @AfterEach
  void stopNodes() {
    nodes.forEach(CallJournalFixture::close);
  }

  @Test
  void aCallIsReadableInFlightAndWithItsContentAtAnotherNodeOnceItHasEnded() {
    Call call = node.open(false, "hello").start();
    assertThat(call.find()).isEqualTo(new LoggedCall(call.facts(), Optional.empty()));

    call.end();

    var past =
        threads
            .store
            .findByClientId(threads.tenant, ThreadFixture.OWNER, call.facts().run().id())
            .orElseThrow();
    assertThat(past.response().orElseThrow().path("text").asText()).isEqualTo("done");
    assertThat(ThreadFixture.text(past.request().orElseThrow())).contains("hello");
    assertThat(call.find().start()).isEqualTo(call.facts());
    assertCounted(1, COST);
    assertThat(threads.number("select count(*) from call_stage")).isZero();
    assertThat(threads.number("select count(*) from call_open")).isZero();
  }

  @Test
  void verificationFindsAChangedCallInFlight() {
    Call call = node.open(false, "hello").start();
    assertThat(node.violations()).isEmpty();

    sql("update call_open set caller = 'user:other'");

    assertThat(node.violations()).containsExactly("run|" + call.facts().run().text());
  }

  @Test
  void erasingACallHidesItsContentAndDigestAndSparesItsThread() {
    Outcome failure = new Outcome.Failed("runtime", 400, "a secret", Optional.empty());
    Call erased = node.open(false, "a", "b", "c").end("openai/m", failure);
    Call kept = node.open(false, "a").end("openai/m", failure);
    node.journal.awaitApplied();

    threads.database.callOrRefuse(
        it -> {
          new ThreadErasure(threads.keys, it)
              .removeContent(threads.tenant, List.of(erased.facts().run().id()));
          return true;
        });

    assertThat(erased.find().toString())
        .contains("[erased]")
        .doesNotContain("a secret", erased.open().request().digest());
    assertThat(kept.find().end().orElseThrow().outcome()).isEqualTo(failure);
    // The node still believes that the thread has the erased messages.
    Call next = node.open(false, "a", "b", "c", "d", "e").start().end();
    node.journal.awaitApplied();
    assertThat(threads.load(next.stored()))
        .contains(ThreadFixture.text(ThreadFixture.chat("a", "b", "c", "d", "e")));
  }

  @Test
  @Tag("long")
  void aCommitThatIsRepeatedAfterAnotherNodeAppliedItCountsOnce() {
    startNode(0, LONG, LONG);
    node.answersToLose.set(1);

    node.open(false, "once").end();
    node.open(false, "next").end();

    assertCounted(2, 2 * COST);
  }

  @Test
  void anotherNodeFinishesALostWritersWorkAndALateEndReplacesTheEstimate() {
    node.open(false, "a", "b", "c".repeat(5000)).end();
    node.journal.awaitApplied();
    node.mayApply = false;
    Call ended = node.open(false, "a", "b", "c".repeat(5000), "d", "e").start().end();
    Call lost = node.open(false, "lost").start();
    sql(
        "update call_writer set seen_at = '2000-01-01'; update call_stage set staged_at = '2000-01-01'");

    startNode(0, Duration.ZERO, LONG);

    await(() -> threads.database.callOrRefuse(it -> CallLogBarrier.isFinished(it, node.id)));
    assertCounted(3, 2 * COST + ESTIMATE);
    assertThat(threads.load(ended.stored()).orElseThrow()).contains("\"a\"", "\"e\"");
    assertThat(lost.find().end().toString()).contains("node_lost");
    assertThat(verifiedActions(lost))
        .containsExactly("run.faulted", "call.fail", "model.call", "run.start");

    node.mayApply = true;
    lost.end();

    assertCounted(3, 3 * COST);
    assertThat(lost.find().end().orElseThrow().outcome()).isInstanceOf(Outcome.Succeeded.class);
    assertThat(verifiedActions(lost)).containsExactly("model.call", "run.start");
  }

  @Test
  void aPaidReplyWaitsForTheDatabaseWhileOtherCallsContinue() {
    Call waiting = node.open(false, "waits").start();
    node.setAway(true);
    CompletableFuture<Call> reply = Blocking.runOnVirtualThread(waiting::end);
    await(() -> Files.exists(spoolFile()));
    node.open(true, "continues").start().end();
    assertThat(reply).isNotDone();

    node.setAway(false);

    reply.join();
    await(() -> !Files.exists(spoolFile()));
    assertCounted(2, 2 * COST);
  }

  @Test
  @Tag("long")
  void aPaidReplyIsReleasedFromTheSpoolAfterTheLongestWait() {
    node.close();
    CallJournalFixture hasty = startNode(0, LONG, Duration.ofSeconds(8));
    Call sent = hasty.open(false, "sent").start();
    hasty.setAway(true);

    sent.end();

    hasty.setAway(false);
    await(() -> !Files.exists(spool.resolve(hasty.id + ".spool")));
    assertCounted(1, COST);
  }

  @Test
  void aSpoolWithATornEndIsImportedOnceHoweverOftenItIsFound() throws IOException {
    node.setAway(true);
    Call call = node.open(true, "confidential").start().end();
    node.close();
    byte[] bytes = Files.readAllBytes(spoolFile());
    assertThat(new String(bytes, StandardCharsets.ISO_8859_1))
        .doesNotContain("confidential", "master");

    for (int torn : List.of(9, 0)) {
      Files.write(spoolFile(), bytes);
      Files.write(spoolFile(), Arrays.copyOf(bytes, torn), StandardOpenOption.APPEND);
      startNode(0, LONG, LONG);
      await(() -> !Files.exists(spoolFile()));
      sql(
          "update call_writer set seen_at = '2000-01-01'; update call_stage set staged_at = '2000-01-01'");
      await(() -> threads.number("select count(*) from call_stage") == 0);
      assertCounted(1, COST);
    }
    assertThat(threads.load(call.stored()).orElseThrow()).contains("confidential");
    assertThat(MoreFiles.listFiles(spool)).containsExactly(spool.resolve("spool.key"));
  }

  @Test
  void aSpoolWithoutItsKeyIsKeptAndHoldsUpNoOther() throws IOException {
    node.setAway(true);
    node.open(true, "other key").end();
    node.close();
    Files.delete(spool.resolve("spool.key"));
    CallJournalFixture next = startNode(1 << 20, LONG, LONG);
    next.setAway(true);
    next.open(true, "same key").end();
    next.close();

    startNode(0, LONG, LONG);

    await(() -> !Files.exists(spool.resolve(next.id + ".spool")));
    assertCounted(1, COST);
    assertThat(spoolFile()).exists();
  }

  @Test
  void anEntryWithoutItsMasterKeyHoldsUpNoHandOverAndNoReaderForEver() {
    node.mayApply = false;
    node.open(false, "unknown key").end();
    sql(
        "update call_stage set staged_at = '2000-01-01', entries = overlay(entries placing 'x' from position('%s' in entries))"
            .formatted(threads.keys.currentMasterId()));
    CallJournalFixture other = startNode(0, LONG, LONG);

    other.open(false, "held").end();
    other.journal.awaitApplied();
    assertThat(threads.number("select count(*) from call_stage")).isOne();

    sql("update call_writer set seen_at = '2000-01-01'");
    assertCounted(1, COST);
  }

  @Test
  void aFullSpoolTakesNoNewCallButStillTakesAPaidReply() {
    node.close();
    CallJournalFixture small = startNode(1, LONG, Duration.ofMillis(1));
    small.setAway(true);
    Call sent = small.open(true, "sent").start();

    assertThatThrownBy(small.open(true, "refused")::start).matches(DatabaseOutage::isUnavailable);
    sent.end();

    small.setAway(false);
    await(() -> !Files.exists(spool.resolve(small.id + ".spool")));
    assertCounted(1, COST);
  }

  @Test
  void entriesThatAFailoverLostAreRecordedAgain() {
    node.open(false, "before").start().end();
    node.journal.awaitApplied();

    threads.database.callOrRefuse(
        it -> {
          for (String table :
              List.of(
                  "call_writer", "call_chain", "model_call", "model_usage", "budget_share_usage")) {
            Sql.execute(it, "delete from " + table);
          }
          node.database.serverChanges().announce(it);
          return true;
        });
    node.open(false, "after").start().end();

    assertCounted(2, 2 * COST);
  }

  @Test
  void anEntryThatTheDatabaseRefusesCountsItsUsageAndHoldsUpNoOther() {
    String tooLongForAnIndex = Stream.generate(UUID::randomUUID).limit(300).toList().toString();
    node.open(false, "first").end();
    Call faulty = node.open(false, "faulty").start().end(tooLongForAnIndex, new Outcome.Absent());
    node.open(false, "last").end();

    assertCounted(3, 3 * COST);
    assertThat(verifiedActions(faulty)).contains("run.faulted");
    assertThat(threads.number("select count(*) from call_open")).isZero();
  }

  @Test
  void aNodeThatStopsAppliesItsEntriesFirst() {
    node.open(false, "last").start().end();

    node.journal.close();

    assertThat(threads.number("select count(*) from model_call where tenant = ?", threads.tenant))
        .isOne();
  }

  @Test
  void theReplyOfARunIsRecordedWhenTheDatabaseReturns() {
    var attempt =
        threads.attempt(
            threads.store(ThreadFixture.chat("run")), "openai/m", TokenUsage.NONE, Instant.now());
    AtomicBoolean isAway = new AtomicBoolean(true);
    DataSource pool =
        Reflection.newProxy(
            DataSource.class,
            (_, _, _) -> {
              if (isAway.getAndSet(false)) {
                throw new SQLException("The connection was refused.", "08001");
              }
              return threads.database.pool().getConnection();
            });

    Blocking.await(
        new PostgresThreadStore(new Database(pool, threads.database.threads()), threads.keys)
            .record(List.of(attempt), Optional.empty()));

    assertThat(threads.number("select count(*) from model_call where tenant = ?", threads.tenant))
        .isOne();
  }

  private CallJournalFixture startNode(long maxSpoolBytes, Duration lostAfter, Duration maxWait) {
    nodes.add(
        new CallJournalFixture(
            threads, new CallLogSettings(spool, maxSpoolBytes, lostAfter), maxWait));
    return nodes.getLast();
  }

  private Path spoolFile() {
    return spool.resolve(node.id + ".spool");
  }

  private void sql(String statement) {
    threads.database.callOrRefuse(it -> Sql.update(it, statement));
  }

  /** Verifies the audit log, and returns the actions that its search shows for the call. */
  private List<String> verifiedActions(Call call) {
    AuditArchive audit = node.audit();
    assertThat(node.violations()).isEmpty();
    var search =
        new AuditArchive.Search(
            threads.tenant,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(call.facts().run().id()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            10);
    return Blocking.await(audit.search(search)).findValuesAsText("action");
  }

  private void assertCounted(long calls, long cost) {
    CallLogBarrier.await(threads.database);
    assertThat(threads.number("select count(*) from model_call where tenant = ?", threads.tenant))
        .isEqualTo(calls);
    for (String table : List.of("model_call", "model_usage", "budget_share_usage")) {
      assertThat(
              threads.number(
                  "select sum(cost_micros) from " + table + " where tenant = ?", threads.tenant))
          .as(table)
          .isEqualTo(cost);
    }
  }

  private static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + LONG.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as("the time beyond the deadline").isNegative();
      Blocking.pause(Duration.ofMillis(10));
    }
  }
}
