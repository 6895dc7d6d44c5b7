package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.io.Console;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code separation} command, which shows or sets whether the tenant separates its teams. */
@CommandLine.Command(name = "separation", description = "Show or set whether teams are separated.")
public final class SeparationCommand extends ServerCommand {
  private static final String PATH = "/v1/access-settings";

  @Parameters(arity = "0..1", paramLabel = "teams|off", description = "The new setting.")
  private Optional<String> setting = Optional.empty();

  @Option(
      names = "--dry-run",
      description = "Change nothing, and list the keys that would lose access.")
  private boolean dryRun;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (dryRun && setting.isEmpty()) {
      throw CliException.local(
          "--dry-run needs a setting to try.", "Run `signalbox teams separation teams --dry-run`.");
    }
    String path = PATH + (dryRun ? "?dryRun=true" : "");
    Optional<ObjectNode> change = setting.map(it -> CliJson.object().put("separation", it));
    JsonNode answer = change.isEmpty() ? client.get(PATH) : client.put(path, change.get());
    if (isJsonOutput()) {
      printJson(answer);
    } else if (dryRun) {
      var keys = answer.path("keys").valueStream().toList();
      printItems(keys, "No key would lose access.", "id", "principal", "name", "reason");
      out.println(answer.path("notice").asText());
    } else {
      boolean isOff = answer.path("separation").asText().equals("off");
      out.println(isOff ? "Separation is off." : "Teams are separated.");
    }
    return 0;
  }

  /** Offers separation if it is off. Without a terminal, it only names the command. */
  static void offer(GatewayClient client, TerminalWriter out) throws CliException {
    if (!client.getOrEmpty(PATH).path("separation").asText().equals("off")) {
      return;
    }
    String risk = "Separation is off, so members of different teams can read each other's content.";
    String later = "Turn it on with `signalbox teams separation teams`.";
    Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (console.isEmpty()) {
      TerminalWriter.warn(risk + " " + later);
      return;
    }
    ObjectNode separated = CliJson.object().put("separation", "teams");
    JsonNode losses;
    try {
      losses = client.put(PATH + "?dryRun=true", separated).path("keys");
    } catch (CliException e) {
      // The team is saved, so the command succeeds even if the caller may not change the setting.
      TerminalWriter.warn(risk + " " + e.getMessage());
      return;
    }
    out.println(risk);
    losses.forEach(
        it -> out.printFields(it, "With separation, {principal} loses access. {reason}"));
    String answer =
        console.get().readLine("Turn separation on now? %s ", losses.isEmpty() ? "[Y/n]" : "[y/N]");
    if (answer != null
        && (answer.isBlank() ? losses.isEmpty() : answer.strip().matches("(?i)y(es)?"))) {
      client.put(PATH, separated);
      out.println("Teams are separated.");
    } else {
      out.println("Separation stays off. ", later);
    }
  }
}
