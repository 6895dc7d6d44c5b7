package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator sees the database grow, and limits it on all nodes with the printed command. */
@Tag("long")
class DatabaseGrowthJourney {
  private static final String DATABASE = "/v1/cluster/database";
  private static final String RETENTION = "/v1/cluster/retention";
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  // The choice is made on each node in turn, and only one of them deletes.
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
              LiveGateway.masterKey()
                  + MODEL.settings()
                  + "\nsignalbox.runtime.retention {check-every = 1 s, large-database = 40 MB, keep.faulted = 365 d}")
          .on(LiveNodes.Layout.TWO);

  private final Client admin = GATEWAY.client();

  @AfterAll
  static void stopModel() {
    MODEL.outside().close();
  }

  @Test
  void anInvalidOrUnauthorizedTimeChangesNothing() throws Exception {
    for (String body : List.of("{}", "keep: P0D", "keep: P6M", "{keep: P1D, dryrun: true}")) {
      assertThat(admin.post(RETENTION, body).status()).as(body).isIn(400, 422);
    }
    assertThat(admin.post(RETENTION + "?dryRun=true", "keep: P1D").status()).isIn(400, 422);
    Client tenantAdmin = admin.keyFor("user:ada", "admin");
    tenantAdmin.post(RETENTION, "keep: P1D").problem(403);
    tenantAdmin.get(DATABASE).problem(403);
    assertThat(admin.get(DATABASE).json().at("/retention/chosen").asText()).isEqualTo("forever");
  }

  @Test
  void aLargeGrowingDatabaseIsUnsafeUntilItHasARetentionTime(@TempDir Path data) throws Exception {
    CliSession cli = CliSession.of(GATEWAY.clients().getLast(), data);
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      Eventually.get(
          "the first sample", () -> Sql.exists(connection, "select from database_size"), it -> it);
      Sql.update(connection, "update database_size set taken_at = now() - interval '50 minutes'");
      JsonNode young = admin.get(DATABASE).expect(200).json();
      assertThat(young.has("growthSince")).isTrue();
      assertThat(young.has("growthBytesPerDay")).as("a rate in the first hour").isFalse();
      Sql.update(
          connection,
          "insert into database_size select at, at, 1000000 from (select now() - interval '2 days') old (at)");
      JsonNode small = admin.get(DATABASE).expect(200).json();
      assertThat(small.path("growthBytesPerDay").asLong())
          .isBetween(small.path("sizeBytes").asLong() / 3, small.path("sizeBytes").asLong() / 2);
      assertThat(findState()).as("a small database that grows").isEmpty();

      Sql.execute(connection, "create table ballast as select generate_series(1, 1200000)");
      Sql.update(connection, "update database_size set bytes = bytes + 1e9");
      assertThat(findState()).as("a large database that shrinks").isEmpty();
      Sql.update(connection, "update database_size set bytes = bytes - 1e9");
    }
    String status = cli.run("server", "status").expect(0);
    assertThat(status).containsPattern("holds [\\d.]+ MB, and has grown by [\\d.]+ MB a day");
    String remedy = findState().orElseThrow().path("remedy").asText();
    assertThat(status).contains(remedy).containsPattern("holds [\\d.]+ MB and is growing");
    Eventually.get(
        "the gauges",
        () -> admin.get("/metrics").response().body(),
        it -> it.contains("signalbox_database_unbounded"));

    String command = remedy.split("`", -1)[1].replace("signalbox ", "") + " --yes";
    assertThat(cli.run((Object[]) command.split(" ", -1)).expect(0))
        .containsOnlyOnce("will be kept for 90 days: runs and model calls");
    assertThat(findState()).isEmpty();
    JsonNode times = admin.get(DATABASE).json().at("/retention/keep");
    assertThat(times.path("cancelled").asText()).isEqualTo("P90D");
    assertThat(times.path("faulted").asText()).as("a time of the settings").isEqualTo("P365D");
    Eventually.get(
        "the audit entry",
        () -> admin.get("/v1/audit?action=retention").json().toString(),
        it -> it.contains("P90D"));
    cli.run("server", "retention", "forever").expect(0);
    assertThat(findState()).isPresent();
  }

  @Test
  void onlyAConfirmedTimeDeletesAndOnlyFinishedWork(@TempDir Path data) throws Exception {
    CliSession cli = CliSession.of(admin, data);
    MODEL.answers(_ -> StubOpenAiModel.says("Done."));
    admin
        .post("/v1/chat/completions", "{model: openai/m, messages: [{role: user, content: Hi}]}")
        .expect(200);
    admin.deploy("quick", "do: [{done: {set: {it: 1}}}]");
    admin.deploy("slow", "do: [{pause: {wait: {days: 1}}}]");
    admin.put("/v1/audit/holds/it", "{reason: dispute, run: held}").expect(200);
    admin.completed(admin.start("quick", "id: held"));
    admin.completed(admin.start("quick", "id: old"));
    admin.start("slow", "id: unfinished");

    Eventually.get(
        "the preview",
        () -> cli.run("server", "retention", "PT1S", "--dry-run").expect(0),
        it -> it.contains("1 run(s) and 1 model call(s)"));
    assertThat(admin.get(DATABASE).json().at("/retention/chosen").asText()).isEqualTo("forever");
    admin.get("/v1/runs/old").expect(200);

    cli.run("server", "retention", "PT1S", "--yes").expect(0);
    try {
      Eventually.get("the run expires", () -> admin.get("/v1/runs/old").status(), it -> it != 200);
      Eventually.get(
          "the call expires",
          () -> admin.get("/v1/model-calls").json().path("items"),
          JsonNode::isEmpty);
      admin.get("/v1/runs/held").expect(200);
      admin.get("/v1/runs/unfinished").expect(200);
      assertThat(admin.get("/v1/audit/verify").json().path("valid").asBoolean()).isTrue();
    } finally {
      cli.run("server", "retention", "forever").expect(0);
    }
  }

  @Test
  void aLongerTimeStopsTheRoundThatIsUnderWay() throws Exception {
    admin.put("/v1/agents/brief", "{model: scripted/x, script: [{reply: hello}]}").expect(201);
    // The settings keep a faulted run, so only the time for idle sessions concerns its session.
    admin.deploy(
        "talks",
        """
        do:
          - ask: {call: agent, with: {agent: brief, message: hi, session: shared}}
          - fail: {raise: {error: {type: 'https://example.com/failed', status: 400}}}
        """);
    admin.ended(admin.start("talks", "id: talks"));
    String session = "/v1/agents/brief/sessions/shared";
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      String idle = "select from session_view where last_at < now() - interval '2 s'";
      Eventually.get("an idle session", () -> Sql.exists(connection, idle), it -> it);
      Sql.execute(connection, "begin; lock table session_view");
      admin.post(RETENTION, "keep: PT1S").expect(200);
      awaitSearchForSessions(connection);
      admin.post(RETENTION, "keep: P1D").expect(200);
      Sql.execute(connection, "commit; begin; lock table session_view");
      awaitSearchForSessions(connection);
      Sql.execute(connection, "commit");
      admin.get(session).expect(200);

      admin.post(RETENTION, "keep: PT1S").expect(200);
      Eventually.get("the session expires", () -> admin.get(session).status(), it -> it == 404);
    } finally {
      admin.post(RETENTION, "keep: forever").expect(200);
    }
  }

  private static void awaitSearchForSessions(Connection connection) throws Exception {
    String waiting =
        "select from pg_stat_activity where wait_event_type = 'Lock' and query like '%halted_session h%) idle%'";
    Eventually.get(
        "a round of the cleanup",
        () -> {
          Sql.execute(connection, "select pg_stat_clear_snapshot()");
          return Sql.exists(connection, waiting);
        },
        it -> it);
  }

  private Optional<JsonNode> findState() throws Exception {
    JsonNode states = admin.get("/v1/unsafe-states").expect(200).json().path("items");
    return states
        .valueStream()
        .filter(it -> it.path("code").asText().equals("database_unbounded"))
        .findAny();
  }
}
