package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Erases and deletes runs of every entrance, and searches the database for their content. */
record ErasureScenarios(LiveGateway gateway) {

  /** The model repeats this text. It is stored in the clear wherever a table is not encrypted. */
  static final String MARKER = "kestrel-0815";

  private Client client() {
    return gateway.client();
  }

  void erasureReachesEveryCopyAndDescendant() throws Exception {
    Client client = client();
    client.put("/v1/agents/parrot", "{model: openai/parrot}").expect(201);
    String child = "{run: {workflow: {namespace: journey, name: %s, version: '1.0.0'}}}";
    client.deploy(
        "leaf",
        """
        do:
          - together: {call: agent, with: {agent: parrot, message: hi, conversation: floor}}
          - alone: {call: agent, with: {agent: parrot, message: hi}}
          - tell: {emit: {event: {with: {type: journey.told, source: 'https://example.com/leaf', data: '${ . }'}}}}
        """);
    client.deploy("branch", "do: [{down: " + child.formatted("leaf") + "}]");
    client.deploy("root", "do: [{down: " + child.formatted("branch") + "}]");

    String chat = "{model: %s, messages: [{role: user, content: hi}]}";
    Map<String, String> requests = new LinkedHashMap<>();
    requests.put("/v1/runs?wait=PT20S", "{workflow: {namespace: journey, name: root}, id: tree}");
    requests.put("/v1/chat/completions", chat.formatted("openai/parrot"));
    requests.put("/v1/responses", "{model: openai/parrot, input: hi}");
    requests.put("/jobs/errand/v1/chat/completions", chat.formatted("'agent:parrot'"));
    requests.put("/v1/agents/parrot/sessions/named/messages", "{content: hi}");
    requests.put(
        "/a2a/parrot",
        "{jsonrpc: '2.0', id: 1, method: SendMessage, params: {message: {messageId: '1',"
            + " role: ROLE_USER, parts: [{text: hi}]}}}");
    List<String> runs = new ArrayList<>();
    for (var request : requests.entrySet()) {
      Client.Reply reply =
          client.post(request.getKey(), request.getValue(), "Idempotency-Key", request.getKey());
      assertThat(reply.response().body()).as(request.getKey()).contains(MARKER);
      JsonNode body = reply.json();
      runs.add(
          reply
              .response()
              .headers()
              .firstValue("Signalbox-Run")
              .orElse(
                  body.path("run")
                      .asText(body.at("/result/task/id").asText(body.path("id").asText()))));
    }
    client.send("DELETE", "/jobs/errand", "").expect(204);
    assertThat(tablesWithMarker()).contains("idempotency", "inbox");

    JsonNode result = erase(runs);
    assertThat(result.path("refused")).isEmpty();
    List<String> erased = result.path("erased").findValuesAsText("run");
    // The workflow has two descendants, and the job has one.
    assertThat(erased).containsAll(runs).hasSize(runs.size() + 3);
    assertThat(result.path("deleted").findValuesAsText("session")).contains("parrot/named");
    Eventually.get("no table has the content", this::tablesWithMarker, List::isEmpty);
    Eventually.get(
        "no row that a key can still decrypt is left",
        () ->
            count(
                """
                event_journal j join content_key k using (persistence_id) where k.wrapped is not null
                  and (persistence_id like 'session|default|parrot|%' or persistence_id like '%|tree%')
                  and position('sessionErased' in encode(event_payload, 'escape')) = 0
                """),
        it -> it == 0);
    for (var request : requests.entrySet()) {
      Client.Reply again =
          client.post(request.getKey(), request.getValue(), "Idempotency-Key", request.getKey());
      int refusal = request.getKey().startsWith("/jobs") ? 409 : 410;
      assertThat(again.status())
          .as(request.getKey())
          .isEqualTo(request.getKey().startsWith("/v1/runs") ? 201 : refusal);
      assertThat(again.response().body()).doesNotContain(MARKER);
    }
    for (String run : erased) {
      for (String part : List.of("", "/history", "/diagnosis", "/trace")) {
        assertThat(client.get("/v1/runs/" + run + part).expect(200).response().body())
            .doesNotContain(MARKER);
      }
    }
    assertThat(client.get("/v1/audit/export").expect(200).response().body()).doesNotContain(MARKER);
    for (String run : erased) {
      client.send("DELETE", "/v1/runs/" + run, "").expect(204);
    }
    Eventually.get(
        "only the deletions of the sessions and the conversation are left",
        () -> count("event_journal where persistence_id ~ '^(session|conversation).*[|]tree-'"),
        it -> it == 3);
    aDeletedSessionStartsAgainEncrypted();
    assertAuditLogIsValid();
  }

  void erasureReachesTheChildrenOfADeletedChild() throws Exception {
    String call =
        "do: [{down: {run: {workflow: {namespace: journey, name: %s, version: '1.0.0'}}}}]";
    client().deploy("low", "do: [{a: {set: {done: true}}}]");
    client().deploy("middle", call.formatted("low"));
    client().deploy("high", call.formatted("middle"));
    client().completed(client().start("high", "id: gap"));
    String child =
        Eventually.get(
                "the child is listed",
                () -> client().get("/v1/runs?label=parent%3Dgap").json().findValuesAsText("id"),
                it -> !it.isEmpty())
            .getFirst();
    client().send("DELETE", "/v1/runs/" + child, "").expect(204);
    Eventually.get(
        "only its deletion is left",
        () -> count("event_journal where persistence_id = 'run|default|" + child + "'"),
        it -> it <= 1);
    assertThat(erase(List.of("gap")).path("erased").findValuesAsText("run"))
        .hasSize(2)
        .anyMatch(it -> it.startsWith(child + "-"));
  }

  void erasureReachesTagsCachedResponsesAndPushConfigurations() throws Exception {
    client()
        .put("/v1/model-routes/kept", "{models: [{model: openai/parrot}], cache: PT1H}")
        .expect(201);
    String run = chatOnCachedRoute(MARKER);
    long answered =
        Eventually.get(
            "the call is logged",
            () -> count("model_call where requested_model = 'kept' and input_tokens > 0"),
            it -> it == 1);
    String cached = chatOnCachedRoute("other");
    Eventually.get(
        "the cached answer is logged",
        () -> count("model_call where run = '" + cached + "' and input_tokens = 0"),
        it -> it == 1);
    new UnreadableDataScenarios(gateway)
        .execute(
            "insert into a2a_push (tenant, task, id, push, done) values ('default', '%s', 'p', '%s', true)"
                .formatted(run, MARKER));
    assertThat(tablesWithMarker()).contains("model_call", "model_usage", "a2a_push");

    erase(List.of(run));
    Eventually.get(
        "no table has the tag or the configuration", this::tablesWithMarker, List::isEmpty);
    assertThat(
            count(
                "(select sum(input_tokens) as total from model_usage) u"
                    + " where total <> (select sum(input_tokens) from model_call)"))
        .isZero();
    Eventually.get(
        "the model is asked again",
        () -> {
          chatOnCachedRoute("other");
          return count("model_call where requested_model = 'kept' and input_tokens > 0");
        },
        it -> it > answered);
  }

  private String chatOnCachedRoute(String tag) throws Exception {
    return client()
        .post(
            "/v1/chat/completions",
            "{model: kept, messages: [{role: user, content: cache}]}",
            "Signalbox-Tags",
            "customer=" + tag)
        .expect(200)
        .response()
        .headers()
        .firstValue("Signalbox-Run")
        .orElseThrow();
  }

  private void aDeletedSessionStartsAgainEncrypted() throws Exception {
    String session = "/v1/agents/parrot/sessions/named";
    client().get(session).problem(404);
    client().send("DELETE", session, "").problem(404);
    client().post(session + "/messages", "{content: again}").expect(200);
    assertThat(client().get(session).expect(200).json().path("transcript")).hasSize(2);
    assertThat(tablesWithMarker()).isEmpty();
    JsonNode export = client().get(session + "/export").expect(200).json();
    assertThat(export.toString()).contains("again");
    String next = session + "/export?cursor=" + export.path("nextCursor").asText();
    assertThat(client().get(next).expect(200).json().path("items")).isEmpty();
    client().put("/v1/audit/holds/all", "{reason: inquiry}").expect(200);
    assertThat(client().send("DELETE", session, "").problem(409).toString()).contains("legal hold");
    client().send("DELETE", "/v1/audit/holds/all", "").expect(204);
    client().send("DELETE", session, "").expect(204);
    client().get(session).problem(404);
  }

  void assertAuditLogIsValid() throws Exception {
    Eventually.get(
        "the audit log verifies",
        () -> client().get("/v1/audit/verify").expect(200).json(),
        it -> it.path("valid").asBoolean());
  }

  private JsonNode erase(List<String> runs) throws Exception {
    return client()
        .post("/v1/audit/erasures", "{runs: %s, reason: requested}".formatted(Json.tree(runs)))
        .expect(200)
        .json();
  }

  List<String> tablesWithMarker() throws Exception {
    return DatabaseDump.everything(gateway.database()).entrySet().stream()
        .filter(it -> it.getValue().contains(MARKER))
        .map(Map.Entry::getKey)
        .toList();
  }

  long count(String rows) throws Exception {
    try (var connection = JournalChainReader.open(gateway.database());
        var statement = connection.createStatement();
        var row = statement.executeQuery("select count(*) from " + rows)) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Answers every chat request with the marker. */
  static RecordingService.Said parrot() {
    return RecordingService.Said.json(
        200,
        """
        {"id": "c", "object": "chat.completion", "model": "parrot", "choices": [{"index": 0,
         "finish_reason": "stop", "message": {"role": "assistant", "content": "%s"}}],
         "usage": {"prompt_tokens": 1, "completion_tokens": 1}}
        """
            .formatted(MARKER));
  }
}
