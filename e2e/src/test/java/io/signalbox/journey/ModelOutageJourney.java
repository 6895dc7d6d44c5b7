package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks who is served, and who waits, while the database server is stopped. */
@Tag("long")
class ModelOutageJourney {
  private static final String CHAT = "/v1/chat/completions";

  @Test
  void onlyValidKeysOnAContinuingRouteAreServedAndTheOthersWait() throws Exception {
    Path data = TestDataFolders.make("outage");
    RunningPostgres database = EmbeddedPostgres.start(data);
    String url = database.url() + "?user=" + database.user() + "&password=" + database.password();
    try (StandInModelServer model = StandInModelServer.start();
        RecordingService judge =
            RecordingService.open()
                .on("/judge", _ -> RecordingService.Said.json(200, "{\"score\":0}"));
        GatewayNode gateway = LiveGateway.start(data, url, settings(model));
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
      Client admin = new Client(gateway.address(), LiveGateway.key(data));
      admin
          .put("/v1/model-routes/steady", "{models: [{model: openai/gpt-4o}], onOutage: continue}")
          .expect(201);
      admin
          .put(
              "/v1/guardrails/careful",
              """
    checks:
      - {detector: email, 'on': [input], action: redact}
      - {detector: judge, url: '%s/judge', 'on': [output], action: block}
    """
                  .formatted(judge.url()))
          .expect(201);
      admin
          .put("/v1/budgets/judges", "{scope: 'key:system:guardrail', limits: {calls: 1000}}")
          .expect(201);
      admin
          .put("/v1/budgets/idle", "{scope: 'key:service:idle', limits: {money: 100}}")
          .expect(201);
      Client idle = admin.keyFor("service:idle", "member");
      Client member = admin.keyFor("service:member", "member");
      Client scraper = admin.keyFor("service:prometheus", "gateway-operator");
      JsonNode key =
          admin.post("/v1/keys", "{principal: 'service:gone', roles: [member]}").expect(201).json();
      Client revoked = admin.as(key.path("secret").asText());
      revoked.post(CHAT, ask("steady")).expect(200);
      admin.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
      member.post(CHAT, ask("steady")).expect(200);
      scraper.get("/metrics").expect(200);
      idle.get("/v1/models").expect(200);
      Eventually.get(
          "the node has a share of the unused budget",
          () -> admin.get("/v1/budgets/idle").json().path("usage"),
          it -> !it.isEmpty());

      database.close();
      Eventually.get(
          "the outage is reported",
          () -> scraper.get("/metrics").response().body(),
          it -> it.contains("signalbox_ready{check=\"database\"} 0"));
      admin.get("/health/ready").expect(200);
      var waiting = callers.submit(() -> member.post(CHAT, ask("openai/gpt-4o")));
      var keyed = callers.submit(() -> member.post(CHAT, ask("steady"), "Idempotency-Key", "once"));
      var refused = callers.submit(() -> revoked.post(CHAT, ask("steady")));
      int judged = judge.received("/judge").size();
      idle.post(CHAT, ask("steady")).expect(200);
      assertThat(judge.received("/judge")).hasSizeGreaterThan(judged);
      member.get("/v1/runs").expect(503);
      assertThat(model.calls()).isEqualTo(3);

      database = EmbeddedPostgres.start(data);
      waiting.get().expect(200);
      keyed.get().expect(200);
      refused.get().expect(401);
      Eventually.get(
          "each call is counted once",
          () -> admin.get("/v1/usage?by=model").json().at("/items/0/calls").asInt(),
          it -> it == 5);
      assertThat(admin.get("/v1/budgets/judges").json().at("/usage/0/used/calls").asInt())
          .isEqualTo(judge.received("/judge").size());
    } finally {
      database.close();
      TestDataFolders.delete(data);
    }
  }

  private static String settings(StandInModelServer model) throws Exception {
    return BudgetedModelAccess.configuration(model.address())
        + "signalbox.http.open-metrics = false\n"
        + "signalbox.agents.tools.egress.loopback = allowed\n"
        + LiveGateway.masterKey();
  }

  private static String ask(String model) {
    return "{model: '%s', messages: [{role: user, content: 'Mail %s to ada@example.com'}]}"
        .formatted(model, UUID.randomUUID());
  }
}
