package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.RecordingService.Said;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a retried run keeps its completed work and can wait indefinitely. */
class RetriedRunsJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client client = GATEWAY.client();

  @Test
  void retryingAParentDoesNotRepeatItsChildsWork() throws Exception {
    AtomicInteger sent = new AtomicInteger();
    try (RecordingService outside =
        RecordingService.open()
            .on("/book", _ -> Said.json(200, "{}"))
            .on("/send", _ -> Said.json(sent.getAndIncrement() == 0 ? 422 : 200, "{\"sent\":1}"))) {
      client.deploy(
          "booking",
          """
          do:
            - book: {call: http, with: {method: post, endpoint: '%1$s/book'}}
            - send: {call: http, with: {method: post, endpoint: '%1$s/send'}}
          """
              .formatted(outside.url()));
      client.deploy(
          "journeys",
          "do: [{one: {run: {workflow: {namespace: journey, name: booking, version: latest}}}}]");
      String run = client.start("journeys", "");
      assertThat(client.ended(run).at("/error/status").asInt()).isEqualTo(422);
      client.post("/v1/runs/" + run + "/retry", "{}").expect(202);
      assertThat(client.completed(run).at("/output/sent").asInt()).isEqualTo(1);
      assertThat(outside.received("/book")).hasSize(1);
      assertThat(outside.received("/send")).hasSize(2);
    }
  }

  @Test
  void aRunThatWaitsForYearsIsPassivatedAndStillResponds() throws Exception {
    client.deploy("patience", "do: [{rest: {wait: P3650D}}]");
    String run = client.start("patience", "");
    client.waiting(run, "timer");
    client.post("/v1/runs/" + run + "/suspend", "{}").expect(202);
    client.post("/v1/runs/" + run + "/resume", "{}").expect(202);
    client.waiting(run, "timer");
    client.post("/v1/runs/" + run + "/cancel", "{}").expect(202);
    assertThat(client.ended(run).path("status").asText()).isEqualTo("cancelled");
  }
}
