package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.RecordingService.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a retry replaces a cancelled crew without repeating the calls of its agents. */
@Tag("long")
class CancelledChildRetryJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client client = GATEWAY.client();

  @Test
  void aCancelledCrewIsReplacedAtEveryDepth() throws Exception {
    String receipt = "{\"receipt\":\"R-7\"}";
    try (RecordingService bank = RecordingService.open().on("/pay", _ -> Said.json(200, receipt))) {
      String tool =
          "{kind: http, description: Pays., risk: write, parameters: {type: object}, config: {method: post, url: '%s/pay'}%s}";
      client.put("/v1/tools/pay", tool.formatted(bank.url(), "")).expect(201);
      client
          .put("/v1/tools/close", tool.formatted(bank.url(), ", approvers: ['role:boss']"))
          .expect(201);
      client
          .put(
              "/v1/agents/clerk",
              "{model: scripted/x, tools: [pay, close], script: [{tool: pay, arguments: {}}, {tool: close, arguments: {}}, {reply: done}]}")
          .expect(201);
      client
          .put(
              "/v1/crews/office",
              "{members: [clerk], tasks: [{name: t, member: clerk, description: Pay.}]}")
          .expect(201);
      client.deploy(
          "via",
          "do: [{c: {run: {workflow: {namespace: crews, name: office, version: latest, input: {topic: Pay}}}}}]");
      client.deploy(
          "top",
          """
          do:
            - t:
                try:
                  - f:
                      fork:
                        branches:
                          - c: {%s}
                          - g:
                              do:
                                - l: {listen: {to: {one: {with: {type: give.up}}}}}
                                - r: {raise: {error: {type: 'https://example.com/e', status: 500}}}
                catch: {retry: {limit: {attempt: {count: 1}}}}
          """
              .formatted("run: {workflow: {namespace: journey, name: via, version: latest}}"));
      String run = client.start("top", "id: top");
      String first = awaitApproval("");
      giveUp("1");
      String second = awaitApproval(first);
      giveUp("2");
      Eventually.get(
          "the run faults", () -> client.run(run).path("status").asText(), "faulted"::equals);
      client.post("/v1/runs/" + run + "/retry", "{}").expect(202);
      String third = awaitApproval(second);

      assertThat(bank.received("/pay")).hasSize(1);
      assertThat(client.history(third).getFirst().at("/data/inherited/run").asText())
          .isEqualTo(second);
      assertThat(client.types(third))
          .as("the only call records the topic")
          .containsOnlyOnce("tool.called");
      assertThat(client.history(third).toString()).contains("was not made again");
    }
  }

  private void giveUp(String id) throws Exception {
    client
        .post(
            "/v1/events",
            "{specversion: '1.0', id: '" + id + "', source: test, type: give.up}",
            "Content-Type",
            "application/cloudevents+json")
        .expect(202);
  }

  /** Returns the crew's run that waits for an approval, once that is no longer the given run. */
  private String awaitApproval(String earlier) throws Exception {
    try {
      return Eventually.get(
          "a new crew waits",
          () ->
              client
                  .get("/v1/approvals?status=open")
                  .expect(200)
                  .json()
                  .at("/items/0/run")
                  .asText(),
          it -> !it.isEmpty() && !it.equals(earlier));
    } catch (AssertionError e) {
      var histories = new StringBuilder();
      for (var run : client.get("/v1/runs").json().path("items")) {
        String id = run.path("id").asText();
        histories.append(
            "%n%s: %s".formatted(id, client.history(id).reversed().stream().limit(6).toList()));
      }
      throw new AssertionError("No new crew waits. The last events are:" + histories, e);
    }
  }
}
