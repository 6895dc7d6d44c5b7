package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code actions} command, which lists the calls of tools that are not read-only. */
@CommandLine.Command(
    name = "actions",
    description = "List what agents and workflows have changed.",
    subcommands = ActionsCommand.CorrectActionCommand.class)
final class ActionsCommand extends PageCommand {
  @Option(names = "--tool", paramLabel = "NAME", description = "Filter by tool.")
  private Optional<String> tool = Optional.empty();

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = "Filter by state, such as succeeded, awaitingDecision or unknown.")
  private Optional<String> state = Optional.empty();

  @Option(names = "--end-user", paramLabel = "NAME", description = "Filter by end user.")
  private Optional<String> endUser = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    QueryString query =
        QueryString.empty().with("tool", tool).with("state", state).with("endUser", endUser);
    JsonNode page = getPage(client, "/v1/actions", query);
    return showPage(page, "No actions were found.", it -> table(it).print(out));
  }

  static TextTable table(JsonNode actions) {
    TextTable table = new TextTable("TIME", "TOOL", "STATE", "AMOUNT", "FOR", "RUN", "ACTION");
    for (JsonNode it : actions) {
      table.row(
          DisplayFormat.dateTime(it.path("at").asText()),
          it.path("tool").asText(),
          it.at("/correction/outcome").asText(it.path("state").asText())
              + (it.path("unreported").asBoolean() ? " (unreported)" : ""),
          (it.path("amount").asText() + " " + it.path("unit").asText()).strip(),
          it.path("endUser").asText(it.path("owner").asText()),
          it.path("run").asText(),
          it.path("id").asText());
    }
    return table;
  }

  @CommandLine.Command(
      name = "correct",
      description = "Record what has become of an action. No tool is called.")
  static final class CorrectActionCommand extends ServerCommand {
    @CommandLine.Parameters(
        index = "0",
        paramLabel = "ACTION",
        description = "The ID of the action.")
    private String id = "";

    @CommandLine.Parameters(
        index = "1",
        paramLabel = "OUTCOME",
        description = "One of succeeded, failed or reversed.")
    private String outcome = "";

    @Option(
        names = "--reason",
        required = true,
        paramLabel = "TEXT",
        description = "How you determined the outcome.")
    private String reason = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = "/v1/actions/" + CliPathEncoder.encode(id) + "/corrections";
      JsonNode action =
          client.post(path, CliJson.object().put("outcome", outcome).put("reason", reason));
      return show(action, () -> table(CliJson.object().arrayNode().add(action)).print(out));
    }
  }
}
