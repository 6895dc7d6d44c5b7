package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.CallJournalFixture.COST;
import static io.signalbox.boot.thread.CallJournalFixture.ESTIMATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.reflect.Reflection;
import io.signalbox.boot.thread.CallJournalFixture.Call;
import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.incidents.diagnosis.DiagnosisHistory;
import io.signalbox.incidents.diagnosis.RunDiagnoser;
import io.signalbox.incidents.diagnosis.RunDiagnosis;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.modelcall.store.ThreadErasure;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallJournalTest extends CallJournalHarness {
  CallJournalTest() throws IOException {}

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
  void aThreadHasTheTimeOfItsFirstCallHoweverLateThatIsApplied() {
    node.mayApply = false;
    Call first = node.open(false, "first").end();
    Call second = node.open(false, "second").end();
    node.setAway(true);
    Call spooled = node.open(true, "spooled").start().end();
    CallJournalFixture other = startNode(0, LONG, LONG);
    other.open(false, "first", "answer", "continued at another node").end();
    other.journal.awaitApplied();

    node.setAway(false);
    node.mayApply = true;
    node.journal.awaitApplied();

    var page = new CallLog.PageRequest(10, Optional.empty());
    assertThat(
            threads.log.listThreads(threads.all(), CallLog.CallFilter.of(Map.of()), page).items())
        .zipSatisfy(
            List.of(spooled, second, first),
            (thread, call) -> {
              assertThat(thread.path("id").asText()).isEqualTo(call.open().request().thread());
              assertThat(Instant.parse(thread.path("createdAt").asText()))
                  .isBefore(call.facts().at().plusNanos(1000));
            });
  }

  @Test
  void aLargeRequestIsReadBackAlsoIfItsThreadHasGrownSinceItWasStaged() {
    String[] first = {"first ".repeat(1_000)};
    String[] second = {first[0], "answer", "second ".repeat(1_000)};
    node.mayApply = false;
    Map<Call, String[]> calls =
        Map.of(node.open(false, first).end(), first, node.open(false, second).end(), second);
    node.mayApply = true;
    node.journal.awaitApplied();

    calls.forEach(
        (call, messages) ->
            assertThat(
                    threads.store.loadRequest(
                        threads.tenant, ThreadFixture.OWNER, call.open().request()))
                .map(ThreadFixture::text)
                .contains(ThreadFixture.text(ThreadFixture.chat(messages))));
  }

  /** A small first request is stored in one row, so the second has to bring its blocks again. */
  @ParameterizedTest
  @ValueSource(ints = {100, 20_000})
  void quickCallsOfAThreadStageTheirContentOnceAndAnotherNodeStoresItAll(int firstBytes) {
    node.mayApply = false;
    List<String> messages = new ArrayList<>(List.of(incompressible(firstBytes)));
    Map<Call, String> calls = new HashMap<>();
    // There are more calls than the applier has rounds.
    for (int i = 0; i < 20; i++) {
      var sent = ThreadFixture.chat(messages);
      calls.put(node.open(false, sent).end(), ThreadFixture.text(sent));
      messages.addAll(List.of("answer", i == 0 ? incompressible(20_000) : "question " + i));
    }
    assertThat(threads.number("select sum(length(entries)) from call_stage")).isLessThan(200_000);

    node.close();
    sql("update call_writer set seen_at = '2000-01-01'");
    sql("update call_stage set staged_at = '2000-01-01'");
    startNode(0, LONG, LONG);

    await(() -> threads.database.callOrRefuse(it -> CallLogBarrier.isFinished(it, node.id)));
    assertCounted(20, 20 * COST);
    calls.forEach((call, text) -> assertThat(threads.load(call.stored())).contains(text));
  }

  @Test
  void aNodeThatKnowsOnlyTheBeginningOfAThreadStoresALostWritersRequest() {
    String first = "first ".repeat(1_000);
    CallJournalFixture other = startNode(0, LONG, LONG);
    other.open(false, first).end();
    other.journal.awaitApplied();
    node.open(false, first, "a", "b").end();
    node.journal.awaitApplied();
    node.mayApply = false;
    Call last = node.open(false, first, "a", "b", "c", "d").end();

    node.close();
    sql("update call_writer set seen_at = '2000-01-01' where id = " + node.id);
    sql("update call_stage set staged_at = '2000-01-01'");

    await(() -> threads.database.callOrRefuse(it -> CallLogBarrier.isFinished(it, node.id)));
    assertCounted(3, 3 * COST);
    assertThat(threads.load(last.stored()))
        .contains(ThreadFixture.text(ThreadFixture.chat(first, "a", "b", "c", "d")));
  }

  private static String incompressible(int length) {
    byte[] bytes = new byte[length * 3 / 4];
    new Random(length).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void theAuditSearchFindsACallAsSoonAsItHasEnded() {
    assertThat(verifiedActions(node.open(false, "hello").end()))
        .containsExactly("model.call", "run.start");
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
    DiagnosisHistory history = new DiagnosisHistory();
    LoggedCallHistory.of(lost.find()).forEach(history::append);
    assertThat(
            RunDiagnoser.diagnose(
                    "run", history, Json.object(), RunDiagnosis.Alike.NONE, Instant.now())
                .toString())
        .contains("LOST_NODE", "A node of the gateway stopped");
    assertThat(verifiedActions(lost))
        .containsExactly("run.faulted", "call.fail", "model.call", "run.start");

    node.mayApply = true;
    lost.end();

    assertCounted(3, 3 * COST);
    assertThat(lost.find().end().orElseThrow().outcome()).isInstanceOf(Outcome.Succeeded.class);
    assertThat(verifiedActions(lost)).containsExactly("model.call", "run.start");
  }

  @Test
  void aLostCallIsReportedInTheLogAndListedWithItsEstimate() {
    node.open(false, "lost").start();
    node.journal.awaitApplied();
    node.close();
    sql("update call_writer set seen_at = '2000-01-01'");

    startNode(0, Duration.ZERO, LONG);

    await(() -> hasLogged("Lost calls: 1"));
    assertThat(listCalls().getFirst().has("budgetedMicros")).isFalse();
    // The fixture's attempts all have the status 200.
    sql("update model_call set status = 598 where tenant = '%s'".formatted(threads.tenant));
    assertThat(listCalls().getFirst().path("budgetedMicros").asLong()).isEqualTo(ESTIMATE);
    assertThat(listCalls().getFirst().path("estimated").asBoolean()).isTrue();
  }

  private List<ObjectNode> listCalls() {
    var any =
        new CallLog.CallFilter(
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false);
    return threads
        .log
        .listCalls(threads.all(), any, new CallLog.PageRequest(10, Optional.empty()))
        .items();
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
        new PostgresThreadStore(
                new Database(pool, threads.database.threads()), threads.keys, Runnable::run)
            .record(List.of(attempt), Optional.empty()));

    assertThat(threads.number("select count(*) from model_call where tenant = ?", threads.tenant))
        .isOne();
  }
}
