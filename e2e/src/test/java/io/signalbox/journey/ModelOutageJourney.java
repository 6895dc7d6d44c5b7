package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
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
        GatewayNode gateway = LiveGateway.start(data, url, settings(model));
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      gateway.ready().toCompletableFuture().get(120, TimeUnit.SECONDS);
      Client admin = new Client(gateway.address(), LiveGateway.key(data));
      admin
          .put("/v1/model-routes/steady", "{models: [{model: openai/gpt-4o}], onOutage: continue}")
          .expect(201);
      Client member = admin.keyFor("service:member", "member");
      Client scraper = admin.keyFor("service:prometheus", "gateway-operator");
      JsonNode key =
          admin.post("/v1/keys", "{principal: 'service:gone', roles: [member]}").expect(201).json();
      Client revoked = admin.as(key.path("secret").asText());
      revoked.post(CHAT, ask("steady")).expect(200);
      admin.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
      member.post(CHAT, ask("steady")).expect(200);
      scraper.get("/metrics").expect(200);

      database.close();
      Eventually.get(
          "the outage is reported",
          () -> scraper.get("/metrics").response().body(),
          it -> it.contains("signalbox_ready{check=\"database\"} 0"));
      admin.get("/health/ready").expect(200);
      var waiting = callers.submit(() -> member.post(CHAT, ask("openai/gpt-4o")));
      var keyed = callers.submit(() -> member.post(CHAT, ask("steady"), "Idempotency-Key", "once"));
      var refused = callers.submit(() -> revoked.post(CHAT, ask("steady")));
      member.post(CHAT, ask("steady")).expect(200);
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
    } finally {
      database.close();
      TestDataFolders.delete(data);
    }
  }

  private static String settings(StandInModelServer model) throws Exception {
    return BudgetedModelAccess.configuration(model.address())
        + "signalbox.http.open-metrics = false\n"
        + LiveGateway.masterKey();
  }

  private static String ask(String model) {
    return "{model: '%s', messages: [{role: user, content: '%s'}]}"
        .formatted(model, UUID.randomUUID());
  }
}
