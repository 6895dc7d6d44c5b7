package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks references, deletion and agent versions against a real gateway. */
interface ReferenceScenarios {
  String TOOL =
      "{kind: http, description: d, risk: read, approvers: [%s], config: {url: 'http://127.0.0.1:1/'}}";

  Client admin();

  @Test
  default void aSaveWarnsOfUnknownNamesAndItsResponseCanBeSavedAgain() throws Exception {
    admin().put("/v1/knowledge/handbook", "{}").expect(200);
    admin().put("/v1/secrets/acme-key", "{value: hunter22}").expect(201);
    admin()
        .put(
            "/v1/providers/acme",
            "{kind: openai, baseUrl: 'http://127.0.0.1:1/v1', apiKeySecret: acme-key}")
        .expect(201);
    String agent =
        "{model: acne/m, fallbacks: [acme/m, ollama/m], tools: [echo, ecko], knowledge: [handbook, handbok]}";

    JsonNode saved = admin().put("/v1/agents/typos", agent).expect(201).json();

    assertThat(saved.path("warnings").findValuesAsText("pointer"))
        .containsExactly("/model", "/tools/1", "/knowledge/1");
    assertThat(saved.path("warnings").toString())
        .contains("mean 'acme'", "mean 'echo'", "mean 'handbook'");
    admin().put("/v1/agents/typos", saved.toString()).expect(200);
    assertThat(
            admin().get("/v1/knowledge").expect(200).json().at("/items/0/documentCount").asText())
        .isEqualTo("0");
    assertThat(
            admin()
                .send("DELETE", "/v1/secrets/acme-key", "")
                .problem(409)
                .at("/usedBy/0/name")
                .asText())
        .isEqualTo("acme");
    admin().send("DELETE", "/v1/providers/acme", "").problem(409);
    admin().send("DELETE", "/v1/providers/acme?confirm=true", "").expect(200);
    admin().send("DELETE", "/v1/secrets/acme-key", "").expect(204);
    admin().put("/v1/roles/nosy", "{permissions: ['tool:echo:call']}").expect(201);
    assertThat(admin().keyFor("user:nosy", "nosy").get("/v1/knowledge").json().path("items"))
        .isEmpty();
    assertThat(
            admin()
                .send("DELETE", "/v1/knowledge/handbook?ifUnused=false", "")
                .expect(200)
                .json()
                .toString())
        .contains("typos");
  }

  @Test
  default void aDeletionNamesTheUsersThatTheCallerMayReadAndCountsTheOthers() throws Exception {
    Client member = admin().keyFor("user:treasurer", "finance");
    assertThat(
            admin().put("/v1/tools/pay", TOOL.formatted("'role:finance'")).json().has("warnings"))
        .isFalse();
    admin()
        .put("/v1/agents/payer", "{model: scripted/x, script: [{reply: x}], tools: [pay]}")
        .expect(201);
    admin().put("/v1/policies/private", "{rules: [{effect: deny, tools: [pay]}]}").expect(201);

    assertThat(member.get("/v1/references?kind=tool&name=pay").expect(200).json())
        .isEqualTo(
            Client.yaml("{items: [{kind: agent, name: payer, field: /tools/0}], hidden: 1}"));
    member.get("/v1/references?kind=role&name=finance").problem(403);
    assertThat(member.send("DELETE", "/v1/tools/pay?ifUnused=true", "").problem(409).toString())
        .contains("usedBy", "payer", "resource_in_use")
        .doesNotContain("private");
    assertThat(admin().send("DELETE", "/v1/tools/pay", "").expect(204).header("Signalbox-Used-By"))
        .contains("payer", "private");
    admin().send("DELETE", "/v1/tools/pay?ifUnused=true", "").problem(404);

    admin()
        .put("/v1/crews/payers", "{process: round-robin, members: [payer], maxTurns: 1}")
        .expect(201);
    admin().deploy("boss", "do: [{a: {call: crew, with: {crew: payers, topic: t}}}]");
    admin().send("DELETE", "/v1/agents/payer?ifUnused=true", "").problem(409);
    admin().send("DELETE", "/v1/crews/payers?ifUnused=true", "").problem(409);
    for (String path : List.of("workflows/journey/boss", "crews/payers", "agents/payer")) {
      admin().send("DELETE", "/v1/" + path + "?ifUnused=true", "").expect(204);
    }
  }

  @Test
  default void aRollbackIsANewVersionThatPassesTheChecksOfAPut() throws Exception {
    String path = "/v1/agents/writer";
    admin().put(path, "{model: openai/m, instructions: old, limits: {money: 50}}").expect(201);
    admin()
        .put("/v1/roles/editor", "{permissions: ['agent:write', 'agent:read', 'tool:echo:call']}")
        .expect(201);
    Client editor = admin().keyFor("user:editor", "editor");
    editor.put(path, "{model: scripted/x, instructions: new, limits: {money: 50}}").expect(201);

    assertThat(editor.get(path + "/versions/1/diff").json().findValuesAsText("pointer"))
        .containsExactly("/instructions", "/model");
    assertThat(editor.post(path + "/rollback", "{version: 1}").problem(403).toString())
        .contains("model:openai/m:call");
    admin().post(path + "/rollback", "{version: 9}").problem(404);
    admin().send("DELETE", path, "").expect(204);
    admin().post(path + "/rollback", "{version: '1'}").expect(201);

    assertThat(admin().get(path + "/versions/1/diff?to=3").json().path("changes")).isEmpty();
    JsonNode page = editor.get(path + "/versions?limit=2").expect(200).json();
    assertThat(page.findValuesAsText("author")).containsExactly("user:admin", "user:editor");
    assertThat(page.findValuesAsText("current")).containsExactly("true", "false");
    assertThat(
            editor
                .get(path + "/versions?cursor=" + page.path("nextCursor").asText())
                .json()
                .findValuesAsText("instructions"))
        .containsExactly("old");
    Eventually.get(
        "the audit trail has the rollback",
        () -> admin().get("/v1/audit?action=agents.post&result=done").json().toString(),
        it -> it.contains("restoredVersion"));
  }

  @Test
  default void aSearchFindsTheHiddenRunOfAModelCallOnlyByItsIds() throws Exception {
    admin()
        .put("/v1/budgets/none", "{scope: 'model:openai/free', limits: {calls: 0, money: 50}}")
        .expect(201);
    assertThat(admin().get("/v1/budgets/none").response().body())
        .contains("\"money\":50")
        .doesNotContain("E+");
    String run =
        admin()
            .post(
                "/v1/chat/completions",
                "{model: scripted/x, messages: [{role: user, content: hi}]}")
            .header("Signalbox-Run");
    String call =
        Eventually.get(
            "the call is logged",
            () -> admin().get("/v1/model-calls?run=" + run).json().at("/items/0/id").asText(),
            it -> !it.isEmpty());

    for (String text : List.of(run, run.substring(run.length() - 8), "chatcmpl-" + run, call)) {
      Eventually.get(
          "a search finds " + text,
          () -> admin().get("/v1/runs?q=" + text).json().findValuesAsText("id"),
          List.of(run)::equals);
    }
    assertThat(admin().get("/v1/runs?q=ask-model").json().path("items")).isEmpty();
  }

  @Test
  default void anMcpServerIsAUserOfItsSecret() throws Exception {
    try (var outside = RecordingService.open()) {
      admin().put("/v1/secrets/wiki-key", "{value: hunter22}").expect(201);
      admin()
          .put(
              "/v1/mcp-servers/wiki",
              "{transport: http, url: '%s/mcp', authentication: {bearer: {use: wiki-key}}}"
                  .formatted(outside.url()));
      assertThat(
              admin()
                  .get("/v1/references?kind=secret&name=wiki-key")
                  .json()
                  .at("/items/0/name")
                  .asText())
          .isEqualTo("wiki");
      assertThat(
              admin()
                  .send("DELETE", "/v1/secrets/wiki-key", "")
                  .expect(204)
                  .header("Signalbox-Used-By"))
          .contains("wiki");
      admin().send("DELETE", "/v1/mcp-servers/wiki", "").expect(204);
    }
    assertThat(
            admin()
                .put("/v1/roles/prompter", "{permissions: ['tool:wiki.get-prompt:call']}")
                .expect(201)
                .json()
                .get("warnings"))
        .isNull();
  }

  @Test
  default void aModelShowsWhatItsProviderDeclares() throws Exception {
    try (var outside = RecordingService.open()) {
      String provider =
          "{kind: openai, baseUrl: '%s', prices: {m: {input: 1, output: 1}}, modelInfo: {m: %s}}";
      admin().put("/v1/providers/told", provider.formatted(outside.url(), "1")).problem(422);
      admin()
          .put("/v1/providers/told", provider.formatted(outside.url(), "{max_input_tokens: 32123}"))
          .expect(201);
      assertThat(admin().get("/v1/model/info").json().findValuesAsText("max_input_tokens"))
          .contains("32123");
      admin().send("DELETE", "/v1/providers/told", "").expect(204);
    }
  }
}
