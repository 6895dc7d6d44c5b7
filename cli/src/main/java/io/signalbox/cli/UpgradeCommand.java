package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.cluster.FormatLevel;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code upgrade} command, which shows whether an upgrade is finalized, or finalizes it. */
@CommandLine.Command(
    name = "upgrade",
    description = {
      "Show whether an upgrade is finalized, or finalize it.",
      "Both need an operator's key.",
      "See docs/operations/upgrades.md#finalize."
    },
    subcommands = UpgradeCommand.FinalizeCommand.class,
    modelTransformer = UpgradeCommand.CheckHelp.class)
final class UpgradeCommand extends ServerCommand {
  static final String PATH = "/v1/cluster/upgrade";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode upgrade = client.get(PATH);
    warnIfOlder(upgrade, "");
    return showLine(upgrade, describe(upgrade));
  }

  /**
   * Warns if the server predates this command, because its answers then look like those of a
   * finished upgrade.
   *
   * @param version the server's version, or empty if it is unknown
   */
  static void warnIfOlder(JsonNode upgrade, String version) {
    if (upgrade.path("newestLevel").asInt(FormatLevel.NEWEST) < FormatLevel.NEWEST
        || VersionProvider.isOlder(version, VersionProvider.VERSION)) {
      TerminalWriter.warn(
          "The running server is an older release than this command, so it has not been upgraded. To upgrade it, stop it and start it with this release.");
    }
  }

  static String describe(JsonNode upgrade) {
    int level = upgrade.path("level").asInt();
    if (upgrade.path("finalized").asBoolean()) {
      return "The cluster is at format level " + level + ". There is nothing left to finalize.";
    }
    List<String> older = DisplayFormat.texts(upgrade.path("olderNodes"));
    String nextStep =
        older.isEmpty() ? "Run" : "Upgrade " + String.join(", ", older) + ", and then run";
    return "The upgrade is not finalized, so the cluster still writes format level %d and can be rolled back. %s `signalbox upgrade finalize` to move to level %d."
        .formatted(level, nextStep, upgrade.path("newestLevel").asInt());
  }

  /** Adds the upgrade check to the status. It is empty if the server cannot give it. */
  static void addCheck(GatewayClient client, JsonNode upgrade) {
    if (upgrade instanceof ObjectNode status) {
      client
          .getOrEmpty(PATH + "?check=true")
          .optional("check")
          .ifPresent(it -> status.set("check", it));
    }
  }

  /** Prints the list in the same form as {@code server upgrade check}. */
  static void printCheck(JsonNode check, TerminalWriter out) {
    out.println("");
    if (check.isMissingNode()) {
      out.println("The server has not checked the upgrade. Run `signalbox server upgrade check`.");
      return;
    }
    if (check.path("items").isEmpty()) {
      out.println("No definition, key or setting is known to need attention.");
      out.println("");
    }
    for (JsonNode item : check.path("items")) {
      StatusCommand.printFinding("Attention: ", item, out);
      out.println("");
    }
    for (JsonNode item : check.path("inEffect")) {
      StatusCommand.printFinding("Already in effect: ", item, out);
      out.println("");
    }
    out.println("The upgrade check cannot see:");
    check.path("unseen").forEach(it -> out.println("  - ", it.asText()));
    out.println("");
  }

  /** Describes {@code check}, which the launcher runs without a server. */
  static final class CheckHelp implements CommandLine.IModelTransformer {
    @Override
    public CommandLine.Model.CommandSpec transform(CommandLine.Model.CommandSpec upgrade) {
      return upgrade.addSubcommand("check", LauncherCommands.checkUpgrade());
    }
  }

  @CommandLine.Command(
      name = "finalize",
      description = "Raise the format level. The previous release then no longer starts.")
  static final class FinalizeCommand extends ServerCommand {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode before = client.get(PATH);
      warnIfOlder(before, "");
      if (before.path("finalized").asBoolean()) {
        return showLine(before, describe(before));
      }
      addCheck(client, before);
      if (!isJsonOutput()) {
        printCheck(before.path("check"), out);
      } else if (!yes) {
        printCheck(before.path("check"), TerminalWriter.standardError());
      }
      if (!yes) {
        confirm(before);
      }
      JsonNode after = client.post(PATH + "/finalize", CliJson.object());
      before.optional("check").ifPresent(it -> ((ObjectNode) after).set("check", it));
      String template = "The upgrade is finalized. The cluster is at format level {level:number}.";
      return showLine(after, JsonText.fill(after, template));
    }

    private static void confirm(JsonNode upgrade) throws CliException {
      String question =
          "Raise the format level from %d to %d? After that, a rollback needs a backup."
              .formatted(upgrade.path("level").asInt(), upgrade.path("newestLevel").asInt());
      if (!InputReader.confirm(question)) {
        throw CliException.local("The upgrade was not finalized.", "Answer yes, or pass --yes.");
      }
    }
  }
}
