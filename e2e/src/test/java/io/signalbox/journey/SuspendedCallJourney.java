package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.RecordingService.Said;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Suspends a run while a slow call is in flight. */
class SuspendedCallJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY = new LiveGateway("signalbox.runtime.runs.idle-timeout = 10 ms");

  private final Client client = GATEWAY.client();

  @Test
  void theAnswerIsKnownHoweverLongTheRunWasIdle() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      CountDownLatch gate = new CountDownLatch(1);
      outside.on(
          "/pay",
          _ -> {
            gate.await();
            return Said.json(200, "{\"paid\":5}");
          });
      client
          .put(
              "/v1/tools/pay",
              "{kind: http, description: Pays, risk: write, config: {method: post, url: '%s/pay'}}"
                  .formatted(outside.url()))
          .expect(201);
      client.deploy("paying", "do: [{pay: {call: tool, with: {tool: pay, arguments: {sum: 5}}}}]");
      client.deploy("fifty-times-as-long", "do: [{rest: {wait: {milliseconds: 500}}}]");
      String run = client.start("paying", "");
      Eventually.get("the call", () -> outside.received("/pay"), calls -> calls.size() == 1);
      client.post("/v1/runs/" + run + "/suspend", "{reason: lunch}").expect(202);
      client.completed(client.start("fifty-times-as-long", ""));
      gate.countDown();
      Eventually.get(
          "the answer", () -> client.types(run), types -> types.contains("tool.returned"));
      client.post("/v1/runs/" + run + "/resume", "{}").expect(202);
      assertThat(client.completed(run).at("/output/paid").asInt()).isEqualTo(5);
      assertThat(client.types(run)).doesNotContain("tool.unknown");
      assertThat(outside.received("/pay")).hasSize(1);
    }
  }
}
