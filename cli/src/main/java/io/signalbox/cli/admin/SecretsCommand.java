package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import java.io.Console;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code secrets} command, which lists the names of secrets. Its subcommand stores one. */
@CommandLine.Command(
    name = "secrets",
    description = "List secrets, or store one.",
    subcommands = SecretsCommand.SetSecretCommand.class)
public final class SecretsCommand extends AdminCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    return printItems(
        client.getAll("/v1/secrets"),
        "There are no secrets. Store one with `signalbox secrets set NAME`.",
        "name",
        "source");
  }

  static JsonNode store(GatewayClient client, String name, String value) throws CliException {
    return client.put(
        "/v1/secrets/" + CliPathEncoder.encode(name), CliJson.object().put("value", value));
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
  static final class SetSecretCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "The secret's name.")
    private String name = "";

    @Option(
        names = "--from-env",
        paramLabel = "VARIABLE",
        description = "The environment variable that holds the value.")
    private Optional<String> variable = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode stored =
          store(client, name, variable.isPresent() ? readVariable(variable.get()) : readValue());
      if (isJsonOutput()) {
        printJson(stored);
      } else {
        out.println("Stored the secret ", name, ".");
      }
      return 0;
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
}
