package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code schedules} command, which lists schedules with the people for whom they run. */
@CommandLine.Command(
    name = "schedules",
    description = "List schedules, or adopt one.",
    subcommands = SchedulesCommand.AdoptScheduleCommand.class)
public final class SchedulesCommand extends ServerCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<JsonNode> schedules = client.getAll("/v1/schedules");
    TextTable table = new TextTable("WORKFLOW", "SCHEDULE", "RUNS FOR", "NEXT");
    for (JsonNode it : schedules) {
      String next = it.has("nextAt") ? JsonText.fill(it, "{nextAt:time}") : "after the current run";
      String workflow = JsonText.fill(it, "{workflow/namespace}/{workflow/name}");
      String schedule = JsonText.fill(it, "{kind} {expression}");
      table.row(
          workflow, schedule, it.path("runsFor").asText(), it.has("pausedAt") ? "paused" : next);
    }
    return printItems(schedules, "No workflow has a schedule.", table);
  }

  @CommandLine.Command(
      name = "adopt",
      description = "Let a schedule or a paused workflow run for you, and end its pause.")
  static final class AdoptScheduleCommand extends ServerCommand {
    @Parameters(paramLabel = "[NAMESPACE/]NAME", description = "The workflow.")
    private String workflow = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String[] parts = (workflow.contains("/") ? workflow : "default/" + workflow).split("/", 2);
      String path =
          "/v1/schedules/%s/%s/adopt"
              .formatted(CliPathEncoder.encode(parts[0]), CliPathEncoder.encode(parts[1]));
      JsonNode adopted = client.post(path, CliJson.object());
      return showLine(adopted, JsonText.fill(adopted, "The workflow {id} now runs for {runsFor}."));
    }
  }
}
