package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Checks access to models and earlier responses on a gateway whose model counts its calls. */
record ModelAccessScenarios(Client client, AtomicInteger asked) {

  void applyRolesToRuns(Client team) throws Exception {
    String run =
        team.post(
                "/v1/runs",
                "{workflow: {namespace: signalbox, name: ask-model}, input: {model: m, request:"
                    + " {messages: []}}}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    assertThat(client.ended(run).at("/error/status").asInt()).isEqualTo(403);
  }

  void applyScopesToRuns() throws Exception {
    String key = "{principal: 'service:scoped', scopes: ['run:*', 'model:openai/m:call']}";
    Client scoped =
        client.as(client.post("/v1/keys", key).expect(201).json().path("secret").asText());
    String input = "{model: %s, request: {messages: [{role: user, content: a}]%s}}";
    String start = "{workflow: {namespace: signalbox, name: ask-model}, input: " + input + "}";
    String run =
        scoped.post("/v1/runs", start.formatted("m", "")).expect(201).json().path("id").asText();
    client.completed(run);
    assertThat(scoped.post("/v1/runs", start.formatted("other", "")).problem(403).toString())
        .contains("model:other:call");
    assertThat(
            scoped
                .post("/v1/runs", start.formatted("m", ", web_search_options: {}"))
                .problem(403)
                .toString())
        .contains("provider-tool:web_search:use");
    String fork = "/v1/runs/" + run + "/fork";
    assertThat(
            scoped
                .post(fork, "{atSeq: 1, input: " + input.formatted("other", "") + "}")
                .problem(403)
                .toString())
        .contains("model:other:call");
    client.completed(scoped.post(fork, "{atSeq: 1}").expect(201).json().path("id").asText());
  }

  void referToItemsAndResponses() throws Exception {
    Client.Reply first = client.post("/v1/responses", "{model: m, input: medlar}").expect(200);
    String item = first.json().at("/output/0/id").asText();
    String request =
        "{model: m, input: [{type: message, role: assistant, id: %s%s}, {role: user, content: %s}]}";
    String bare = request.formatted(item, ", content: []", "sloe");
    Client stranger = client.keyFor("service:stranger", "member");
    assertThat(stranger.post("/v1/responses", bare).expect(400).response().body())
        .contains("previous_response_not_found", item);
    assertThat(asked).hasValue(1);
    stranger.post("/v1/responses", request.formatted(item, ", content: a", "b")).expect(200);
    client.post("/v1/responses", bare).expect(200);

    client
        .post(
            "/v1/audit/erasures",
            "{thread: '%s', reason: asked}".formatted(first.header("Signalbox-Thread")))
        .expect(200);
    String next =
        "{model: m, input: a, previous_response_id: %s}"
            .formatted(first.json().path("id").asText());
    for (String refused : List.of(bare, next)) {
      assertThat(client.post("/v1/responses", refused).expect(400).response().body())
          .contains("previous_response_not_found", "has been erased");
    }
  }
}
