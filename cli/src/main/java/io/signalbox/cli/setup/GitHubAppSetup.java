package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.PollDelay;
import io.signalbox.cli.TerminalWriter;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Option;

/**
 * Creates the GitHub App and waits for its installation. The stored App is the only record of
 * progress, so a later attempt continues from there. Its secrets go only to the gateway.
 */
final class GitHubAppSetup {
  private static final String HOOK = "compliance";
  private static final String HOOK_SECRET = "compliance-webhook";
  private static final int STORE_ATTEMPTS = 20;

  @Option(
      names = "--account",
      paramLabel = "LOGIN",
      description = "The organisation or personal account on GitHub.")
  private Optional<String> account = Optional.empty();

  @Option(
      names = "--github-url",
      paramLabel = "URL",
      description = "GitHub's address, by default https://github.com.")
  private Optional<String> githubUrl = Optional.empty();

  @Option(
      names = "--public-url",
      paramLabel = "URL",
      description =
          "The address at which GitHub reaches the gateway. The default is the gateway's public-url, or its own address if GitHub is on this machine.")
  private Optional<String> publicUrl = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The local port of the page that leads to GitHub, for forwarding over SSH. The default is any free port.")
  private int port;

  @Option(
      names = "--code",
      paramLabel = "CODE",
      description =
          "The code in the browser's address, if the command was not running when GitHub created the App.")
  private Optional<String> code = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "PT1H",
      description = "How long to wait for each step in the browser (default PT1H).")
  private Duration timeout = Duration.ofHours(1);

  /** Returns whether the gateway has its own credentials and webhook, and so needs no App. */
  static boolean isManual(SetupGateway gateway) throws CliException {
    return !exists(gateway)
        && gateway.hasCredentials("github")
        && gateway.client().getAll("/v1/hooks").stream()
            .anyMatch(
                it ->
                    it.has("path")
                        && it.path("type").asText().equals("github")
                        && !it.path("secret").asText().equals(HOOK_SECRET));
  }

  static boolean exists(SetupGateway gateway) throws CliException {
    return gateway.find(SetupGateway.accountPath("github")).isPresent();
  }

  /**
   * Asks for what the options leave open, and finds the mistakes that would leave a useless App.
   */
  ManifestPage.Proposal propose(SetupGateway gateway, SetupDialog dialog, String tenant)
      throws CliException {
    String address =
        githubUrl.isPresent() || account.isPresent()
            ? githubUrl.orElse(GitHubSite.HOSTED)
            : dialog.ask("What is GitHub's address?", "--github-url", GitHubSite.HOSTED);
    var site = new GitHubSite(SetupGateway.parseUrl(address, "--github-url"));
    if (site.isHosted() && !site.url().getPath().isEmpty()) {
      throw CliException.local(
          "GitHub's address has a path.", "Give only the host, such as " + GitHubSite.HOSTED + ".");
    }
    String login =
        account.isPresent()
            ? account.get()
            : dialog.ask(
                "Which organisation or personal account owns the repositories?", "--account", "");
    if (!login.matches("[\\w-]{1,39}")) {
      throw CliException.local(
          "\"" + login + "\" is not the name of an account.",
          "Give only the owner, such as acme. You choose the repositories on GitHub.");
    }
    URI own = URI.create(gateway.client().url());
    boolean isLocal = GitHubSite.isLoopback(site.url());
    String reachable =
        isLocal
            ? own.toString()
            : gateway
                .findPublicUrl()
                .map(URI::toString)
                .orElse(GitHubSite.isLoopback(own) ? "" : own.toString());
    URI target =
        SetupGateway.parseUrl(
            publicUrl.isPresent() || isLocal
                ? publicUrl.orElse(reachable)
                : dialog.ask(
                    "At which address does GitHub reach the gateway?", "--public-url", reachable),
            "--public-url");
    String hookPath = "/v1/hooks/" + (tenant.equals("default") ? "" : tenant + "/") + HOOK;
    if (!isLocal && GitHubSite.isLoopback(target)) {
      throw CliException.local(
          "GitHub cannot send webhooks to " + target + ", which is on this machine.",
          "Let a proxy or a tunnel with TLS forward POST "
              + hookPath
              + " to the gateway, and pass its address as --public-url.");
    }
    if (gateway
        .find("/v1/hooks/" + HOOK)
        .filter(it -> !it.path("secret").asText().equals(HOOK_SECRET))
        .isPresent()) {
      throw CliException.local(
          "The hook \"" + HOOK + "\" exists for another purpose.", "Give that hook another name.");
    }
    String type = site.findAccountType(login);
    if (type.isEmpty()) {
      TerminalWriter.warn(
          "GitHub does not show the account " + login + " to the public. Check its spelling.");
    }
    return new ManifestPage.Proposal(site, login, type, target, hookPath);
  }

  void create(SetupGateway gateway, SetupDialog dialog, ManifestPage.Proposal proposal)
      throws CliException {
    // GitHub shows the secrets once, so a gateway that cannot store any must fail before that.
    if (gateway.find("/v1/secrets/" + HOOK_SECRET).isEmpty()) {
      storeHookSecret(gateway, UUID.randomUUID().toString());
    }
    ManifestPage.CodeHandler store =
        received -> {
          JsonNode app = proposal.site().convert(received);
          requireOwner(
              app,
              Optional.of(proposal.account()),
              "Delete that App on GitHub, sign in to the right account, and run the command again.");
          store(gateway, proposal.site(), app);
          dialog.say(
              "Created the App ", app.path("name").asText(), ". The gateway holds its secrets.");
          return installUrl(app);
        };
    if (code.isPresent()) {
      store.accept(code.get());
      return;
    }
    try (var page = new ManifestPage(proposal, port)) {
      dialog.say("Open this address in a browser on this machine to create the GitHub App:");
      dialog.say("  ", page.url());
      page.await(timeout, store);
    }
  }

  /** A gateway that is restarting must not cost the App its key. */
  private static void store(SetupGateway gateway, GitHubSite site, JsonNode app)
      throws CliException {
    // Each field of a secret needs four characters.
    ObjectNode fields =
        CliJson.object().put("id", String.format(Locale.ROOT, "%04d", app.path("id").asLong()));
    fields.set("key", app.path("pem"));
    for (int attempt = 1; ; attempt++) {
      try {
        storeHookSecret(gateway, app.path("webhook_secret").asText());
        gateway.storeAccount("github", site.api(), fields);
        ensureHook(gateway);
        return;
      } catch (CliException e) {
        if (attempt == STORE_ATTEMPTS || (e.status() / 100 == 4 && e.status() != 429)) {
          throw e.withHint(
              "Run the command again. If it starts with a new App, first delete "
                  + app.path("html_url").asText()
                  + ", whose key is then lost.");
        }
        PollDelay.sleep(Duration.ofSeconds(3));
      }
    }
  }

  private static void storeHookSecret(SetupGateway gateway, String value) throws CliException {
    gateway.client().put("/v1/secrets/" + HOOK_SECRET, CliJson.object().put("value", value));
  }

  private static void ensureHook(SetupGateway gateway) throws CliException {
    if (gateway.find("/v1/hooks/" + HOOK).isEmpty()
        && gateway.find("/v1/secrets/" + HOOK_SECRET).isPresent()) {
      gateway
          .client()
          .put(
              "/v1/hooks/" + HOOK,
              CliJson.object().put("type", "github").put("secret", HOOK_SECRET));
    }
  }

  /** Returns the App once it is installed on a repository. */
  JsonNode awaitInstallation(SetupGateway gateway, SetupDialog dialog) throws CliException {
    ensureHook(gateway);
    long deadline = System.nanoTime() + timeout.toNanos();
    JsonNode app = describe(gateway);
    requireOwner(app, account, "A tenant has one App. Use another tenant for another account.");
    if (app.path("repositories").isEmpty()) {
      dialog.say("Install the App on the repositories that it is to review:");
      dialog.say("  ", installUrl(app));
    }
    for (int round = 1; app.path("repositories").isEmpty(); round++) {
      if (System.nanoTime() - deadline > 0) {
        throw CliException.local(
            "The App is not installed on any repository.",
            "Install it, and run the command again.");
      }
      PollDelay.sleep(Duration.ofSeconds(Math.min(round, 10)));
      app = describe(gateway);
    }
    dialog.say(
        "The App ",
        app.path("name").asText(),
        " is installed on ",
        app.path("repositories").size() == 1
            ? app.at("/repositories/0").asText()
            : app.path("repositories").size() + " repositories",
        ".");
    return app;
  }

  static JsonNode describe(SetupGateway gateway) throws CliException {
    try {
      return gateway.call("github.get-app", CliJson.object());
    } catch (CliException e) {
      throw e.withHint(
          "Remove the cause, and run the command again. If the App no longer exists, first run `signalbox resources delete secret builtin-github`.");
    }
  }

  /** Says how GitHub must reach the gateway, and whether it did the last time. */
  void reportWebhook(JsonNode app, SetupDialog dialog) {
    String url = app.at("/webhook/url").asText();
    JsonNode last = app.at("/webhook/lastDelivery");
    if (url.isEmpty()) {
      TerminalWriter.warn(
          "The App has no webhook, so new pull requests are reviewed only if their repository has one.");
      return;
    }
    dialog.say("GitHub must reach the gateway with POST ", url, ". It needs no other path.");
    if (last.isMissingNode()) {
      dialog.say("GitHub lists no recent delivery. Run the command again later to check that.");
    } else if (last.path("status_code").asInt() / 100 == 2) {
      dialog.say("Its last delivery arrived.");
    } else {
      TerminalWriter.warn(
          "GitHub's last delivery failed (%s), so new pull requests are not reviewed. Forward that address to the gateway, or change it in the App's settings. Then run the command again."
              .formatted(last.path("status").asText()));
    }
    if (publicUrl.filter(it -> !url.startsWith(it.replaceAll("/+$", "") + "/")).isPresent()) {
      TerminalWriter.warn(
          "--public-url applies only to a new App. Change the webhook's address in the App's settings.");
    }
  }

  private static void requireOwner(JsonNode app, Optional<String> expected, String remedy)
      throws CliException {
    String owner = app.at("/owner/login").asText();
    if (expected.isPresent() && !expected.get().equalsIgnoreCase(owner)) {
      throw CliException.local(
          "The App %s belongs to %s, so it cannot be installed on %s."
              .formatted(app.path("html_url").asText(), owner, expected.get()),
          remedy);
    }
  }

  private static String installUrl(JsonNode app) {
    return app.path("html_url").asText() + "/installations/new";
  }
}
