package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.UUID;

/** Common operations of the journeys that use agents and crews. */
record Crews(Client client) {
  void put(String path, String yaml) throws Exception {
    Client.Reply reply = client.put("/v1/" + path, yaml);
    assertThat(reply.status()).as(reply.response().body()).isIn(200, 201);
  }

  void agent(String name, String yaml) throws Exception {
    put("agents/" + name, "model: scripted/x\n" + yaml);
  }

  /** Agents that say their name, their turn, and what they have heard last. */
  void echoing(String... names) throws Exception {
    for (String name : names) {
      agent(name, "script: [{reply: '" + name + "{{turn}}<{{heard}}'}]");
    }
  }

  String start(String crew, String topic) throws Exception {
    return client
        .post(
            "/v1/runs",
            "{workflow: {namespace: crews, name: %s}, input: {topic: '%s'}}".formatted(crew, topic))
        .expect(201)
        .json()
        .path("id")
        .asText();
  }

  String begin(String definition) throws Exception {
    String name = "c" + UUID.randomUUID();
    put("crews/" + name, definition);
    return start(name, "go");
  }

  JsonNode result(String run) throws Exception {
    return client.completed(run).path("output");
  }

  JsonNode items(String path) throws Exception {
    return client.get("/v1/" + path).expect(200).json().path("items");
  }

  /** One field of all remarks of a run. */
  List<String> said(String run, String field) throws Exception {
    return items("runs/" + run + "/conversations/main?limit=500")
        .valueStream()
        .map(it -> it.path(field).asText())
        .toList();
  }

  Client.Reply say(String agent, String session, String text) throws Exception {
    return client.post(
        "/v1/agents/%s/sessions/%s/messages".formatted(agent, session), "content: '" + text + "'");
  }

  String reply(String agent, String session, String text) throws Exception {
    return say(agent, session, text).expect(200).json().at("/reply/message").asText();
  }

  /** A message that nobody waits for, as a run with this id. */
  void send(String run, String agent, String session, String text) throws Exception {
    client
        .post(
            "/v1/runs",
            "{id: %s, workflow: {namespace: signalbox, name: ask-agent}, input: {agent: %s, session: %s, message: '%s'}}"
                .formatted(run, agent, session, text))
        .expect(201);
  }

  void decide(String run, String decision, String reason) throws Exception {
    client
        .post(
            "/v1/approvals/"
                + client.waiting(run, "approval").at("/waitingFor/0/id").asText()
                + "/decisions",
            "{decision: %s, reason: '%s'}".formatted(decision, reason))
        .expect(200);
  }

  JsonNode mailbox(String agent, String session, String... states) throws Exception {
    return Eventually.get(
        "the mailbox has " + List.of(states),
        () ->
            client
                .get("/v1/agents/%s/sessions/%s/mailbox".formatted(agent, session))
                .json()
                .path("messages"),
        it -> it.findValuesAsText("state").equals(List.of(states)));
  }

  void steer(String agent, String session, String yaml) throws Exception {
    client.post("/v1/agents/%s/sessions/%s/mailbox".formatted(agent, session), yaml).expect(200);
  }

  /** The rules by which the run has refused calls. */
  List<String> refusals(String run) throws Exception {
    return client.history(run).stream()
        .filter(it -> it.path("type").asText().equals("tool.refused"))
        .map(it -> it.at("/data/rule").asText())
        .toList();
  }

  static void is(JsonNode value, String yaml) throws Exception {
    assertThat(value).isEqualTo(Client.yaml(yaml));
  }
}
