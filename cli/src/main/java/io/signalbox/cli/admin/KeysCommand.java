package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.ServerCommand;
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
    description = "List, create, import, rotate or revoke API keys.",
    subcommands = {
      CreateKeyCommand.class,
      ImportKeysCommand.class,
      KeysCommand.ListKeysCommand.class,
      KeysCommand.RotateKeyCommand.class,
      KeysCommand.RevokeKeyCommand.class
    })
public final class KeysCommand extends ServerCommand {
  @CommandLine.Mixin private KeyFilterOptions filter = new KeyFilterOptions();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    return list(client, filter, this);
  }

  /** The options that select keys. */
  static final class KeyFilterOptions {
    @Option(
        names = "--principal",
        paramLabel = "ID",
        description = "Only the keys of this principal, such as user:carol.")
    private Optional<String> principal = Optional.empty();

    @Option(
        names = "--team",
        paramLabel = "NAME",
        description = "Only the keys that this team pays for.")
    private Optional<String> team = Optional.empty();

    @Option(
        names = "--search",
        paramLabel = "TEXT",
        description = "A part of the key's ID, name or principal.")
    private Optional<String> search = Optional.empty();

    @Option(names = "--mine", description = "Only your own keys, which needs no permission.")
    private boolean mine;

    /** Returns all pages as one, with the notes on keys that cannot be read. */
    JsonNode fetch(GatewayClient client) throws CliException {
      String path = mine ? "/v1/me/keys" : "/v1/keys";
      QueryString query =
          QueryString.empty().with("principal", principal).with("team", team).with("q", search);
      ObjectNode all = (ObjectNode) client.get(path + query.text());
      while (all.has("nextCursor")) {
        Optional<String> cursor = Optional.of(all.remove("nextCursor").asText());
        JsonNode page = client.get(path + query.with("cursor", cursor).text());
        page.path("items").forEach(it -> all.withArrayProperty("items").add(it));
        page.path("unreadable").forEach(it -> all.withArrayProperty("unreadable").add(it));
        page.optional("nextCursor").ifPresent(it -> all.set("nextCursor", it));
      }
      return all;
    }
  }

  private static int list(GatewayClient client, KeyFilterOptions filter, ServerCommand command)
      throws CliException {
    JsonNode keys = filter.fetch(client);
    if (command.isJsonOutput()) {
      command.printJson(keys);
      return 0;
    }
    TextTable table =
        new TextTable(
            "ID", "PRINCIPAL", "ROLES", "CREATED", "EXPIRES", "LAST USED", "TEAM", "NAME");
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
          DisplayFormat.dateTime(key.path("expires").asText("never")),
          DisplayFormat.dateTime(key.path("lastUsedAt").asText("-")),
          key.path("team").asText(),
          key.path("name").asText());
    }
    table.print(command.out);
    return 0;
  }

  /** Prints only the secret to standard output, so that a script can capture it. */
  static void printNewKey(JsonNode key, ServerCommand command) {
    if (command.isJsonOutput()) {
      command.printJson(key);
      return;
    }
    TerminalWriter err = TerminalWriter.standardError();
    if (key.hasNonNull("notice")) {
      err.println(AnsiStyle.YELLOW.apply("Note: "), key.path("notice").asText());
    }
    err.printFields(key, "Created the key {id} for {principal}. Its secret is shown only once:");
    command.out.println(key.path("secret").asText());
  }

  @CommandLine.Command(name = "list", description = "List the keys without their secrets.")
  static final class ListKeysCommand extends ServerCommand {
    @CommandLine.Mixin private KeyFilterOptions filter = new KeyFilterOptions();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      return list(client, filter, this);
    }
  }

  @CommandLine.Command(name = "rotate", description = "Replace a key's secret.")
  static final class RotateKeyCommand extends ServerCommand {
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
              "The old secret keeps working for %s. `signalbox keys revoke %s` ends it now."
                  .formatted(overlap.orElse("one hour"), id));
      printNewKey(rotated, this);
      return 0;
    }
  }

  @CommandLine.Command(name = "revoke", description = "Revoke a key.")
  static final class RevokeKeyCommand extends ServerCommand {
    @Parameters(paramLabel = "ID", description = "The key's ID.")
    private String id = "";

    @Option(
        names = "--mine",
        description = "Revoke one of your own keys, which needs no permission.")
    private boolean mine;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      client.delete((mine ? "/v1/me/keys/" : "/v1/keys/") + CliPathEncoder.encode(id));
      return showLine(
          CliJson.object().put("id", id).put("revoked", true), "Revoked the key ", id, ".");
    }
  }
}
