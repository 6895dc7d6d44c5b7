package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code secrets} command, which lists the names of secrets. Its subcommands store or reserve
 * one.
 */
@CommandLine.Command(
    name = "secrets",
    description = "List secrets, or store or reserve one.",
    subcommands = {
      SecretsCommand.SetSecretCommand.class,
      SecretsCommand.ReserveSecretCommand.class
    })
public final class SecretsCommand extends ServerCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    var stored = client.getAll("/v1/secrets").stream();
    List<JsonNode> shown = stored.map(it -> isJsonOutput() ? it : withOriginsAsText(it)).toList();
    String whenEmpty = "There are no secrets. Store one with `signalbox secrets set NAME`.";
    return printItems(shown, whenEmpty, "name", "source", "origins");
  }

  static JsonNode store(GatewayClient client, String name, String value, List<String> origins)
      throws CliException {
    ObjectNode body = CliJson.object().put("value", value);
    origins.forEach(it -> body.withArrayProperty("origins").add(it));
    return client.put("/v1/secrets/" + CliPathEncoder.encode(name), body);
  }

  private static JsonNode withOriginsAsText(JsonNode secret) {
    return secret
        .<ObjectNode>deepCopy()
        .put("origins", String.join(" ", DisplayFormat.texts(secret.path("origins"))));
  }

  static String readVariable(String variable) throws CliException {
    if (!variable.matches("[A-Za-z_]\\w*")) {
      // The text is not repeated, because it is probably the secret itself.
      throw CliException.local(
          "The option needs the name of an environment variable, not its value.",
          "Leave out the dollar sign before the name.");
    }
    String value = System.getenv().getOrDefault(variable, "");
    if (value.isBlank()) {
      throw CliException.local(
          "The environment variable that should hold the secret is not set.",
          "Export it first, and give its name without a dollar sign.");
    }
    InputReader.requireDecoded(value, "The variable " + variable);
    return value;
  }

  /** The value is never an argument, because other users and the shell's history would see it. */
  @CommandLine.Command(
      name = "set",
      description = "Store a secret from a prompt, from standard input or from a variable.")
  static final class SetSecretCommand extends ServerCommand {
    @Parameters(paramLabel = "NAME", description = "The secret's name.")
    private String name = "";

    @Option(
        names = "--from-env",
        paramLabel = "VARIABLE",
        description = "The environment variable that holds the value.")
    private Optional<String> variable = Optional.empty();

    @Option(
        names = "--origin",
        paramLabel = "ORIGIN",
        description =
            "Send the secret only to this origin, such as https://api.example.com. Repeatable.")
    private List<String> origins = new ArrayList<>();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String value = variable.isPresent() ? readVariable(variable.get()) : readValue();
      JsonNode stored = store(client, name, value, origins);
      return showLine(stored, "Stored the secret ", name, ".");
    }

    private static String readValue() throws CliException {
      Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
      if (console.isEmpty()) {
        return InputReader.readFile("-");
      }
      char[] typed = console.get().readPassword("Value (not shown): ");
      return typed == null ? "" : new String(typed);
    }
  }

  @CommandLine.Command(
      name = "reserve",
      description =
          "Let only the named tools use a secret, a configured credential or a data source.")
  static final class ReserveSecretCommand extends ServerCommand {
    @Parameters(
        paramLabel = "NAME",
        description = "The name of the secret, credential or data source.")
    private String name = "";

    @Option(
        names = "--tools",
        required = true,
        split = ",",
        paramLabel = "TOOL",
        description = "The tools that may use it, such as 'shop.*'. They replace the earlier list.")
    private List<String> tools = new ArrayList<>();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode body = CliJson.object();
      tools.stream().map(String::strip).forEach(body.putArray("tools")::add);
      JsonNode saved = client.put("/v1/reservations/" + CliPathEncoder.encode(name), body);
      if (!isJsonOutput()) {
        printWarnings(saved);
      }
      return showLine(saved, "Reserved ", name, " for ", String.join(", ", tools), ".");
    }
  }
}
