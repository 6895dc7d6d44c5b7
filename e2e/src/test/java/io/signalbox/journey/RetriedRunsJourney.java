package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.RecordingService.Said;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a retried run keeps its completed work and can wait indefinitely. */
class RetriedRunsJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.agents.tools.secrets.values.shop = \"till-key\"");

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

  @Test
  void aCorrectedChildTakesOverALargeWriteThatSentASecret() throws Exception {
    String receipt = "{\"text\":\"%s\"}".formatted("x".repeat(400_000));
    try (RecordingService shop =
        RecordingService.open().on("/charge", _ -> Said.json(200, receipt))) {
      String child =
          """
    use: {secrets: [shop]}
    do:
      - charge:
          call: http
          with: {method: post, endpoint: '%s/charge', headers: {X-Key: '${ $secrets.shop }'}, body: {note: '${ "y" * 400000 }'}}
          output: {as: '.text + 1'}
    """
              .formatted(shop.url());
      String parent =
          "do: [{one: {run: {workflow: {namespace: journey, name: till, version: '1.0.0'}}}}]";
      client.deploy("till", child);
      client.deploy("shop", parent);
      String run = client.start("shop", "");
      client.ended(run);
      client.post("/v1/runs/" + run + "/retry", "{}").expect(202);
      assertThat(client.ended(run).at("/error/status").asInt()).isEqualTo(400);

      deployCorrection(
          "till", child.replace("+ 1", "| length").replace("do:", "do:\n  - added: {set: {a: 1}}"));
      deployCorrection("shop", parent.replace("1.0.0", "1.0.1"));
      client.post("/v1/runs/" + run + "/migrate", "{workflowVersion: '1.0.1'}").expect(200);
      client.post("/v1/runs/" + run + "/retry", "{}").expect(202);

      assertThat(client.completed(run).path("output").asInt()).isEqualTo(400_000);
      assertThat(shop.received("/charge")).hasSize(1);
    }
  }

  @Test
  void aCorrectedChildTakesOverTheEventsAndTheOldOneCannotContinue() throws Exception {
    var shapes =
        Map.of(
            "looping",
            "{for: {in: '${ [range(4)] }'}, do: [{hear: {listen: {to: {one: OWN}}, output: {as: '.[0]'}}}, WORK]}",
            "handling",
            "{listen: {to: {any: [OWN], until: '${ length == 4 }'}}, foreach: {do: [WORK]}}");
    for (String name : shapes.keySet()) {
      try (RecordingService shop =
          RecordingService.open().on("/charge", _ -> Said.json(200, "{}"))) {
        String child =
            ("do: [{all: " + shapes.get(name) + "}]")
                .replace(
                    "OWN",
                    "{with: {type: %s}, correlate: {c: {from: .data.job, expect: own}}}"
                        .formatted(name))
                .replace(
                    "WORK",
                    "{charge: {call: http, with: {method: post, endpoint: '%s/charge', body: {number: '${ .number }'}}, output: {as: 'if $input.number == 2 then {} + 1 else . end'}}}"
                        .formatted(shop.url()));
        String parent =
            "do: [{one: {run: {workflow: {namespace: journey, name: %s, version: '1.0.0'}}}}]"
                .formatted(name);
        client.deploy(name, child);
        client.deploy(name + "-parent", parent);
        String run = client.start(name + "-parent", "");
        Eventually.get(
            "the child",
            () -> client.get("/v1/runs/" + run + "-2").json().path("status").asText(),
            "waiting"::equals);
        for (int n = 1; n <= 4; n++) {
          new ExternalEventPublisher(client)
              .publish(name + n, name, "{job: own, number: " + n + "}");
        }
        assertThat(client.ended(run).path("status").asText()).isEqualTo("faulted");

        deployCorrection(name, child.replace("{} + 1", "."));
        deployCorrection(name + "-parent", parent.replace("1.0.0", "1.0.1"));
        client.post("/v1/runs/" + run + "-2/retry", "{}").expect(202);
        client.ended(run + "-2");
        client.post("/v1/runs/" + run + "/migrate", "{workflowVersion: '1.0.1'}").expect(200);
        client.post("/v1/runs/" + run + "/retry", "{}").expect(202);
        client.completed(run);

        assertThat(shop.received("/charge"))
            .map(it -> it.body().replaceAll("\\D", ""))
            .containsExactly("1", "2", "3", "4");
        client.post("/v1/runs/" + run + "-2/retry", "{}").problem(409);
        assertThat(client.get("/v1/runs/" + run + "/diagnosis").json().path("causes")).isEmpty();
      }
    }
  }

  @Test
  void theAdviceWarnsThatAnUnansweredWriteMayHaveTakenEffect() throws Exception {
    try (RecordingService shop = RecordingService.open().on("/slow", _ -> Said.json(504, "{}"))) {
      for (String method : List.of("post", "get")) {
        client.deploy(
            method,
            "do: [{a: {call: http, with: {method: %s, endpoint: '%s/slow'}}}]"
                .formatted(method, shop.url()));
        String run = client.start(method, "");
        client.ended(run);
        String next = client.get("/v1/runs/" + run + "/diagnosis").json().path("next").asText();
        assertThat(next.contains("may have taken effect"))
            .as(next)
            .isEqualTo(method.equals("post"));
      }
    }
  }

  private void deployCorrection(String name, String tasks) throws Exception {
    String document =
        "document: {dsl: '1.0.3', namespace: journey, name: %s, version: '1.0.1'}%n"
            .formatted(name);
    client
        .send("POST", "/v1/workflows", document + tasks, "Content-Type", "application/yaml")
        .expect(201);
  }
}
