package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code keys} command, which lists API keys. Its subcommands change them. */
@CommandLine.Command(
    name = "keys",
    description = "List, create, rotate or revoke API keys.",
    subcommands = {
      CreateKeyCommand.class,
      KeysCommand.ListKeysCommand.class,
      KeysCommand.RotateKeyCommand.class,
      KeysCommand.RevokeKeyCommand.class
    })
public final class KeysCommand extends AdminCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    return list(client, this);
  }

  private static int list(GatewayClient client, AdminCommand command) throws CliException {
    JsonNode keys = client.get("/v1/keys");
    if (command.wantsJson()) {
      command.showJson(keys);
      return 0;
    }
    TextTable table = new TextTable("ID", "PRINCIPAL", "ROLES", "CREATED", "EXPIRES");
    for (JsonNode key : keys.path("items")) {
      List<String> roles = DisplayFormat.texts(key.path("roles"));
      if (key.path("memberDefault").asBoolean()) {
        roles.add("member (default)");
      }
      table.row(
          key.path("id").asText(),
          key.path("principal").asText(),
          String.join(", ", roles),
          DisplayFormat.dateTime(key.path("createdAt").asText()),
          DisplayFormat.dateTime(key.path("expires").asText("never")));
    }
    table.print(command.output());
    return 0;
  }

  /** Prints only the secret to standard output, so that a script can capture it. */
  static void printNewKey(JsonNode key, AdminCommand command) {
    if (command.wantsJson()) {
      command.showJson(key);
      return;
    }
    TerminalWriter err = TerminalWriter.standardError();
    if (key.hasNonNull("notice")) {
      err.println(AnsiStyle.YELLOW.apply("Note: "), key.path("notice").asText());
    }
    err.println(
        "Created the key %s for %s. Its secret is shown only once:"
            .formatted(key.path("id").asText(), key.path("principal").asText()));
    command.output().println(key.path("secret").asText());
  }

  @CommandLine.Command(name = "list", description = "List the keys without their secrets.")
  static final class ListKeysCommand extends AdminCommand {
    @Override
    protected int execute(GatewayClient client) throws CliException {
      return list(client, this);
    }
  }

  @CommandLine.Command(name = "rotate", description = "Replace a key's secret.")
  static final class RotateKeyCommand extends AdminCommand {
    @Parameters(paramLabel = "ID", description = "The key's ID.")
    private String id = "";

    @Option(
        names = "--overlap",
        paramLabel = "PT1H",
        description = "How long the old secret keeps working (default PT1H).")
    private Optional<String> overlap = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode body = CliJson.object();
      overlap.ifPresent(it -> body.put("overlap", it));
      JsonNode rotated = client.post("/v1/keys/" + CliPathEncoder.encode(id) + "/rotate", body);
      TerminalWriter.standardError()
          .println(
              "The old secret keeps working for ",
              overlap.orElse("one hour"),
              ". `signalbox keys revoke ",
              id,
              "` ends it now.");
      printNewKey(rotated, this);
      return 0;
    }
  }

  @CommandLine.Command(name = "revoke", description = "Revoke a key.")
  static final class RevokeKeyCommand extends AdminCommand {
    @Parameters(paramLabel = "ID", description = "The key's ID.")
    private String id = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      client.delete("/v1/keys/" + CliPathEncoder.encode(id));
      if (isJsonOutput()) {
        printJson(CliJson.object().put("id", id).put("revoked", true));
      } else {
        out.println("Revoked the key ", id, ".");
      }
      return 0;
    }
  }
}
