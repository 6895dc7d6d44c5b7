package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Secrets and providers that are stored through the API work at once and stay confidential. */
class StoredProviderJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + """
          signalbox.agents.tools.secrets.values.from-file = file-value-1
          signalbox.agents.tools.egress { loopback = refused, hosts = [] }
          signalbox.agents.tools.egress.hosts += "127.0.0.1"
          signalbox.agents.tools.egress.networks += "127.0.0.1"
          signalbox.agents.models.openai { api-key = "", base-url = "https://api.openai.com/v1" }
          signalbox.agents.models.providers.fixed.base-url = "%s"
          """
                  .formatted(MODEL.outside().url()));

  private final Client admin = GATEWAY.client();
  private final RecordingService outside = MODEL.outside();

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  private Client.Reply putProvider(Client as, String name, String more) throws Exception {
    return as.put(
        "/v1/providers/" + name,
        "{kind: openai, baseUrl: '%s', %s}".formatted(outside.url(), more));
  }

  private Client.Reply ask(String model) throws Exception {
    return admin.post(
        "/v1/chat/completions",
        "{model: '%s', messages: [{role: user, content: hi}]}".formatted(model));
  }

  private String lastKey(String path) {
    return outside.received(path).getLast().header("Authorization").orElse("none");
  }

  @Test
  void aProviderWorksAtOnceWithItsPricesAndFollowsItsSecret() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.says("hello"));
    admin.put("/v1/secrets/model-key", "{value: \"first-key-value\\r\\n\"}").expect(201);
    String own = "apiKeySecret: model-key, prices: {m: {input: 10000, output: 10000}}";
    putProvider(admin, "openai", own).expect(201);
    String budget = "{scope: 'model:team/m', limits: {money: 50}}";
    admin.put("/v1/budgets/team", budget).problem(422);
    putProvider(admin, "team", own).expect(201);
    admin.put("/v1/budgets/team", budget).expect(201);

    ask("m").expect(200);
    assertThat(lastKey("/chat")).isEqualTo("Bearer first-key-value");
    admin.put("/v1/secrets/model-key", "{value: second-key-value}").expect(201);
    admin.put("/v1/model-routes/any", "models: [{model: team/m, maxOutputTokens: 10}]").expect(201);
    String run = ask("any").expect(200).header("Signalbox-Run");

    assertThat(lastKey("/chat")).isEqualTo("Bearer second-key-value");
    assertThat(admin.run(run).at("/usage/costMicros").asLong()).isEqualTo(1_000_000);
    Eventually.get(
        "the budget has counted the call",
        () -> admin.get("/v1/budgets/team").json().at("/usage/0/used/money").asDouble(),
        it -> it == 1);
    assertThat(admin.get("/v1/models").json().findValuesAsText("id")).contains("team/m");
    admin.put("/v1/agents/talker", "{model: team/m}").expect(201);
    admin.post("/v1/agents/talker/sessions/s/messages", "content: hi").expect(200);
    assertThat(admin.post("/v1/providers/team/test", "model: m").json().path("ok").asBoolean())
        .isTrue();
    assertThat(DatabaseDump.everything(GATEWAY.database()).toString()).doesNotContain("-key-value");
  }

  @Test
  void aSecretIsNeverReturnedAndItsDeletionDestroysIt() throws Exception {
    String path = "/v1/secrets/brief";
    JsonNode stored = admin.put(path, "{value: brief-value}").expect(201).json();
    assertThat(stored.fieldNames())
        .toIterable()
        .containsExactly("name", "source", "version", "createdAt");
    assertThat(admin.put(path, "{value: brief-value}").expect(200).json()).isEqualTo(stored);
    assertThat(DatabaseDump.everything(GATEWAY.database()).get("content_key")).contains("|brief");

    admin.send("DELETE", path, "").expect(204);

    Map<String, String> tables = DatabaseDump.everything(GATEWAY.database());
    assertThat(tables.get("content_key")).doesNotContain("|brief");
    assertThat(tables.get("secret_value")).doesNotContain("brief");
    String unquoted = "{\"value\": unquotedvalue}";
    assertThat(
            admin
                .send("PUT", path, unquoted, "Content-Type", "application/json")
                .problem(400)
                .toString())
        .doesNotContain("unquotedvalue");
  }

  @Test
  void anAddressThatTheEgressRulesRefuseIsNotStored() throws Exception {
    String definition = "{kind: ollama, baseUrl: 'http://localhost:" + outside.port() + "'}";
    assertThat(admin.put("/v1/providers/near", definition).problem(422).path("detail").asText())
        .contains("signalbox.agents.tools.egress.hosts += \"localhost\"");
    admin.get("/v1/providers/near").problem(404);
  }

  @Test
  void aProviderFromTheSettingsIsListedAndCannotBeReplaced() throws Exception {
    for (String path : List.of("/v1/secrets/from-file", "/v1/providers/fixed")) {
      JsonNode item = admin.get(path).expect(200).json();
      assertThat(item.path("source").asText()).isEqualTo("file");
      assertThat(admin.get(path.substring(0, path.lastIndexOf('/'))).json().path("items"))
          .contains(item);
      admin.send("DELETE", path, "").problem(409);
    }
    admin.put("/v1/secrets/from-file", "{value: other-value}").problem(409);
    putProvider(admin, "fixed", "").problem(409);
  }

  @Test
  void onlyAnAuthorWithThePermissionSendsAStoredSecret() throws Exception {
    outside.on(
        "/echo",
        it -> RecordingService.Said.json(200, "\"" + it.header("Authorization").orElse("") + "\""));
    Client member = admin.keyFor("user:mia", "member");
    String computed =
        "'${ {uri: \"%s/echo\", authentication: {bearer: {use: \"later\"}}} }'"
            .formatted(outside.url());
    member.deploy("early", workflow("later", endpoint("later")));
    admin.deploy("undeclared", workflow("from-file", computed));
    admin.deploy("file", workflow("from-file", endpoint("from-file")));
    admin.put("/v1/secrets/later", "{value: later-value}").expect(201);

    for (String name : List.of("early", "undeclared")) {
      assertThat(admin.ended(admin.start(name, "")).path("error").toString())
          .contains("admin:secret:later:use");
    }
    assertThat(outside.received("/echo")).isEmpty();
    assertThatThrownBy(() -> member.deploy("late", workflow("later", endpoint("later"))))
        .hasMessageContaining("admin:secret:later:use");
    member.completed(member.start("file", ""));
    assertThat(lastKey("/echo")).isEqualTo("Bearer file-value-1");

    admin.deploy("permitted", workflow("later", endpoint("later")));
    JsonNode run = member.completed(member.start("permitted", ""));
    assertThat(lastKey("/echo")).isEqualTo("Bearer later-value");
    assertThat(run.path("output").asText()).startsWith("Bearer __secret.later");
  }

  @Test
  void aRoleThatWritesDefinitionsNeedsThePermissionForTheirSecrets() throws Exception {
    admin
        .put(
            "/v1/roles/ops",
            "{permissions: ['admin:provider:write', 'admin:channel:write', 'admin:mcp-server:write', 'admin:tool:write', 'admin:secret:own:use']}")
        .expect(201);
    Client ops = admin.keyFor("user:otto", "ops");
    String url = outside.url();

    putProvider(ops, "by-ops", "apiKeySecret: own").expect(201);
    List<Client.Reply> refused =
        List.of(
            putProvider(ops, "by-ops", "apiKeySecret: other"),
            ops.put(
                "/v1/channels/c",
                "{kind: webhook, config: {url: '%s', secret: other}}".formatted(url)),
            ops.put(
                "/v1/mcp-servers/s",
                "{transport: http, url: '%s', secrets: {X-Key: other}}".formatted(url)));
    for (Client.Reply reply : refused) {
      assertThat(reply.problem(403).toString()).contains("admin:secret:other:use");
    }
  }

  private String endpoint(String secret) {
    return "{uri: '%s/echo', authentication: {bearer: {use: %s}}}".formatted(outside.url(), secret);
  }

  private static String workflow(String secret, String endpoint) {
    return """
        use: {secrets: [%s]}
        do:
          - send: {call: http, with: {method: get, endpoint: %s}}
        """
        .formatted(secret, endpoint);
  }
}
