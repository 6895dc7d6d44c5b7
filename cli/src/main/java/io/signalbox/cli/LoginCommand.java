package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code login} command. It prints the steps for the person to standard error and the coding
 * agents' settings to standard output. Only {@code --print-key} prints the key.
 */
@Command(
    name = "login",
    description = {
      "Sign in through the browser and store a personal key.",
      "The key and the server's address are stored in login.json in the data folder, with mode 600. To sign out, revoke the key in the console and delete the file."
    })
final class LoginCommand extends ServerCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  @Option(
      names = "--team",
      paramLabel = "TEAM",
      description =
          "The team that pays for the key's calls. Otherwise you choose it in the browser.")
  private Optional<String> team = Optional.empty();

  @Option(names = "--name", paramLabel = "NAME", description = "The name of the key.")
  private String name = "signalbox login (" + System.getProperty("user.name") + ")";

  @Option(names = "--print-key", description = "Print the stored key instead of signing in.")
  private boolean printKey;

  private final TerminalWriter err = TerminalWriter.standardError();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    Path data = connection().dataDirectory();
    if (printKey) {
      Optional<StoredLogin> stored = StoredLogin.read(data);
      if (stored.isEmpty()) {
        throw CliException.local(
            "No login is stored in " + data + ".", "Run `signalbox login` first.");
      }
      out.println(stored.get().key());
      return 0;
    }
    JsonNode key;
    // The key of another server, such as the local admin key, must not reach this one.
    try (GatewayClient anonymous = new GatewayClient(URI.create(client.url()), Optional.empty())) {
      key = awaitKey(anonymous);
    }
    StoredLogin login = new StoredLogin(client.url(), key.path("secret").asText());
    try {
      login.write(data);
    } catch (IOException e) {
      String remedy =
          "Choose another folder with --data, and revoke the unused key {id} in the console.";
      throw CliException.local(
          "The key cannot be stored in " + data + ": " + e, JsonText.fill(key, remedy));
    }
    String inTeam = key.has("team") ? " in the team " + key.path("team").asText() : "";
    Path file = StoredLogin.file(data);
    err.printFields(key, "Signed in as {principal}%s. The key is stored in %s.", inTeam, file);
    if (Files.exists(data.resolve("admin.key"))) {
      err.println(
          "Commands to this server now use that key. Delete the file to use admin.key again.");
    }
    if (!System.getenv().getOrDefault("SIGNALBOX_KEY", "").isBlank()) {
      err.println("SIGNALBOX_KEY is set and takes precedence. Unset it to use this login.");
    }
    try (GatewayClient person =
        new GatewayClient(URI.create(login.url()), Optional.of(login.key()))) {
      List<String> models = listModels(person);
      if (isJsonOutput()) {
        ObjectNode json = key.<ObjectNode>deepCopy().put("url", login.url()).without("secret");
        models.forEach(json.putArray("models")::add);
        printJson(json);
      } else if (models.isEmpty()) {
        out.println(
            "The gateway lists no model for you yet. Ask your team's lead or an administrator.");
      } else {
        String launcher =
            CodingAgentSettings.quote(ConnectionOptions.home().resolve("signalbox").toString());
        String printKeyCommand = launcher + " login --print-key" + connection().dataOption();
        CodingAgentSettings.describe(login.url(), printKeyCommand, models)
            .lines()
            .forEach(out::println);
      }
    }
    return 0;
  }

  private JsonNode awaitKey(GatewayClient client) throws CliException {
    ObjectNode request = CliJson.object().put("name", name);
    team.ifPresent(it -> request.put("team", it));
    JsonNode login = client.query("/v1/logins", request);
    String code = login.path("code").asText();
    err.println("Open this address in a browser, on any device:");
    err.println("  ", login.path("url").asText(), "?code=", code);
    err.println("Confirm the code ", code, " there within five minutes.");
    JsonNode secret = CliJson.object().put("secret", login.path("secret").asText());
    int failures = 0;
    while (true) {
      PollDelay.sleep(POLL_INTERVAL);
      try {
        JsonNode key = client.query("/v1/logins/redeem", secret);
        if (key.has("secret")) {
          return key;
        }
      } catch (CliException e) {
        // A node that restarts does not end the login, which every node can complete.
        if ((e.status() > 0 && e.status() < 500) || ++failures > 30) {
          throw e.withHint("Run `signalbox login` again.");
        }
      }
    }
  }

  /** A person without any permission may not even list the models. */
  private static List<String> listModels(GatewayClient person) throws CliException {
    JsonNode models = person.getUnless(403, "/v1/models").orElseGet(CliJson::object).path("data");
    var ids = models.valueStream().map(it -> it.path("id").asText());
    return ids.filter(it -> !it.startsWith("agent:")).toList();
  }
}
