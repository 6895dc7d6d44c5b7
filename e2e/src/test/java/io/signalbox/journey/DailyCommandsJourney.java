package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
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
