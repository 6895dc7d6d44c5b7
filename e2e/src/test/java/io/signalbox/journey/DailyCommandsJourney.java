package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Takes an empty gateway to a governed model call and an approved tool call with the CLI alone. */
class DailyCommandsJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());

  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @TempDir Path folder;

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @Test
  void aTeamGetsAKeyWithTwoModelsAndABudgetAndItsCallsCanBeRead() throws Exception {
    CliSession cli = CliSession.of(GATEWAY.client(), folder);
    MODEL.answers(_ -> StubOpenAiModel.says("It ships today."));
    MODEL
        .outside()
        .on("/models", _ -> RecordingService.Said.json(200, "{\"data\": [{\"id\": \"small\"}]}"));
    assertThat(
            cli.run(
                    "providers",
                    "add",
                    "acme",
                    "--base-url",
                    MODEL.outside().url(),
                    "--price",
                    "small=10000/10000")
                .expect(0))
        .contains("acme/small");
    cli.run("providers", "add", "acme", "--price", "other=1/1").expect(0);
    try (RecordingService refusing =
        RecordingService.open().on("/models", _ -> RecordingService.Said.json(401, "{}"))) {
      assertThat(cli.run("providers", "add", "acme", "--base-url", refusing.url()).expect(1))
          .contains("is unchanged");
    }
    assertThat(cli.run("providers").expect(0))
        .contains(MODEL.outside().url())
        .doesNotContain("trial-");
    cli.run("keys", "create", "wide", "--models", "acme/small", "--roles", "member").expect(1);
    assertThat(cli.run("providers", "add", "antropic").expect(1)).contains("is not a kind");

    String created =
        cli.run(
                "keys",
                "create",
                "support",
                "--models",
                "acme/small,acme/unpriced",
                "--budget",
                "2/month")
            .expect(0);
    assertThat(created)
        .contains("does not list the model acme/unpriced")
        .doesNotContain("model acme/small");
    Client team =
        new Client(GATEWAY.client().gateway(), created.strip().lines().toList().getLast());
    ask(team, "acme/other").expect(403);
    assertThat(ask(team, "acme/unpriced").json().toString()).contains("model_not_priced");
    ask(team, "acme/small").expect(200);

    assertThat(cli.run("calls", "last").expect(0))
        .containsSubsequence(
            "user:", "Where is my order?", "assistant:", "It ships today.", "acme/small", "$1.00");
    assertThat(cli.run("usage", "--by", "team").expect(0))
        .containsSubsequence("support", "Total: $1.00");
    assertThat(cli.run("usage", "--by", "team", "--csv").expect(0)).contains("\nsupport,1,");
    assertThat(cli.run("keys", "create", "support/bot", "--budget", "9/month").expect(1))
        .contains("exists with other limits");
    assertThat(cli.run("keys").expect(0)).contains("service:support").doesNotContain("support/bot");

    cli.run("keys", "revoke", find("Created the key (\\S+)", created)).expect(0);
    Eventually.get("the key is revoked", () -> ask(team, "acme/small").status(), it -> it == 401);
  }

  @Test
  void anImportedOperationIsCalledOnlyAfterItsApproval() throws Exception {
    CliSession cli = CliSession.of(GATEWAY.client(), folder);
    try (RecordingService shop =
        RecordingService.open().on("/refunds", _ -> RecordingService.Said.json(200, "{}"))) {
      Path document =
          Files.writeString(
              folder.resolve("shop.yaml"),
              "{openapi: 3.1.0, paths: {/refunds: {post: {operationId: refund}}}}");
      cli.run(
              "import-openapi",
              "shop",
              document,
              "--base-url",
              shop.url(),
              "--operations",
              "refund",
              "--require-approval",
              "refund")
          .expect(0);
      String key =
          cli.run("keys", "create", "desk", "--tools", "shop.*")
              .expect(0)
              .strip()
              .lines()
              .toList()
              .getLast();
      Client desk = new Client(GATEWAY.client().gateway(), key);
      ask(desk, "acme/small").expect(403);
      desk.post("/v1/tools/echo/call", "{}").expect(403);
      CliSession deskCli = CliSession.of(desk, folder.resolve("desk"));
      String approval =
          find("signalbox approve (\\S+)", deskCli.run("call", "shop.refund").expect(0));
      assertThat(shop.received("/refunds")).isEmpty();

      cli.run("approve", approval).expect(0);

      Eventually.get("the refund arrives", () -> shop.received("/refunds"), it -> it.size() == 1);

      Files.writeString(
          document,
          "{openapi: 3.1.0, paths: {/refunds: {post: {operationId: refund}, delete: {operationId: wipe}}}}");
      assertThat(cli.run("import-openapi", "shop", document, "--operations", "*").expect(0))
          .contains("The new destructive tool shop.wipe needs approval by role:admin.");
      assertThat(deskCli.run("call", "shop.wipe").expect(0)).contains("signalbox approve");
      assertThat(shop.received("/refunds")).hasSize(1);
    }
  }

  @Test
  void aProviderWidePriceListsAKeysModelsAndTheLastCallIsShownAlone() throws Exception {
    CliSession cli = CliSession.of(GATEWAY.client(), folder);
    MODEL.answers(_ -> StubOpenAiModel.says("It ships today."));
    MODEL.outside().on("/models", _ -> RecordingService.Said.json(200, "{\"data\": []}"));
    // Any variable serves as the key, because the stub accepts every key.
    Object[] add = {
      "providers",
      "add",
      "own",
      "--base-url",
      MODEL.outside().url(),
      "--price",
      "*=1/1",
      "--key-env",
      "HOME"
    };
    assertThat(cli.run(add).expect(0)).contains("Stored the key in the secret own-api-key.");
    add[add.length - 1] = "PATH";
    assertThat(cli.run(add).expect(0)).contains("Replaced the key in the secret own-api-key.");
    String created = cli.run("keys", "create", "lab", "--models", "own/a,own/b").expect(0);
    assertThat(created).doesNotContain("warning");
    Client lab = new Client(GATEWAY.client().gateway(), created.strip().lines().toList().getLast());
    assertThat(lab.get("/v1/models").json().findValuesAsText("id"))
        .containsExactly("own/a", "own/b");

    GATEWAY
        .client()
        .put(
            "/v1/guardrails/mail",
            "{checks: [{detector: personal, 'on': [input], action: redact}]}");
    for (String model : List.of("own/a", "own/b")) {
      lab.post(
              "/v1/chat/completions",
              "{model: '%s', messages: [{role: user, content: 'Write to ada@example.com'}]}"
                  .formatted(model))
          .expect(200);
    }
    cli.run("delete", "guardrail", "mail").expect(0);
    assertThat(cli.run("calls", "last", "--key", "lab").expect(0))
        .containsSubsequence(
            "ada@example.com", "own/b", "guardrail mail", "received a pseudonym", "sent before")
        .doesNotContain("own/a", "cache");
    assertThat(cli.run("keys", "create", "user:ann", "--roles", "approver").expect(0))
        .contains("makes its holder an approver")
        .doesNotContain("not defined");
  }

  @Test
  void anMcpServerThatRefusesTheGatewayIsReported() throws Exception {
    CliSession cli = CliSession.of(GATEWAY.client(), folder);
    try (RecordingService crm =
        RecordingService.open().on("/mcp", _ -> RecordingService.Said.json(401, "{}"))) {
      Path file =
          Files.writeString(
              folder.resolve("crm.yaml"),
              "{kind: mcp-server, name: crm, spec: {transport: http, url: '%s/mcp'}}"
                  .formatted(crm.url()));
      for (String output :
          List.of(
              cli.run("apply", file).expect(0),
              cli.run("list", "mcp-servers").expect(0),
              cli.run("get", "mcp-server", "crm").expect(0))) {
        assertThat(output).contains("not connected mcp-server crm", "names no secret");
      }
      assertThat(cli.run("call", "crm.lookup").expect(1))
          .contains("signalbox resources list mcp-servers");
      cli.run("delete", "mcp-server", "crm").expect(0);
    }
  }

  @Test
  void anImportShowsAnExampleCallAndInvalidArgumentsAreExplained() throws Exception {
    CliSession cli = CliSession.of(GATEWAY.client(), folder);
    Path document =
        Files.writeString(
            folder.resolve("tea.yaml"),
            """
            {openapi: 3.1.0, paths: {/orders: {post: {operationId: order, requestBody: {
              required: true,
              content: {application/json: {schema: {properties: {item: {type: string}}}}}}}}}}
            """);
    assertThat(
            cli.run(
                    "import-openapi",
                    "tea",
                    document,
                    "--base-url",
                    MODEL.outside().url(),
                    "--require-approval",
                    "write,destructive")
                .expect(0))
        .contains("signalbox call tea.order '{\"body\":{\"item\":\"...\"}}'");

    assertThat(cli.run("call", "tea.order", "{\"body\":{\"item\":\"...\"}}").expect(0))
        .contains("signalbox approve");

    assertThat(cli.run("call", "tea.order", "{\"item\": \"tea\"}").expect(1))
        .contains("The arguments do not fit", "body")
        .doesNotContain("signalbox approve", "Invalid arguments");
    String failed =
        Eventually.get(
            "the run is listed",
            () ->
                cli.run("runs", "--all", "--status", "faulted", "--limit", "1", "--json").expect(0),
            it -> it.contains("call-tool"));
    assertThat(cli.run("why", find("\"id\"\\s*:\\s*\"([^\"]+)", failed)).text())
        .contains("body", "Correct the arguments");
  }

  private static Client.Reply ask(Client client, String model) throws Exception {
    return client.post(
        "/v1/chat/completions",
        "{model: '%s', max_tokens: 10, messages: [{role: user, content: 'Where is my order?'}]}"
            .formatted(model));
  }

  private static String find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().findFirst().orElseThrow().group(1);
  }
}
