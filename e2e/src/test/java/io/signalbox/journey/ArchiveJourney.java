package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.audit.OfflineAuditVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that old runs move out of the live journal and remain fully usable. */
class ArchiveJourney {
  private static final Path KEYS = keys();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.erasure.key-file = "%s/content.key"
          signalbox.runtime.runs { idle-timeout = 10 ms, snapshot-every = 2 }
          signalbox.runtime.retention { check-every = 1 s, archive-after = 1 h, batch = 2 }
          """
              .formatted(KEYS));

  private final Client client = GATEWAY.client();

  private static Path keys() {
    try {
      Path folder = TestDataFolders.make("archive-keys");
      Files.writeString(folder.resolve("content.key"), "0123456789abcdef".repeat(4) + "\n");
      return folder;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterAll
  static void close() throws Exception {
    TestDataFolders.delete(KEYS);
  }

  @BeforeEach
  void deploy() throws Exception {
    client.deploy(
        "slow",
        """
        do:
          - one: {wait: {milliseconds: 1}}
          - two: {wait: {milliseconds: 1}}
          - sign: {call: approval, with: {title: Go on, approvers: ['user:admin']}}
          - tell: {set: {name: '${ $workflow.input.name }'}}
        """);
  }

  private static void change(String sql) throws SQLException {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** How many rows of the run lie in which partition. */
  private static Map<String, Long> places(String run) throws SQLException {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select cast(tableoid as regclass), count(*) from event_journal"
                    + " where persistence_id = 'run|default|%s' group by 1".formatted(run))) {
      Map<String, Long> found = new TreeMap<>();
      while (row.next()) {
        found.put(row.getString(1), row.getLong(2));
      }
      return found;
    }
  }

  private void finish(String run) throws Exception {
    String approval = client.waiting(run, "approval").at("/waitingFor/0/id").asText();
    client.post("/v1/approvals/" + approval + "/decisions", "{decision: approve}").expect(200);
    client.completed(run);
  }

  /** Ended in that quarter, as far as the lists know, and archived by now. */
  private void archived(String run, String day, String archive) throws Exception {
    client.start("slow", "id: %s\ninput: {name: %s}".formatted(run, run));
    finish(run);
    long rows = places(run).getOrDefault("event_journal_live", 0L);
    Eventually.get(
        "the list knows that it ended",
        () -> client.get("/v1/runs?status=completed").json().findValuesAsText("id"),
        ids -> ids.contains(run));
    // what ends is younger than all that is archived; here the past is made up
    change(
        "update run_view set ended_at = '%s' where id = '%s'; update archive_progress set ended_at = '-infinity'"
            .formatted(day, run));
    Eventually.get(
        "all rows but the last are archived",
        () -> places(run),
        Map.of("event_journal_live", 1L, archive, rows - 1)::equals);
  }

  private JsonNode verdict() throws Exception {
    return client.get("/v1/audit/verify").expect(200).json();
  }

  @Test
  void anArchivedRunIsReadForkedHeldErasedAndDeletedLikeAnyOther() throws Exception {
    client.start("slow", "id: waits\ninput: {name: waits}");
    client.waiting("waits", "approval");
    archived("old", "2024-05-31 12:00Z", "event_archive_2024_q2");
    archived("older", "2024-06-30 23:30Z", "event_archive_2024_q2");

    assertThat(client.run("old").at("/output/name").asText()).isEqualTo("old");
    List<String> types = client.types("old");
    assertThat(types).startsWith("workflow.started").endsWith("workflow.completed");
    JournalChainReader.isWhole(GATEWAY.database(), "old");
    client.get("/v1/runs/old/trace").expect(200);
    client.post("/v1/runs", "{workflow: {namespace: journey, name: slow}, id: old}").problem(409);
    assertThat(client.get("/v1/audit/export").expect(200).response().body())
        .contains("run|default|old");
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
    String fork =
        client
            .post("/v1/runs/old/fork", "{atSeq: 1, input: {name: fork}}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    finish(fork);

    client.put("/v1/audit/holds/lawsuit", "{run: old, reason: case 12}").expect(200);
    client.send("DELETE", "/v1/runs/old", "").problem(409);
    client.send("DELETE", "/v1/audit/holds/lawsuit", "").expect(204);
    client.post("/v1/audit/erasures", "{runs: [older], reason: letter 12}").expect(200);
    Eventually.get(
        "its input is erased",
        () -> client.run("older").path("input").asText(),
        "[erased]"::equals);
    client.send("DELETE", "/v1/runs/old", "").expect(204);
    Eventually.get("its rows go", () -> places("old"), Map.of("event_journal_live", 1L)::equals);
    client.get("/v1/runs/old").problem(404);

    finish("waits");
    assertThat(places("waits")).containsOnlyKeys("event_journal_live");
    assertThat(verdict().path("valid").asBoolean()).as(verdict().toString()).isTrue();
  }

  /** The runs of this gateway are passivated much sooner than a slow journal answers. */
  @Test
  void aRunIsNotPassivatedWhileItReadsAJournalForAForkOrAMigration() throws Exception {
    client.start("slow", "id: source\ninput: {name: source}");
    client.waiting("source", "approval");
    AtomicBoolean slow = new AtomicBoolean(true);
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> locking = executor.submit(() -> delayJournalQueries(slow));
      try {
        client.post("/v1/runs/source/fork", "{atSeq: 1}").expect(201);
        client.post("/v1/runs/source/migrate", "{workflowVersion: '1.0.0'}").expect(200);
      } finally {
        slow.set(false);
      }
      locking.get();
    }
  }

  /** Locks the journal again and again, so that each query waits for up to 200 ms. */
  private static boolean delayJournalQueries(AtomicBoolean enabled) throws SQLException {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      while (enabled.get()) {
        statement.execute("begin; lock table only event_journal; select pg_sleep(0.2); commit");
      }
    }
    return true;
  }

  @Test
  void aRemovedArchiveIsReportedAndCanBeRestored() throws Exception {
    archived("away", "2023-01-01 00:00Z", "event_archive_2023_q1");
    Path checkpoint = KEYS.resolve("checkpoint.jsonl");
    Files.writeString(
        checkpoint, client.get("/v1/audit/checkpoint?with=heads").expect(200).response().body());
    change("alter table event_archive detach partition event_archive_2023_q1 concurrently");

    Eventually.get(
        "whoever had it in memory has forgotten it",
        () -> client.get("/v1/runs/away").status(),
        status -> status == 404);
    client.get("/v1/runs/away/history").problem(404);
    client.post("/v1/runs", "{workflow: {namespace: journey, name: slow}, id: away}").problem(409);
    client.send("DELETE", "/v1/runs/away", "").problem(404);
    assertThat(client.get("/v1/runs?status=completed").json().findValuesAsText("id"))
        .contains("away");
    assertThat(verdict().path("broken").findValuesAsText("id")).containsOnly("run|default|away");

    change(
        "alter table event_archive attach partition event_archive_2023_q1"
            + " for values from ('2023-01-01') to ('2023-04-01')");
    Eventually.get(
        "whoever missed it has forgotten that",
        () -> client.get("/v1/runs/away").status(),
        status -> status == 200);
    assertThat(client.run("away").at("/output/name").asText()).isEqualTo("away");
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      JsonNode offline =
          OfflineAuditVerifier.verifyDatabase(checkpoint, Optional.empty(), connection);
      assertThat(offline.path("valid").asBoolean()).as(offline.toString()).isTrue();
    }
  }
}
