package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what happens to a model call that waits for the node's only permit. */
class QueuedModelCallJourney {

  private static final String CHAT = "/v1/chat/completions";
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(MODEL.settings() + "\nsignalbox.agents.models.max-in-flight = 1")
          .withLoggedCalls();

  private final Client client = GATEWAY.client();

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @ParameterizedTest
  @CsvSource({"namespace:signalbox, 503, first", "namespace:other, 200, first second"})
  void itIsSentUnlessAFreezeHasCoveredItMeanwhile(String scope, int status, String sent)
      throws Exception {
    List<String> prompts = new CopyOnWriteArrayList<>();
    CountDownLatch release = new CountDownLatch(1);
    MODEL.answers(
        it -> {
          prompts.add(Json.MAPPER.readTree(it.body()).at("/messages/0/content").asText());
          release.await();
          return StubOpenAiModel.says("hello");
        });
    awaitRunning(0);
    String freeze;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        var first = threads.submit(() -> client.post(CHAT, request("first")));
        Eventually.get("the first call is sent", prompts::size, it -> it == 1);
        var second = threads.submit(() -> client.post(CHAT, request("second")));
        awaitRunning(2);
        String body = "{scope: '%s', reason: drill}".formatted(scope);
        freeze = client.post("/v1/freezes", body).expect(201).json().path("id").asText();
        release.countDown();

        first.get().expect(status);
        second.get().expect(status);
      } finally {
        release.countDown();
      }
    }
    client.send("DELETE", "/v1/freezes/" + freeze, "").expect(204);
    awaitRunning(0);
    assertThat(String.join(" ", prompts)).isEqualTo(sent);
  }

  @Test
  void itIsNotSentIfItsKeyWasRevokedMeanwhile() throws Exception {
    List<String> prompts = new CopyOnWriteArrayList<>();
    CountDownLatch release = new CountDownLatch(1);
    MODEL.answers(
        it -> {
          prompts.add(Json.MAPPER.readTree(it.body()).at("/messages/0/content").asText());
          release.await();
          return StubOpenAiModel.says("hello");
        });
    var key = client.post("/v1/keys", "{principal: 'service:gone', roles: [admin]}").json();
    Client revoked = client.as(key.path("secret").asText());
    awaitRunning(0);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        var first = threads.submit(() -> client.post(CHAT, request("first")));
        Eventually.get("the first call is sent", prompts::size, it -> it == 1);
        var second = threads.submit(() -> revoked.post(CHAT, request("second")));
        awaitRunning(2);
        client.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
        release.countDown();
        first.get().expect(200);
        assertThat(second.get().response().statusCode()).isIn(401, 403);
      } finally {
        release.countDown();
      }
    }
    awaitRunning(0);
    assertThat(prompts).containsExactly("first");
  }

  private void awaitRunning(int count) throws Exception {
    Eventually.get(
        count + " calls are running",
        () -> client.get("/v1/runs?hidden=true&status=running").json().path("items").size(),
        it -> it == count);
  }

  private static String request(String prompt) {
    return "{model: openai/m, messages: [{role: user, content: %s}]}".formatted(prompt);
  }
}
