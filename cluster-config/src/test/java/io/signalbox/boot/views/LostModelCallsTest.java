package io.signalbox.boot.views;

import static io.signalbox.boot.views.TestJournalWriter.BEGIN;
import static io.signalbox.boot.views.TestJournalWriter.turn;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.thread.ModelCallIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks which journals make the views log a model call as lost. */
class LostModelCallsTest {
  @RegisterExtension static final TestDatabase DATABASE = TestDatabase.onQuietServer();
  private static final String THREAD = "1".repeat(32);
  private static final String DIGEST = "2".repeat(32);

  @Test
  void eachLostAttemptIsLoggedAndCountedOnce() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(DATABASE.url());
      pool.setUsername(DATABASE.user());
      pool.setPassword(DATABASE.password());
      try (Connection connection = pool.getConnection();
          ViewsHarness views =
              new ViewsHarness(new Database(pool, Executors.newVirtualThreadPerTaskExecutor()))) {
        views.reader();
        writeReservations(connection);
        writeRuns(connection);
        writeSession(connection);
        views.caughtUp();
        assertThat(
                query(
                    connection,
                    """
            select concat_ws(' ', run, extract(second from started_at)::int, caller, namespace, agent, api, model,
              error_code, tags ->> 'team', left(thread::text, 4))
            from model_call where status = 598 order by 1"""))
            .containsExactly(
                "agent 2 unknown signalbox ada chat openai/m node_lost",
                "cancelled 2 user:ada shop anthropic openai/m node_lost blue 1111",
                "twice 2 user:ada shop anthropic openai/m node_lost blue 1111",
                "twice 3 user:ada shop anthropic openai/m node_lost blue 1111");
        assertThat(
                query(
                    connection,
                    "select concat_ws(' ', sum(calls), sum(unpriced_calls), sum(failed_calls), sum(cost_micros), sum(estimated_calls)) from model_usage"))
            .containsExactly("4 1 0 1750 3");

        // A parallel branch with the same request has another key.
        String parallel = record(pool, "cancelled", "other", 2500);
        var _ = record(pool, "answered", "k", 2100);
        writeCancelledRun(connection, "answered");
        views.caughtUp();
        assertThat(query(connection, "select status from model_call where run = 'answered'"))
            .containsExactly("200");
        assertThat(idsOfCancelledRun(connection)).hasSize(2);

        // The executor may send the call after the cancellation.
        String real = record(pool, "cancelled", "k", 3500);
        views
            .kit()
            .createTestProbe()
            .awaitAssert(
                Duration.ofSeconds(30),
                () -> assertThat(idsOfCancelledRun(connection)).containsOnly(parallel, real));
        assertThat(query(connection, "select sum(calls) from model_usage")).containsExactly("6");
      }
    }
  }

  private static List<String> idsOfCancelledRun(Connection connection) {
    try {
      return query(connection, "select id from model_call where run = 'cancelled' order by id");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String record(HikariDataSource pool, String run, String key, int startMillis) {
    String id = ModelCallIds.mark(UUID.randomUUID().toString(), ModelCallIds.executionKey(key, 1));
    var origin =
        new ModelCallRecord.Origin(
            "t",
            Optional.of(run),
            Owner.of("user:ada"),
            "shop",
            Optional.empty(),
            "openai/m",
            Map.of());
    var result =
        new ModelCallRecord.Result(
            200,
            Optional.empty(),
            BEGIN.plusMillis(startMillis),
            Duration.ofMillis(100),
            Optional.empty(),
            false);
    var call =
        new ModelCallRecord(
            id,
            origin,
            Optional.of(new StoredRequest(THREAD, DIGEST)),
            ModelApi.ANTHROPIC,
            "openai/m",
            result,
            TokenUsage.NONE,
            Optional.empty());
    new PostgresThreadStore(
            new Database(pool, Thread::startVirtualThread),
            ContentKeyStore.disabled(),
            Runnable::run)
        .record(List.of(call), Optional.empty())
        .toCompletableFuture()
        .join();
    return id;
  }

  /** Budgets cover a run's second attempt and two calls of the agent, of which one is lost. */
  private static void writeReservations(Connection connection) throws SQLException {
    List<QuotaEvent> events =
        List.of(reserved("k/2/1", 700), reserved("m/1/1/node/1", 4), reserved("m/2/1/node/1", 50));
    var batch = new QuotaEventBatch(BEGIN.plusSeconds(3), "", events);
    TestJournalWriter.write(connection, "quota|t", 1, "quota-turn", batch);
  }

  private static QuotaEvent reserved(String key, long micros) {
    var amounts = new QuotaAmounts(1, 1, micros, 1);
    var estimate = Optional.of(new QuotaEvent.Estimate(amounts, Optional.empty()));
    return new QuotaEvent.Reserved(
        key, amounts, List.of(), Map.of(), List.of(), BEGIN, false, estimate);
  }

  private static void writeCancelledRun(Connection connection, String id) throws SQLException {
    RunEvent[] first = {sent(CallKind.MODEL, 1, false)};
    writeRun(connection, id, first, new RunEvent[] {unknown(ErrorCode.OUTCOME_UNKNOWN)});
  }

  private static void writeRuns(Connection connection) throws SQLException {
    RunEvent lost = unknown(ErrorCode.NODE_LOST);
    RunEvent[] first = {sent(CallKind.MODEL, 1, false)};
    RunEvent[] again = {lost, sent(CallKind.MODEL, 2, false)};
    writeRun(connection, "twice", first, again, new RunEvent[] {lost}, new RunEvent[] {lost});
    writeCancelledRun(connection, "cancelled");
    writeRun(
        connection, "http", new RunEvent[] {sent(CallKind.HTTP, 1, false)}, new RunEvent[] {lost});
    writeRun(
        connection, "count", new RunEvent[] {sent(CallKind.MODEL, 1, true)}, new RunEvent[] {lost});
    writeRun(connection, "logged", first, again);
    var _ =
        query(
            connection,
            """
        insert into model_call (started_at, input_tokens, cached_tokens, cache_write_tokens, long_write_tokens,
          output_tokens, reasoning_tokens, latency_ms, status, passthrough, request, id, tenant, run, caller,
          namespace, api, requested_model, model, tags)
        values ('%s', 1, 0, 0, 0, 1, 0, 1, 200, true, '%s', 'id', 't', 'logged', 'c', 'n', 'chat', 'm', 'm', '{}')
        returning id"""
                .formatted(BEGIN.plusMillis(2500), DIGEST));
  }

  private static void writeRun(Connection connection, String id, RunEvent[]... rows)
      throws SQLException {
    TestJournalWriter.write(connection, "t|" + id, 1, TestJournalWriter.begin());
    for (int i = 0; i < rows.length; i++) {
      TestJournalWriter.write(
          connection, "t|" + id, i + 2, turn(i + 2, RunStatus.RUNNING, rows[i]));
    }
  }

  static void writeSession(Connection connection) throws SQLException {
    AgentDefinition agent =
        new AgentDefinition(
            "ada",
            "",
            "",
            "",
            "openai/m",
            List.of(),
            Optional.empty(),
            AgentDefinition.Limits.STANDARD,
            Optional.empty(),
            Optional.empty(),
            AgentCapabilities.NONE);
    List<SessionEvent> events =
        List.of(
            new SessionEvent.MessageReceived(
                "m",
                new RunId("t", "agent"),
                1,
                agent,
                List.of(),
                "Hi",
                Json.object(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            new SessionEvent.ModelAsked("m", 1, Optional.empty(), false),
            new SessionEvent.ModelAsked("m", 2, Optional.empty(), false),
            new SessionEvent.ModelAsked("m", 2, Optional.empty(), true));
    for (int i = 0; i < events.size(); i++) {
      TestJournalWriter.write(
          connection,
          "session|t|ada|s",
          i + 1,
          "session-turn",
          new SessionEventBatch(BEGIN.plusSeconds(i), "", List.of(events.get(i)), true));
    }
  }

  private static RunEvent sent(CallKind kind, int attempt, boolean countsTokens) {
    ModelCallReference reference =
        new ModelCallReference(
            ModelApi.ANTHROPIC,
            new StoredRequest(THREAD, DIGEST),
            "exchange",
            "node",
            ModelCallReference.Delivery.JOB,
            true,
            countsTokens,
            Map.of("team", "blue"));
    return new RunEvent.CallDispatched(
        2,
        "/do/0/ask",
        "k",
        attempt,
        kind,
        "openai/m",
        Json.object().set("request", reference.toRequest()),
        Optional.empty(),
        OnUnknownOutcome.IDEMPOTENT,
        BEGIN,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static RunEvent unknown(ErrorCode code) {
    return new RunEvent.CallUnknown(
        2, "/do/0/ask", "k", OnUnknownOutcome.IDEMPOTENT, "", code.asField());
  }

  private static List<String> query(Connection connection, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      while (row.next()) {
        values.add(row.getString(1));
      }
    }
    return values;
  }
}
