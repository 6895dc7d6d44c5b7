package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that schedules start only the newest workflow version, including after downtime. */
class SchedulesJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private final Client client = GATEWAY.client();

  private static List<JsonNode> runs(Client client, String workflow) throws Exception {
    List<JsonNode> found = new ArrayList<>();
    client.get("/v1/runs?workflow=" + workflow).json().path("items").forEach(found::add);
    return found;
  }

  private static JsonNode schedule(Client client, String workflow) throws Exception {
    for (JsonNode it : client.get("/v1/schedules?limit=500").expect(200).json().path("items")) {
      if (it.at("/workflow/name").asText().equals(workflow)) {
        return it;
      }
    }
    return Json.object();
  }

  private static void deploy(Client client, String name, String version, String more)
      throws Exception {
    client
        .send(
            "POST",
            "/v1/workflows",
            "document: {dsl: '1.0.3', namespace: journey, name: %s, version: %s}\n%s"
                .formatted(name, version, more),
            "Content-Type",
            "application/yaml")
        .expect(201);
  }

  private static void due(TestDatabase database, String workflow, String before)
      throws SQLException {
    try (var connection = database.database().pool().getConnection();
        Statement statement = connection.createStatement()) {
      assertThat(
              statement.executeUpdate(
                  "update schedule set next_at = now() - interval '%s' where name = '%s'"
                      .formatted(before, workflow)))
          .isEqualTo(1);
    }
  }

  @Test
  void anIntervalScheduleStartsRunsThatKnowTheirTrigger() throws Exception {
    deploy(client, "often", "1.0.0", "schedule: {every: PT1S}\ndo: [{a: {set: {b: 1}}}]");
    List<JsonNode> found =
        Eventually.get("three runs", () -> runs(client, "often"), it -> it.size() >= 3);
    JsonNode run = client.completed(found.getFirst().path("id").asText());
    assertThat(run.at("/labels/schedule").asText()).isEqualTo("every");
    assertThat(found.stream().map(it -> it.at("/labels/due").asText()).distinct())
        .hasSameSizeAs(found);
    JsonNode told = schedule(client, "often");
    assertThat(told.path("kind").asText()).isEqualTo("every");
    assertThat(told.path("expression").asText()).isEqualTo("PT1S");
    assertThat(told.path("lastRun").asText()).startsWith("at-");
    // a version without a schedule ends it, and taking that version back brings it back
    deploy(client, "often", "2.0.0", "do: [{a: {set: {b: 1}}}]");
    assertThat(schedule(client, "often").isEmpty()).isTrue();
    client.send("DELETE", "/v1/workflows/journey/often/2.0.0", "").expect(204);
    assertThat(schedule(client, "often").at("/workflow/version").asText()).isEqualTo("1.0.0");
    deploy(client, "often", "3.0.0", "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: 1}}}]");
    assertThat(schedule(client, "often").path("nextAt").asText()).endsWith("-01-01T00:00:00Z");
  }

  @Test
  void missedOccurrencesFireOnce() throws Exception {
    deploy(client, "yearly", "1.0.0", "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: 1}}}]");
    due(GATEWAY.database(), "yearly", "3 years");
    JsonNode told =
        Eventually.get("it is fired", () -> schedule(client, "yearly"), it -> it.has("lastRun"));
    client.completed(told.path("lastRun").asText());
    assertThat(Instant.parse(told.path("nextAt").asText())).isAfter(Instant.now());
    Eventually.get("it is listed", () -> runs(client, "yearly"), it -> it.size() == 1);
  }

  @Test
  void aPauseOutlastsADeployAndItsMissedTimesAreSkipped() throws Exception {
    String yearly = "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: 1}}}]";
    String path = "/v1/schedules/journey/resting/";
    deploy(client, "resting", "1.0.0", yearly);
    JsonNode pause = client.post(path + "pause", "{}").expect(200).json().path("pause");
    assertThat(client.post(path + "pause", "{}").expect(200).json().path("pause")).isEqualTo(pause);
    deploy(client, "resting", "2.0.0", yearly);
    // An adoption ends only the pause of an offboarding.
    client.post(path + "adopt", "{}").expect(200);
    assertThat(schedule(client, "resting").path("pause")).isEqualTo(pause);
    assertThat(schedule(client, "resting").has("nextAt")).isFalse();

    due(GATEWAY.database(), "resting", "3 years");
    awaitScheduler("first-witness");
    JsonNode resumed = client.post(path + "resume", "{}").expect(200).json();
    assertThat(Instant.parse(resumed.path("skippedSince").asText())).isBefore(Instant.now());
    awaitScheduler("second-witness");
    assertThat(schedule(client, "resting").has("lastRun")).isFalse();
    assertThat(Instant.parse(schedule(client, "resting").path("nextAt").asText()))
        .isAfter(Instant.now());
    assertThat(client.post(path + "resume", "{}").expect(200).json().has("skippedSince")).isFalse();

    due(GATEWAY.database(), "resting", "1 hour");
    Eventually.get("it fires again", () -> runs(client, "resting"), it -> it.size() == 1);
    Eventually.get(
        "both changes are audited",
        () -> client.get("/v1/audit?limit=500").expect(200).response().body(),
        it -> it.contains("resting/pause") && it.contains("resting/resume"));
    client.post("/v1/schedules/journey/missing/pause", "{}").problem(404);
    client.post("/v1/schedules/journey/missing/resume", "{}").problem(404);
  }

  @Test
  void aResumedChainWaitsItsWholeInterval() throws Exception {
    deploy(client, "slow-chain", "1.0.0", "schedule: {after: PT1H}\ndo: [{a: {set: {b: 1}}}]");
    Eventually.get(
        "its first run ends",
        () -> schedule(client, "slow-chain"),
        it -> it.has("lastRun") && it.has("nextAt"));
    client.post("/v1/schedules/journey/slow-chain/pause", "{}").expect(200);
    due(GATEWAY.database(), "slow-chain", "1 day");
    client.post("/v1/schedules/journey/slow-chain/resume", "{}").expect(200);
    assertThat(Instant.parse(schedule(client, "slow-chain").path("nextAt").asText()))
        .isAfter(Instant.now().plusSeconds(3_000));
  }

  /** Returns when the scheduler has fired a schedule that became due just now. */
  private void awaitScheduler(String name) throws Exception {
    deploy(client, name, "1.0.0", "schedule: {after: PT1H}\ndo: [{a: {set: {b: 1}}}]");
    Eventually.get("it is fired", () -> schedule(client, name), it -> it.has("lastRun"));
  }

  @Test
  void theNextRunWaitsForTheEndOfTheOneBefore() throws Exception {
    deploy(
        client,
        "chained",
        "1.0.0",
        "schedule: {after: {milliseconds: 300}}\ndo: [{a: {wait: {milliseconds: 700}}}]");
    List<JsonNode> found =
        Eventually.get("three runs", () -> runs(client, "chained"), it -> it.size() >= 3);
    for (int newer = 0; newer < 2; newer++) {
      Instant ended =
          Instant.parse(
              client.completed(found.get(newer + 1).path("id").asText()).path("endedAt").asText());
      assertThat(Instant.parse(found.get(newer).path("startedAt").asText()))
          .isAfterOrEqualTo(ended.plusMillis(300));
    }
    client.send("DELETE", "/v1/workflows/journey/chained/1.0.0", "");
  }

  @Test
  @Tag("long")
  void aScheduleOutlivesTheServer() throws Exception {
    Path data = TestDataFolders.make("schedules");
    ServerProcess first = ServerProcess.startAlone(data, DATABASE);
    try {
      Client before = first.ready();
      deploy(
          before, "outlives", "1.0.0", "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: 1}}}]");
    } finally {
      first.kill();
    }
    due(DATABASE, "outlives", "1 hour");
    try (ServerProcess second = ServerProcess.startAlone(data, DATABASE)) {
      Client after = second.ready();
      JsonNode told =
          Eventually.get("it is fired", () -> schedule(after, "outlives"), it -> it.has("lastRun"));
      after.completed(told.path("lastRun").asText());
      Eventually.get("it is listed", () -> runs(after, "outlives"), it -> it.size() == 1);
    }
    TestDataFolders.delete(data);
  }
}
