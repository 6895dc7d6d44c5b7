package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Sha256;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Imports LiteLLM's models, keys and budgets, and calls the gateway as LiteLLM's clients do. */
class LiteLlmMoveJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());

  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  /** Each call costs one dollar. */
  private static final String CONFIG =
      """
      model_list:
        - model_name: acme/small:1
          litellm_params: {model: hosted_vllm/small, api_base: "ADDRESS", temperature: 0.25}
          model_info: {input_cost_per_token: 0.01, output_cost_per_token: 0.01}
        - model_name: Chat (EU) ü
          litellm_params: {model: hosted_vllm/small, api_base: "ADDRESS"}
          model_info: {input_cost_per_token: 0.01, output_cost_per_token: 0.01}
        - model_name: large
          litellm_params: {model: hosted_vllm/large, api_base: "ADDRESS"}
        - model_name: speech
          litellm_params: {model: hosted_vllm/tts, api_base: "ADDRESS", voice: alloy, input_cost_per_character: 0.00001}
      """;

  private static final String EXPORT =
      """
      teams: [{team_id: t1, team_alias: search, max_budget: 1000, spend: 40}]
      keys:
        - {token: "%s", key_alias: bot, team_id: t1, models: ["acme/small:1", "Chat (EU) ü"]}
        - {token: "%s", key_alias: spent, team_id: t1, max_budget: 30, spend: 30}
      budgets: [{budget_id: b1, max_budget: 50, budget_duration: 30d}]
      customers: [{user_id: ann, budget_id: b1, spend: 50}]
      tags: [{tag_name: "job:nightly", budget_id: b1, spend: 50}]
      """
          .formatted(Sha256.hex("sk-bot"), Sha256.hex("sk-spent"));

  @TempDir Path folder;

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @Test
  void clientsKeepTheirKeysModelsAndBudgets() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.says("Hello"));
    Client admin = GATEWAY.client();
    CliSession cli = CliSession.of(admin, folder);
    Path config =
        Files.writeString(
            folder.resolve("config.yaml"), CONFIG.replace("ADDRESS", MODEL.outside().url()));
    Path export = Files.writeString(folder.resolve("export.yaml"), EXPORT);
    Path files = folder.resolve("files");
    Path keys = files.resolve(".keys.json");
    assertThat(CliSession.runLocally("import-litellm", config, files, "--keys", export).expect(0))
        .contains("0 not imported");
    assertThat(files.resolve("NOT-IMPORTED.md"))
        .content()
        .contains("count calls as free", "imported-hosted-vllm/large")
        .doesNotContain("imported-hosted-vllm/tts");
    assertThat(CliSession.runLocally("import-litellm", config, files).expect(1))
        .contains("is not empty");
    assertThat(cli.run("keys", "import", keys).expect(1)).contains("lacks the team search");
    cli.run("apply", files).expect(0);
    assertThat(cli.run("keys", "import", keys).expect(0)).contains("2 imported", "spending: 4");

    Client bot = new Client(admin.gateway(), "sk-bot");
    ask(bot, "acme/small:1", "\"user\": \"bo\", \"metadata\": {\"tags\": [\"job:daily\"]}")
        .expect(200);
    assertThat(MODEL.outside().received("/chat/completions").getLast().body())
        .contains("0.25", "\"bo\"")
        .doesNotContain("job:daily");
    ask(bot, "large", "\"n\": 1").expect(403);
    ask(bot, "imported-hosted-vllm/small", "\"n\": 1").expect(403);
    bot.get("/v1/tools").expect(403);
    assertRefusedBy("customer-ann", ask(bot, "acme/small:1", "\"user\": \"ann\""));
    assertRefusedBy(
        "tag-job-nightly", ask(bot, "acme/small:1", "\"tags\": [\"a\", \"job:nightly\"]"));
    assertRefusedBy("customer-ann", ask(bot, "acme/small:1", "\"safety_identifier\": \"ann\""));
    assertThat(ask(bot, "acme/small:1", "\"fallbacks\": [\"large\"]").expect(403).json().toString())
        .contains("takes fallbacks from a route");
    assertOnlyTheAddressChanges(bot, new Client(admin.gateway(), "sk-spent"));
    bot.get("/health/liveliness").expect(200);
    bot.get("/health/readiness").expect(200);
    MODEL.answers(_ -> StubOpenAiModel.streams("Hello"));
    assertThat(
            bot.post(
                    "/v1/messages",
                    "{model: 'acme/small:1', max_tokens: 10, stream: true, messages: [{role: user, content: Hi}]}")
                .expect(200)
                .response()
                .body())
        .contains("\"model\":\"small\"")
        .doesNotContain("acme/small");
    MODEL.answers(_ -> StubOpenAiModel.says("Hello"));
    Client spent = new Client(admin.gateway(), "sk-spent");
    assertRefusedBy("key-search.spent", ask(spent, "acme/small:1", "\"n\": 1"));
    spent.get("/v1/tools").expect(403);

    admin
        .put(
            "/v1/budgets/each",
            "{scope: {team: search, endUser: '*'}, limits: {calls: 1}, period: P1Y}")
        .expect(201);
    assertRefusedBy(
        "each",
        Eventually.get(
            "the user's budget is used up",
            () -> ask(bot, "acme/small:1", "\"user\": \"cy\""),
            it -> it.status() == 429));
    ask(bot, "acme/small:1", "\"user\": \"di\"").expect(200);

    String id =
        admin.get("/v1/keys?principal=service:search/bot").json().at("/items/0/id").asText();
    cli.run("keys", "revoke", id).expect(0);
    assertThat(cli.run("keys", "import", keys).expect(0))
        .contains("0 imported, 2 already known", "spending: 0");
    ask(bot, "acme/small:1", "\"n\": 1").expect(401);
  }

  private static void assertOnlyTheAddressChanges(Client bot, Client spent) throws Exception {
    String hello = "messages: [{role: user, content: Hi}], max_tokens: 9";
    for (String name : List.of("acme/small:1", "Chat%20(EU)%20%C3%BC")) {
      bot.post(
              "/openai/deployments/" + name + "/chat/completions?api-version=1",
              "{model: large, " + hello + "}")
          .expect(200);
    }
    bot.post("/openai/deployments/large/chat/completions", "{model: 'acme/small:1', " + hello + "}")
        .expect(403);
    bot.post("/anthropic/v1/messages", "{model: 'Chat (EU) ü', " + hello + "}").expect(200);
    bot.post("/v1/messages", "{model: 'Chat (US)', " + hello + "}").expect(400);
    assertThat(bot.get("/openai/v1/models").expect(200).json().findValuesAsText("id"))
        .containsExactlyInAnyOrder("acme/small:1", "Chat (EU) ü");
    assertThat(
            bot.get("/model/info")
                .expect(200)
                .json()
                .at("/data/0/model_info/input_cost_per_token")
                .asDouble())
        .isEqualTo(0.01);
    JsonNode info = spent.get("/key/info").expect(200).json().path("info");
    assertThat(List.of(info.path("spend").asInt(), info.path("max_budget").asInt()))
        .containsExactly(30, 30);
    bot.get("/key/info?key=sk-spent").expect(403);
    for (String path :
        List.of(
            "/bedrock/model/m/converse",
            "/vertex_ai/v1/projects/p",
            "/key/generate",
            "/cursor/chat/completions",
            "/v1beta/interactions",
            "/mcp-rest/tools/call",
            "/a,b/mcp",
            "/v1/responses/compact",
            "/gemini/v1beta/models/m:predict",
            "/openai/v1/files")) {
      assertThat(bot.post(path, "{}").expect(404).response().body())
          .contains("endpoint_not_supported");
    }

    Client.Reply reply =
        ask(
                bot,
                "acme/small:1",
                "\"num_retries\": 2, \"cache\": {\"no-cache\": true}, \"api_key\": \"k\", \"litellm_session_id\": \"s1\"")
            .expect(200);
    assertThat(reply.header("Signalbox-Dropped")).isEqualTo("num_retries, api_key");
    assertThat(MODEL.outside().received("/chat/completions").getLast().body())
        .doesNotContain("num_retries", "cache", "api_key", "litellm");
    assertThat(
            ask(bot, "acme/small:1", "\"seed\": 2, \"litellm_session_id\": \"s1\"")
                .header("Signalbox-Thread"))
        .isEqualTo(reply.header("Signalbox-Thread"));
    ask(bot, "acme/small:1", "\"mock_response\": \"Hi\"").expect(400);

    MODEL
        .outside()
        .on(
            "/embeddings",
            it ->
                it.body().contains("task_type")
                    ? RecordingService.Said.json(
                        400, "{\"error\": {\"message\": \"Unknown parameter: task_type\"}}")
                    : RecordingService.Said.json(
                        200,
                        "{\"data\": [{\"index\": 0, \"embedding\": [0.5]}], \"usage\": {\"prompt_tokens\": 1}}"));
    Client.Reply embedded =
        bot.post(
                "/gemini/v1beta/models/acme/small:1:batchEmbedContents",
                "requests: [{taskType: RETRIEVAL_QUERY, content: {parts: [{text: Hi}]}}]")
            .expect(200);
    assertThat(embedded.json().at("/embeddings/0/values/0").asDouble()).isEqualTo(0.5);
    assertThat(embedded.header("Signalbox-Dropped")).isEqualTo("task_type");
    bot.post("/v1beta/models/large:embedContent", "content: {parts: [{text: Hi}]}").expect(403);
  }

  @Test
  void mcpClientsKeepTheirAddressesKeysAndToolNames() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.says("Hello"));
    MODEL.outside().on("/mcp", it -> McpClient.answerAsServer(it.body(), "{type: object}"));
    String servers =
        """
    model_list: [{model_name: eyes, litellm_params: {model: lm_studio/gpt-4o, api_base: "%1$s"}}]
    mcp_servers:
      my_shop: {url: "%1$s/mcp"}
      bank: {url: "%1$s/mcp", disallowed_tools: [pay]}
      local: {transport: stdio, command: node}
    """
            .formatted(MODEL.outside().url());
    String rows =
        """
    teams: [{team_id: t, team_alias: buyers}]
    users: [{user_id: bea}]
    object_permissions: [{object_permission_id: p, mcp_servers: [my_shop, bank]}]
    keys:
      - {token: "%s", team_id: t, object_permission_id: p}
      - {token: "%s", team_id: t, object_permission_id: p, user_id: bea}
      - {token: "%s", team_id: t, user_id: bea}
    """
            .formatted(Sha256.hex("sk-service"), Sha256.hex("sk-person"), Sha256.hex("sk-without"));
    Path config = Files.writeString(folder.resolve("config.yaml"), servers);
    Path export = Files.writeString(folder.resolve("export.yaml"), rows);
    Path files = folder.resolve("files");
    Client admin = GATEWAY.client();
    CliSession cli = CliSession.of(admin, folder);
    CliSession.runLocally("import-litellm", config, files, "--keys", export).expect(0);
    cli.run("apply", files).expect(0);
    cli.run("keys", "import", files.resolve(".keys.json")).expect(0);
    for (String name : List.of("my-shop", "bank")) {
      Eventually.get(
          name + " is up",
          () -> admin.get("/v1/mcp-servers/" + name).json(),
          it -> it.path("health").asText().equals("up"));
    }

    for (String key : List.of("sk-service", "sk-person")) {
      Client client = new Client(admin.gateway(), key);
      assertThat(McpClient.open(client).names("tools/list", "tools", "name"))
          .containsExactly("my_shop-pay");
      McpClient.open(client, "/my_shop/mcp", "2025-06-18", "{}")
          .ask("tools/call", "{name: my_shop-pay, arguments: {by: " + key + "}}");
      McpClient.open(client).ask("tools/call", "{name: bank-pay, arguments: {}}");
      ask(client, "eyes", "\"n\": 1").expect(200);
    }
    McpClient without = McpClient.open(new Client(admin.gateway(), "sk-without"));
    assertThat(without.names("tools/list", "tools", "name")).isEmpty();
    without.ask("tools/call", "{name: my_shop-pay, arguments: {}}");
    assertThat(MODEL.outside().received("/mcp"))
        .filteredOn(it -> it.body().contains("tools/call"))
        .hasSize(2)
        .allMatch(it -> it.body().contains("sk-"));
  }

  @Test
  void importingAgainGivesTheKeyOfATeamsServiceToItsPerson() throws Exception {
    Client admin = GATEWAY.client();
    admin.put("/v1/teams/early", "{members: ['user:eva', 'user:max']}").expect(201);
    String key = "{principal: '%s', team: early, secretHash: '" + Sha256.hex("sk-early") + "'}";
    String id =
        admin
            .post("/v1/keys", key.formatted("service:early/laptop"))
            .expect(201)
            .json()
            .path("id")
            .asText();
    admin.post("/v1/keys", key.formatted("service:early/other")).expect(409);
    admin.post("/v1/keys", key.formatted("user:eva")).expect(201);
    admin.post("/v1/keys", key.formatted("user:max")).expect(409);
    assertThat(admin.get("/v1/keys?principal=user:eva").json().findValuesAsText("id"))
        .containsExactly(id);
  }

  @Test
  void onlyAnAdministratorImportsAKey() throws Exception {
    Client admin = GATEWAY.client();
    admin.put("/v1/teams/led", "{leads: ['user:lea']}").expect(201);
    Client lead =
        new Client(
            admin.gateway(),
            admin.post("/v1/keys", "{principal: 'user:lea'}").json().path("secret").asText());
    String key = "{principal: 'service:led/bot', secretHash: '%s'}";
    assertThat(lead.post("/v1/keys", key.formatted(Sha256.hex("weak"))).problem(403).toString())
        .contains("cannot import");
    assertThat(admin.post("/v1/keys", key.formatted("sk-plain")).problem(422).toString())
        .doesNotContain("sk-plain");
    assertThat(
            admin
                .post("/v1/keys", key.formatted(Sha256.hex("weak")))
                .expect(201)
                .json()
                .has("secret"))
        .isFalse();
  }

  private static void assertRefusedBy(String budget, Client.Reply reply) throws Exception {
    assertThat(reply.expect(429).json().toString()).contains("budget " + budget);
  }

  private static Client.Reply ask(Client client, String model, String field) throws Exception {
    return client.post(
        "/v1/chat/completions",
        "{\"model\": \"%s\", \"max_tokens\": 10, \"messages\": [{\"role\": \"user\", \"content\": \"Hi\"}], %s}"
            .formatted(model, field));
  }
}
