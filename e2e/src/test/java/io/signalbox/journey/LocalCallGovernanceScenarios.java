package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;

/**
 * Checks what administrators see of local tool calls. It needs the policy and the provider of
 * {@link LocalCallDeliveryScenarios}.
 */
record LocalCallGovernanceScenarios(Client client) {

  void recordAndReplay() throws Exception {
    String request =
        """
        {model: caller/m, messages: [{role: user, content: wipe},
          {role: assistant, tool_calls: [{id: c0, type: function, function: {name: look, arguments: '{}'}}]},
          {role: tool, tool_call_id: c0, content: seen}]}
        """;
    String run = client.post("/v1/chat/completions", request).expect(200).header("Signalbox-Run");
    List<JsonNode> audited =
        Eventually.get(
            "the audit log has the call and the result",
            () -> local(client.get("/v1/audit?run=" + run).json().path("items"), "/detail"),
            it -> !it.isEmpty());
    assertThat(audited)
        .map(it -> it.path("target").asText() + " " + it.path("result").asText())
        .contains("look done", "wipe refused");
    // The call log can be ahead of the views, which have the earlier calls that were held.
    List<String> verdicts =
        Eventually.get(
            "the held calls are audited",
            () ->
                client
                    .get("/v1/audit?action=tool.allow&target=push")
                    .json()
                    .findValuesAsText("verdict"),
            it -> !it.isEmpty());
    assertThat(verdicts).containsOnly("held");
    assertThat(local(Json.tree(client.history(run)), "/data"))
        .map(it -> it.path("type").asText())
        .startsWith("tool.reported", "tool.refused");
    JsonNode trace = client.get("/v1/runs/" + run + "/trace").expect(200).json();
    assertThat(local(trace.at("/children/0/children"), "/attributes"))
        .map(it -> it.path("status").asText())
        .containsExactly("reported", "refused");

    String draft = "{policies: [{name: local-calls, rules: [{effect: deny, localTools: [push]}]}]}";
    JsonNode replay =
        Eventually.get(
            "the replay finds a held call",
            () -> client.post("/v1/policies/replay", draft).expect(200).json(),
            it -> it.path("changed").findValuesAsText("tool").contains("push"));
    assertThat(local(replay.path("changed"), ""))
        .map(
            it ->
                "%s %s %s"
                    .formatted(
                        it.path("tool").asText(),
                        it.at("/was/decision").asText(),
                        it.at("/would/decision").asText()))
        .contains("wipe deny allow", "push ask deny");
  }

  void simulateAndValidate() throws Exception {
    String simulate = "/v1/policies/simulate";
    JsonNode result =
        client.post(simulate, "{principal: 'user:ada', localTool: push}").expect(200).json();
    assertThat(result.path("rule").asText()).isEqualTo("policy:local-calls/review");
    client.post(simulate, "{principal: 'user:ada', localTool: push, tool: echo}").problem(422);
    client.put("/v1/policies/empty", "{rules: [{effect: deny, localTools: []}]}").problem(422);

    // An earlier version cannot read a rule without tools, and must not match a grant's tool.
    assertThat(client.get("/v1/policies/local-calls").json().at("/rules/0/tools").isArray())
        .isTrue();
    String grant = "{localTool: other, arguments: {}, until: '2999-01-01T00:00:00Z'}";
    assertThat(client.put("/v1/grants/local", grant).json().path("tool").asText())
        .isEqualTo("local:other");
    simulateAGrantForOnePrincipal();
    warnOfMistakes();
  }

  private void simulateAGrantForOnePrincipal() throws Exception {
    String grant =
        "{%s: push, principal: 'user:ada', arguments: {}, until: '2999-01-01T00:00:00Z'}";
    client.put("/v1/grants/ada", grant.formatted("tool")).problem(422);
    JsonNode saved = client.put("/v1/grants/ada", grant.formatted("localTool")).expect(201).json();
    client.put("/v1/grants/ada", saved.toString()).expect(200);
    String call = "{principal: 'user:%s', localTool: push}";
    JsonNode own = client.post("/v1/policies/simulate", call.formatted("ada")).json();
    assertThat(own.path("decision").asText()).isEqualTo("allow");
    assertThat(own.path("grant").asText()).isEqualTo("ada");
    JsonNode other = client.post("/v1/policies/simulate", call.formatted("bob")).json();
    assertThat(other.path("decision").asText()).isEqualTo("ask");
  }

  private void warnOfMistakes() throws Exception {
    String policy = "{mode: shadow, rules: [{effect: deny, tools: [Bash], when: shell.opaqe}]}";
    assertThat(client.put("/v1/policies/typos", policy).expect(201).json().path("warnings"))
        .map(it -> it.path("message").asText())
        .satisfiesExactly(
            it -> assertThat(it).endsWith("name it in localTools"),
            it -> assertThat(it).endsWith("did you mean 'opaque'?"));
  }

  private static List<JsonNode> local(JsonNode items, String pointer) {
    return items.valueStream().filter(it -> it.at(pointer + "/local").asBoolean()).toList();
  }
}
