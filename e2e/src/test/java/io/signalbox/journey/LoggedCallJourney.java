package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a model call without a run answers like the run that an idempotency key forces. */
class LoggedCallJourney implements AuditFeedScenarios {

  private static final String CHAT = "/v1/chat/completions";
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
              LiveGateway.masterKey()
                  + MODEL.settings()
                  + "\nsignalbox.runtime.lifecycle-events.sinks = [{name = all, endpoint = \"%s/sink\", types = [workflow.completed]}]"
                      .formatted(MODEL.outside().url()))
          .withLoggedCalls();

  private final Client client = GATEWAY.client();

  @BeforeAll
  static void prepare() throws Exception {
    MODEL.outside().on("/sink", _ -> RecordingService.Said.json(200, "{}"));
    GATEWAY
        .client()
        .put("/v1/policies/local", "rules: [{effect: deny, localTools: [wipe]}]")
        .expect(201);
    Eventually.get("the sink has begun", () -> exists("select from lifecycle_sink"), it -> it);
  }

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @BeforeEach
  void answer() {
    MODEL.answers(
        it -> {
          String prompt = Json.MAPPER.readTree(it.body()).at("/messages/0/content").asText();
          return switch (prompt) {
            case "look", "wipe" -> StubOpenAiModel.calls(prompt, "{at: ledger}");
            case "fail" -> RecordingService.Said.json(400, "{\"error\":{\"message\":\"No.\"}}");
            default -> StubOpenAiModel.says("hello");
          };
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"greet", "look", "wipe", "fail"})
  void anEndedCallReadsLikeItsRun(String prompt) throws Exception {
    String run = ask(client, prompt, "Idempotency-Key", prompt);
    String call = ask(client, prompt);

    assertAlike(call, run);
    assertThat(read("/v1/runs/%s/recording", call)).isEqualTo(read("/v1/runs/%s/recording", run));
    assertThat(hasJournal(run)).isTrue();
    assertThat(hasJournal(call)).isFalse();
  }

  @Test
  void aCallInFlightIsListedAndCancelledLikeItsRun() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    CountDownLatch sent = new CountDownLatch(2);
    MODEL.answers(
        _ -> {
          sent.countDown();
          release.await();
          return StubOpenAiModel.says("late");
        });
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var asRun =
          threads.submit(() -> client.post(CHAT, request("wait"), "Idempotency-Key", "wait"));
      var asCall = threads.submit(() -> client.post(CHAT, request("wait")));
      try {
        sent.await();
        List<String> ids = Eventually.get("both are listed", this::running, it -> it.size() == 2);
        assertAlike(ids.getFirst(), ids.getLast());
        assertThat(isVerified()).isTrue();
        for (String id : ids) {
          client.send("DELETE", "/v1/runs/" + id, "").problem(409);
          assertThat(erase(id).path("refused").toString()).contains("Cancel run");
          client.post("/v1/runs/" + id + "/cancel", "{reason: Enough.}").expect(202);
        }
        // The executor records the cost once the cancellation has reached it.
        for (String id : ids) {
          Eventually.get(
              "its cost is listed",
              () -> client.get("/v1/runs?q=" + id).json().at("/items/0"),
              it -> it.has("costMicros"));
        }
        assertAlike(ids.getFirst(), ids.getLast());
        asCall.get().expect(asRun.get().response().statusCode());
      } finally {
        release.countDown();
      }
    }
  }

  @Test
  void aFreezeStopsACallInFlightAndOneWhoseNodeHasNotLoadedIt() throws Exception {
    List<String> freezes = new CopyOnWriteArrayList<>();
    MODEL.answers(
        _ -> {
          String freeze = "{scope: 'namespace:signalbox', reason: drill}";
          freezes.add(client.post("/v1/freezes", freeze).json().path("id").asText());
          return StubOpenAiModel.says("late");
        });
    String held = client.post(CHAT, request("greet")).expect(503).header("Signalbox-Run");
    client.send("DELETE", "/v1/freezes/" + freezes.getFirst(), "").expect(204);
    assertThat(hasJournal(held)).isTrue();
    assertThat(client.run(held).at("/usage/costMicros").asLong()).isPositive();

    // This is how a freeze that another node has stored looks here.
    exists("update resource set deleted_at = null where kind = 'freeze' returning 1");
    exists("update catalog_version set version = version + 1 returning 1");
    String unsent = client.post(CHAT, request("greet")).expect(503).header("Signalbox-Run");
    client.send("DELETE", "/v1/freezes/" + freezes.getFirst(), "").expect(204);

    assertThat(client.run(unsent).path("status").asText()).isEqualTo("cancelled");
    assertThat(freezes).as("the model was called once").hasSize(1);
    assertThat(isVerified()).isTrue();
  }

  @Test
  void aFailedCallCanBeForkedAndRetried() throws Exception {
    String call = ask(client, "fail");

    String fork =
        client
            .post("/v1/runs/" + call + "/fork", "{atSeq: 5}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    client.ended(fork);
    client.post("/v1/runs/" + call + "/retry", "{}").expect(202);

    // No client waits for the second attempt.
    assertThat(client.ended(call).at("/error/status").asInt()).isEqualTo(499);
    assertThat(
            Eventually.get(
                "the retry is audited", () -> actions(call), it -> it.contains("run.retried")))
        .containsOnlyOnce("run.start");
    assertThat(client.get("/v1/runs?q=" + call).json().path("items")).hasSize(1);
    assertThat(isVerified()).isTrue();
  }

  @Test
  void aCallIsErasedAndDeletedUnlessAHoldKeepsIt() throws Exception {
    client.put("/v1/audit/holds/order", "{namespace: signalbox, reason: Ordered.}");
    String call = ask(client, "wipe");
    client.send("DELETE", "/v1/runs/" + call, "").problem(409);
    assertThat(erase(call).path("refused").toString()).contains("legal hold order");
    client.send("DELETE", "/v1/audit/holds/order", "").expect(204);
    assertThat(client.history(call).toString()).contains("ledger");

    assertThat(erase(call).at("/erased/0/run").asText()).isEqualTo(call);
    Eventually.get(
        "the log has lost its key",
        () -> exists("select from model_call where run = ? and log_secret is null", call),
        it -> it);
    assertThat(client.history(call).toString()).contains("tool.refused").doesNotContain("ledger");

    client.send("DELETE", "/v1/runs/" + call, "").expect(204);
    client.get("/v1/runs/" + call).problem(404);
    Eventually.get(
        "only the deletion is audited",
        () -> actions(call),
        it -> it.contains("run.deleted") && !it.contains("run.start"));
    assertThat(isVerified()).isTrue();
  }

  @Test
  void anotherTeamCanNeitherReachACallNorTakeItsId() throws Exception {
    client.put("/v1/roles/caller", "permissions: ['model:*', 'run:*']");
    client.put("/v1/access-settings", "{separation: teams}").expect(200);
    client.put("/v1/teams/red", "{}").expect(201);
    client.put("/v1/teams/blue", "{}").expect(201);
    Client red = client.keyFor("service:red/app", "caller");
    Client blue = client.keyFor("service:blue/app", "caller");
    String call = ask(red, "greet");

    red.completed(call);
    assertThat(red.get("/v1/runs?hidden=true").json().findValuesAsText("id")).containsExactly(call);
    assertThat(blue.get("/v1/runs?hidden=true").expect(200).json().path("items")).isEmpty();
    blue.get("/v1/runs/" + call + "/trace").problem(404);
    blue.post("/v1/runs/" + call + "/cancel", "{}").problem(404);
    String start =
        "{id: %s, workflow: {namespace: signalbox, name: ask-model}, input: {model: openai/m, request: {messages: []}}}"
            .formatted(call);
    blue.post("/v1/runs", start).problem(409);
    assertThat(hasJournal(call)).isFalse();
  }

  @Test
  void aCallThatBecomesARunIsNotSentToSinksAgain() throws Exception {
    String call = ask(client, "greet");
    client.post("/v1/audit/erasures", "{reason: asked, runs: ['" + call + "']}").expect(200);
    String run = ask(client, "greet", "Idempotency-Key", "after-the-erasure");

    RecordingService sink = MODEL.outside();
    Eventually.get("the run", () -> sink.received("/sink").toString(), it -> it.contains(run));
    assertThat(sink.received("/sink")).filteredOn(it -> it.body().contains(call)).hasSize(1);
  }

  @Test
  void reportsAndSinksHaveTheCall() throws Exception {
    String call = ask(client.keyFor("user:reported", "admin"), "greet");

    RecordingService sink = MODEL.outside();
    Eventually.get("the event", () -> sink.received("/sink").toString(), it -> it.contains(call));
    // The login reaches the audit log separately, and must not arrive between the two counts.
    String login = "/v1/audit?action=login&actor=user:reported";
    Eventually.get("the login", () -> client.get(login).json().path("items"), it -> !it.isEmpty());
    assertThat(client.get("/v1/audit/report").expect(200).json().path("actors"))
        .filteredOn(it -> it.path("actor").asText().equals("user:reported"))
        .map(it -> it.path("count").asInt())
        .containsExactly(client.get("/v1/audit?actor=user:reported").json().path("items").size());
    String export = "/v1/audit/export?actor=user:reported&target=openai/m";
    assertThat(client.get(export).expect(200).response().body()).contains(call).hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"caller", "requested_model", "tenant"})
  void verificationFindsACallThatTheSearchHidesOrMisreports(String column) throws Exception {
    String call = ask(client, "greet");
    client.completed(call);
    String toggle =
        "update model_call set %1$s = reverse(%1$s) where run = ? returning 1".formatted(column);

    assertThat(exists(toggle, call)).isTrue();
    JsonNode broken = client.get("/v1/audit/verify").json();
    assertThat(exists(toggle, call)).isTrue();

    assertThat(broken.at("/firstBroken/id").asText()).endsWith(call);
    assertThat(isVerified()).isTrue();
  }

  private void assertAlike(String first, String second) throws Exception {
    for (String id : List.of(first, second)) {
      String status = client.run(id).path("status").asText();
      Eventually.get(
          "it is listed",
          () -> client.get("/v1/runs?q=" + id).json().at("/items/0/status").asText(),
          status::equals);
    }
    for (String path :
        List.of(
            "/v1/runs/%s",
            "/v1/runs/%s/history",
            "/v1/runs/%s/trace",
            "/v1/runs/%s/diagnosis",
            "/v1/runs?q=%s",
            "/v1/audit?run=%s")) {
      assertThat(read(path, first)).as(path).isEqualTo(read(path, second));
    }
  }

  /** Reads an answer without its ids and times, and without its comparison with other runs. */
  private String read(String path, String id) throws Exception {
    ObjectNode answer = (ObjectNode) client.get(path.formatted(id)).expect(200).json();
    return answer
        .remove(List.of("alike", "problems", "differs"))
        .toString()
        .replace("IDEMPOTENT", "ONCE")
        .replaceAll("#\\d{10}#\\d{4}", "#ROW") // A slow decision is split over several rows.
        .replaceAll("\\b(?:[0-9a-f-]{36}|[0-9a-f]{32}|[0-9a-f]{16})\\b", "ID")
        .replaceAll("[0-9-]{10}T[0-9:.]+Z|PT[0-9.]+S|(?<=Ms\":|created\":)[0-9.]+", "TIME");
  }

  private static String request(String prompt) {
    return "{model: openai/m, messages: [{role: user, content: %s}]}".formatted(prompt);
  }

  private static String ask(Client caller, String prompt, String... headers) throws Exception {
    String id = caller.post(CHAT, request(prompt), headers).header("Signalbox-Run");
    assertThat(id).as("the ID of the call").isNotEmpty();
    return id;
  }

  private JsonNode erase(String id) throws Exception {
    return client.post("/v1/audit/erasures", "{runs: [%s], reason: Asked.}".formatted(id)).json();
  }

  /** Returns nothing while the list still shows an earlier test's ended run as running. */
  private List<String> running() throws Exception {
    var ids = client.get("/v1/runs?hidden=true&status=running").json().findValuesAsText("id");
    for (String id : ids) {
      if (!client.get("/v1/runs/" + id).json().path("status").asText().equals("running")) {
        return List.of();
      }
    }
    return ids;
  }

  private List<String> actions(String id) throws Exception {
    return client.get("/v1/audit?run=" + id).json().findValuesAsText("action");
  }

  private boolean isVerified() throws Exception {
    return client.get("/v1/audit/verify").expect(200).json().path("valid").asBoolean();
  }

  private static boolean hasJournal(String id) throws SQLException {
    return exists("select from event_journal where persistence_id = ?", "run|default|" + id);
  }

  private static boolean exists(String sql, Object... parameters) throws SQLException {
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      return Sql.exists(connection, sql, parameters);
    }
  }
}
