package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Damages stored rows, and checks that only the requests for those rows are affected. */
record UnreadableDataScenarios(LiveGateway gateway) {

  private static final String TOO_DEEP = "repeat('[', 1500) || repeat(']', 1500)";

  void anUnreadableEntityIsSetAsideUntilItIsDeleted() throws Exception {
    Client client = gateway.client();
    client.put("/v1/agents/mute", "{model: openai/parrot}").expect(201);
    addRow("run|default|damaged", "turn", "{\"facts\": 7");
    addRow("session|default|mute|damaged", "session-turn", "[]");
    String session = "/v1/agents/mute/sessions/damaged";
    for (String path :
        List.of("/v1/runs/damaged", "/v1/runs/damaged/history", session, session + "/mailbox")) {
      assertThat(client.get(path).problem(409).path("detail").asText())
          .as(path)
          .contains("damaged is set aside", "delete it");
    }
    assertThat(client.post(session + "/messages", "{content: hi}").response().body())
        .contains("mute/damaged is set aside");
    Eventually.get(
        "both are listed",
        this::unreadable,
        it -> it.containsAll(List.of("damaged", "mute/damaged")));

    client.deploy("later", "do: [{one: {set: {n: 1}}}]");
    String later = client.start("later", "");
    Eventually.get("the views go on", () -> ids("/v1/runs"), it -> it.contains(later));

    client.send("DELETE", "/v1/runs/damaged", "").expect(204);
    client.send("DELETE", session, "").expect(204);
    client.get("/v1/runs/damaged").problem(404);
    Eventually.get("neither is listed", this::unreadable, List::isEmpty);
  }

  void anUnreadableRowIsLeftOutOfItsList() throws Exception {
    Client client = gateway.client();
    client.put("/v1/agents/sound", "{model: openai/parrot}").expect(201);
    client.put("/v1/agents/deep", "{model: openai/parrot}").expect(201);
    execute(
        """
        update resource set body = (%1$s)::json where kind = 'agent' and name = 'deep';
        insert into approval_view (tenant, id, run, status, requested_at, body)
          values ('default', 'bad', 'bad', 'open', now(), '[]');
        insert into run_view (tenant, id, namespace, workflow, version, digest, status, labels,
          started_at, waiting_for, hidden, search, open)
          values ('default', 'bad', 'n', 'w', '1', '', 'waiting', '[1]', now(), '[]', false, '', '{}');
        insert into api_key (tenant, id, principal, roles, secret_hash, scopes)
          values ('default', 'bad', 'user:bad', '{}', 'none', '7');
        insert into dead_letter (tenant, id, kind, attempts, reason, run, target, source, event_id, body)
          values ('default', 'bad', 'event', 1, '', 'bad', '', '', '', (%1$s)::json)
        """
            .formatted(TOO_DEEP));
    for (String list : List.of("/v1/runs", "/v1/approvals", "/v1/keys", "/v1/dead-letters")) {
      JsonNode page = client.get(list).expect(200).json();
      assertThat(page.path("unreadable").findValuesAsText("id")).as(list).containsExactly("bad");
    }
    client.get("/v1/summary").expect(200);
    JsonNode agents = client.get("/v1/agents").expect(200).json();
    assertThat(agents.path("items").findValuesAsText("name")).contains("sound");
    assertThat(agents.at("/unreadable/0/id").asText()).isEqualTo("deep");
    client.put("/v1/agents/deep", "{model: openai/parrot}");
    assertThat(client.get("/v1/agents").json().has("unreadable")).isFalse();
  }

  void anUnreadableGuardrailHoldsItsTenantUntilItIsDeleted() throws Exception {
    Client client = gateway.client();
    execute(
        """
        insert into resource (tenant, kind, namespace, name, version, digest, body, source)
          values ('default', 'guardrail', '', 'bad', '1', 'none', '{"checks": 7}', '')
        """);
    client.put("/v1/agents/reload", "{model: openai/parrot}").expect(201);
    String chat = "{model: openai/parrot, messages: [{role: user, content: hi}]}";
    assertThat(client.post("/v1/chat/completions", chat).expect(503).response().body())
        .contains("guardrail 'bad' cannot be read");
    client.get("/v1/guardrails").expect(200);
    client.send("DELETE", "/v1/guardrails/bad", "").expect(204);
    client.post("/v1/chat/completions", chat).expect(200);
  }

  List<String> unreadable() throws Exception {
    return ids("/v1/audit/unreadable");
  }

  private List<String> ids(String list) throws Exception {
    return gateway.client().get(list).expect(200).json().path("items").findValuesAsText("id");
  }

  void addRow(String persistenceId, String manifest, String payload) throws Exception {
    execute(
        """
        insert into event_journal_live (persistence_id, sequence_number, writer, write_timestamp,
          adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
        values ('%s', 1, 'test', 0, '', 7001, '%s', '%s')
        """
            .formatted(persistenceId, manifest, payload));
  }

  void execute(String sql) throws Exception {
    try (var connection = JournalChainReader.open(gateway.database());
        var statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
