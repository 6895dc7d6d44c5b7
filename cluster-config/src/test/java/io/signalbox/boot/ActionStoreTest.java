package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.condition.ActionHistory.Totals;
import io.signalbox.engine.policy.condition.ActionHistory.Window;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.action.ActionQuery;
import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.claim.ActionStore;
import io.signalbox.runtime.run.claim.McpRequestRecorder;
import io.signalbox.runtime.run.claim.McpRequestTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each claim has a store of its own, as if every run were on another node. */
class ActionStoreTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  /** Sends a call unless an earlier one has its identity, and returns whether it did. */
  private static boolean sendOnce(ActionLedger ledger, String run, String order, Instant now) {
    String identity = ledger.facts().digest("refund", Json.tree(order));
    var content = new ActionRow.Content("arguments", Optional.of(identity), Optional.empty());
    var call =
        new ActionRow.Call(
            run, 2, "refund", "", Owner.of("user:ann"), run, Optional.empty(), List.of(), content);
    if (ledger
        .history(call, List.of(), Optional.empty(), false, List.of(), now)
        .identity()
        .isPresent()) {
      return false;
    }
    ledger.claim(call, now);
    ledger.add(
        List.of(
            new RunEvent.CallDispatched(
                2,
                "/do/0",
                call.id(),
                1,
                CallKind.TOOL,
                "refund",
                Json.object(),
                Optional.empty(),
                OnUnknownOutcome.ASK,
                now,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())),
        now);
    return true;
  }

  private static CompletableFuture<Boolean> claim(String id, String order, Instant now) {
    ActionStore store = new ActionStore(DATABASE.database(), ContentKeyStore.disabled());
    RunId run = new RunId("default", id);
    return store
        .claim(run, 1, store.firstLedger(run), it -> sendOnce(it, id, order, now))
        .toCompletableFuture();
  }

  @Test
  void concurrentClaimsOnSeveralNodesSeeEachOtherBeforeAnyIsJournalled() {
    for (String order : List.of("a", "b", "c", "d", "e")) {
      List<CompletableFuture<Boolean>> claims =
          IntStream.range(0, 8).mapToObj(it -> claim(order + it, order, Instant.now())).toList();

      assertThat(claims.stream().map(CompletableFuture::join)).containsOnlyOnce(true);
    }
  }

  @Test
  void anInvitationOfRelease05IsHonouredUntilItsResultIsReceived() {
    var database = DATABASE.database();
    ContentKeyStore keys = ContentKeyStore.disabled();
    String insert =
        "insert into owed_answer values ('default', 'key', 'old', now()), ('default', 'other', 'expired', now() - interval '31 days')";
    database.callOrRefuse(it -> Sql.update(it, insert));
    var table = McpRequestTable.open(database, keys, new ActionStore(database, keys));
    var log = new McpRequestRecorder(table, InstantSource.system());
    assertThat(oldInvitations()).containsExactly("old");

    assertThat(log.begin(workflowRequest("lost"), false).map(McpRequestLog.Earlier::run))
        .contains("old");
    assertThat(oldInvitations()).isEmpty();
    McpRequestLog.Request repeated = workflowRequest("repeated");
    assertThat(log.begin(repeated, false).map(McpRequestLog.Earlier::run)).contains("old");
    log.offer(repeated.run(), "old", ActionNews.RESULT);
    log.end(repeated.run(), McpRequestLog.Ending.RECEIVED);
    assertThat(log.begin(workflowRequest("new"), false)).isEmpty();
  }

  private static McpRequestLog.Request workflowRequest(String run) {
    return new McpRequestLog.Request(
        new RunId("default", run), Owner.of("user:ann"), "workflow.shop.refund", "key", true);
  }

  private static List<String> oldInvitations() {
    return DATABASE
        .database()
        .callOrRefuse(
            it -> Sql.query(it, "select run from owed_answer", row -> row.getString("run")));
  }

  /** Without the database's lock, the two claims would read in step, and both would send. */
  @Test
  void aClaimWaitsInTheDatabaseWhileAnotherNodeDecides() {
    List<AtomicInteger> rounds = List.of(new AtomicInteger(), new AtomicInteger());
    List<CompletableFuture<Boolean>> claims =
        IntStream.range(0, 2)
            .mapToObj(it -> claimInStep("step" + it, rounds.get(it), rounds.get(1 - it)))
            .toList();

    assertThat(claims.stream().map(CompletableFuture::join)).containsOnlyOnce(true);
  }

  private static CompletableFuture<Boolean> claimInStep(
      String id, AtomicInteger own, AtomicInteger other) {
    ActionStore store = new ActionStore(DATABASE.database(), ContentKeyStore.disabled());
    RunId run = new RunId("default", id);
    return store
        .claim(
            run,
            1,
            store.firstLedger(run),
            ledger -> {
              int round = own.incrementAndGet();
              assertThat(
                      Blocking.pollUntil(
                          Duration.ofSeconds(15),
                          Duration.ofMillis(20),
                          () -> other.get() >= round || isWaitingForLock()))
                  .isTrue();
              return sendOnce(ledger, id, "in step", Instant.now());
            })
        .whenComplete((_, _) -> own.set(Integer.MAX_VALUE))
        .toCompletableFuture();
  }

  private static boolean isWaitingForLock() {
    return DATABASE
        .database()
        .callOrRefuse(
            it -> {
              try (var query = it.createStatement();
                  var rows =
                      query.executeQuery(
                          "select from pg_stat_activity where datname = current_database() and wait_event = 'advisory'")) {
                return rows.next();
              }
            });
  }

  @Test
  void aLostClaimHoldsNeitherItsOwnRunNorOthersForLong() {
    assertThat(claim("restarted", "own", Instant.now()).join()).isTrue();
    assertThat(claim("restarted", "own", Instant.now()).join()).isTrue();

    assertThat(claim("killed", "old", Instant.now().minus(11, ChronoUnit.MINUTES)).join()).isTrue();
    assertThat(claim("next", "old", Instant.now()).join()).isTrue();
  }

  @Test
  void aCallThatABudgetHasHeldSinceYesterdayCountsInThisHour() throws SQLException {
    claim("delayed", "late", Instant.now().minus(1, ChronoUnit.DAYS)).join();
    DATABASE
        .database()
        .callBlocking(
            it ->
                Sql.update(
                    it,
                    "update action set state = 'held', seen_row = 1, owner = 'user:bob' where run = 'delayed'"));
    ActionStore store = new ActionStore(DATABASE.database(), ContentKeyStore.disabled());
    RunId run = new RunId("default", "later");
    var call =
        new ActionRow.Call(
            "later",
            2,
            "refund",
            "",
            Owner.of("user:bob"),
            "later",
            Optional.empty(),
            List.of(),
            ActionRow.Content.NONE);
    Window hour = new Window("refund", Duration.ofHours(1));
    Instant now = Instant.now();

    var history =
        store.claim(
            run,
            1,
            store.firstLedger(run),
            it -> it.history(call, List.of(hour), Optional.empty(), false, List.of(), now));

    assertThat(history.toCompletableFuture().join().possible())
        .extractingByKey(hour)
        .extracting(Totals::count)
        .isEqualTo(1L);
  }

  @Test
  void aReportedActionIsOwedOnlyToACallerThatMayHaveMissedIt() {
    claim("reported", "told", Instant.now()).join();
    ActionScope chat = ActionScope.ofSession(new SessionId("default", "agent", "chat"));
    DATABASE
        .database()
        .callOrRefuse(
            it ->
                Sql.update(
                    it, "update action set conversation = ? where run = 'reported'", chat.text()));

    assertThat(findOwed(chat, Optional.of(Instant.EPOCH))).hasSize(1);
    assertThat(findOwed(chat, Optional.of(Instant.now().plusSeconds(1)))).isEmpty();
    assertThat(findOwed(chat, Optional.empty())).isEmpty();
  }

  private static List<ActionRow> findOwed(ActionScope chat, Optional<Instant> knownUntil) {
    ActionStore store = new ActionStore(DATABASE.database(), ContentKeyStore.disabled());
    RunId run = new RunId("default", "behind");
    var content = new ActionRow.Content("arguments", Optional.empty(), Optional.empty());
    var call =
        new ActionRow.Call(
            "behind",
            2,
            "refund",
            "payer",
            Owner.of("user:ann"),
            "behind",
            Optional.of(chat),
            List.of(),
            content);
    return store
        .claim(
            run,
            1,
            store.firstLedger(run),
            it ->
                it.findOwed(
                    new ActionQuery.Owed(call, knownUntil, false),
                    Set.of(),
                    List.of(),
                    Instant.now()))
        .toCompletableFuture()
        .join();
  }

  @Test
  void anIdentityOutlivesItsActionForTheStatedTime() throws SQLException {
    claim("gone", "kept", Instant.now()).join();
    claim("refused", "free", Instant.now()).join();
    var database = DATABASE.database();
    for (String sql :
        List.of(
            "update action set state = 'succeeded' where run = 'gone'",
            "update action set state = 'failed' where run = 'refused'",
            "delete from action where run in ('gone', 'refused')",
            "update action_identity set kept_since = current_date - 10")) {
      database.callBlocking(it -> Sql.update(it, sql));
    }
    database.callBlocking(it -> ActionStore.forgetIdentities(it, Duration.ofDays(12), 10));
    assertThat(claim("early", "kept", Instant.now()).join()).isFalse();
    assertThat(claim("other", "free", Instant.now()).join()).isTrue();
    database.callBlocking(it -> ActionStore.forgetIdentities(it, Duration.ofDays(8), 10));
    assertThat(claim("afterwards", "kept", Instant.now()).join()).isTrue();
  }
}
