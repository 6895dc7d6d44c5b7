package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** An agent's model fails after a tool call, at each model API and in a job. */
final class FailedAgentScenario {
  private FailedAgentScenario() {}

  static void check(Client client, StubOpenAiModel model) throws Exception {
    Crews crews = new Crews(client);
    AtomicInteger asked = new AtomicInteger();
    String chat = "{model: 'agent:payer', max_tokens: 9, messages: [{role: user, content: pay}]}";
    model.outside().on("/pay", _ -> RecordingService.Said.json(200, "{}"));
    crews.put(
        "tools/pay",
        "{kind: http, description: Pays, risk: read, config: {url: '%s/pay'}}"
            .formatted(model.outside().url()));
    crews.put("agents/payer", "{model: openai/m, tools: [pay]}");
    model.answers(_ -> RecordingService.Said.json(503, "{}"));
    assertThat(client.post("/v1/chat/completions", chat).expect(503).response().headers().map())
        .doesNotContainKey("x-should-retry");

    Map<String, String> requests =
        Map.of(
            "/v1/chat/completions", chat,
            "/v1/messages", chat,
            "/v1/responses", "{model: 'agent:payer', input: pay}",
            "/v1beta/models/agent:payer:generateContent",
                "{contents: [{role: user, parts: [{text: pay}]}]}",
            "/jobs/payer/v1/chat/completions", chat);
    for (var request : requests.entrySet()) {
      asked.set(0);
      model.answers(
          _ ->
              switch (asked.incrementAndGet()) {
                case 1 -> StubOpenAiModel.calls("pay", "{}");
                case 2 -> RecordingService.Said.json(503, "{}");
                default -> StubOpenAiModel.says("paid");
              });
      Client.Reply failed =
          client
              .post(request.getKey(), request.getValue())
              .expect(request.getKey().contains("v1beta") ? 424 : 503);
      String run = failed.json().at("/error/run").asText();
      assertThat(failed.header("x-should-retry")).isEqualTo("false");
      assertThat(failed.json().at("/error/message").asText())
          .contains("POST /v1/runs/" + run + "/retry");
      assertThat(client.post("/v1/runs/" + run + "/retry", "{}").response().statusCode())
          .as(request.getKey())
          .isLessThan(300);
      assertThat(client.completed(run).toString()).contains("paid");
    }
    assertThat(model.outside().received("/pay")).hasSize(requests.size());
  }
}
