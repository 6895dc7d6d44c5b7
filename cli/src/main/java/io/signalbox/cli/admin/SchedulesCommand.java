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
    description = "List schedules, or pause, resume or adopt one.",
    subcommands = {
      SchedulesCommand.PauseScheduleCommand.class,
      SchedulesCommand.ResumeScheduleCommand.class,
      SchedulesCommand.AdoptScheduleCommand.class
    })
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
          workflow,
          schedule,
          it.path("runsFor").asText(),
          it.has("pausedAt") || it.has("pause") ? "paused" : next);
    }
    return printItems(schedules, "No workflow has a schedule.", table);
  }

  private static JsonNode change(GatewayClient client, String workflow, String action)
      throws CliException {
    String[] parts = (workflow.contains("/") ? workflow : "default/" + workflow).split("/", 2);
    String path =
        "/v1/schedules/%s/%s/%s"
            .formatted(CliPathEncoder.encode(parts[0]), CliPathEncoder.encode(parts[1]), action);
    return client.post(path, CliJson.object());
  }

  @CommandLine.Command(name = "pause", description = "Keep a schedule from starting runs.")
  static final class PauseScheduleCommand extends ServerCommand {
    @Parameters(paramLabel = "[NAMESPACE/]NAME", description = "The workflow.")
    private String workflow = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode paused = change(client, workflow, "pause");
      return showLine(paused, JsonText.fill(paused, "The schedule of {id} is paused."));
    }
  }

  @CommandLine.Command(
      name = "resume",
      description = "End a pause, and skip the start times that have passed.")
  static final class ResumeScheduleCommand extends ServerCommand {
    @Parameters(paramLabel = "[NAMESPACE/]NAME", description = "The workflow.")
    private String workflow = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode resumed = change(client, workflow, "resume");
      String skipped =
          resumed.has("skippedSince") ? " The starts since {skippedSince:time} were skipped." : "";
      return showLine(
          resumed, JsonText.fill(resumed, "The schedule of {id} is resumed." + skipped));
    }
  }

  @CommandLine.Command(
      name = "adopt",
      description = {
        "Let a schedule or a paused workflow run for you, and end its pause.",
        "Leads and administrators may adopt.",
        "See docs/administration/people.md#offboard-a-person."
      })
  static final class AdoptScheduleCommand extends ServerCommand {
    @Parameters(paramLabel = "[NAMESPACE/]NAME", description = "The workflow.")
    private String workflow = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      JsonNode adopted = change(client, workflow, "adopt");
      return showLine(adopted, JsonText.fill(adopted, "The workflow {id} now runs for {runsFor}."));
    }
  }
}
