package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code problems repair} command. The gateway does the work, and the command follows it. */
@CommandLine.Command(
    name = "repair",
    description = {
      "Continue the unfinished runs of a problem.",
      "The exit code is 0 only if all were repaired. Interrupting the command does not stop the repair.",
      "See docs/guides/repair.md#repair-all-runs-of-a-problem."
    })
final class RepairCommand extends ServerCommand {
  private static final int MAX_FAILED_POLLS = 300;
  private static final String PROGRESS =
      "{status}: {counts/repaired} of {total} repaired, {counts/waiting} waiting, {counts/failed} failed, {counts/skipped} skipped. {detail}";

  @Parameters(paramLabel = "ID", description = "The ID of the problem.")
  private String id = "";

  @Option(names = "--dry-run", description = "Only show what would be sent again.")
  private boolean dryRun;

  @Option(names = "--migrate", paramLabel = "VERSION", description = "Migrate each run first.")
  private Optional<String> version = Optional.empty();

  @Option(
      names = "--resend-unknown",
      description = "Also resend writes whose outcome is unknown. Check the other system first.")
  private boolean resendUnknown;

  @Option(
      names = "--resend-equal",
      description = "Also repair runs whose write equals another run's.")
  private boolean resendEqual;

  @Option(
      names = "--include",
      paramLabel = "RUN",
      split = ",",
      description = "Repair a run that is left out by default.")
  private List<String> included = new ArrayList<>();

  @Option(names = "--exclude", paramLabel = "RUN", split = ",", description = "Leave a run out.")
  private List<String> excluded = new ArrayList<>();

  @Option(names = "--stop", description = "Stop the repair that is in progress.")
  private boolean stop;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String path = ProblemsCommand.path(id) + "/repair";
    ObjectNode body = CliJson.object().put("dryRun", dryRun).put("resendUnknown", resendUnknown);
    version.ifPresent(it -> body.put("workflowVersion", it));
    // An older gateway refuses these fields, so they are sent only if they are used.
    included.forEach(it -> body.withArrayProperty("include").add(it));
    excluded.forEach(it -> body.withArrayProperty("exclude").add(it));
    if (resendEqual) {
      body.put("resendEqual", true);
    }
    if (dryRun) {
      JsonNode preview = client.query(path, body);
      return show(preview, () -> printPreview(preview));
    }
    JsonNode repair = stop ? client.delete(path) : follow(client, path, client.post(path, body));
    show(repair, () -> describe(repair, true).forEach(out::println));
    return stop || repair.at("/counts/repaired").equals(repair.path("total")) ? 0 : 1;
  }

  /** Keeps asking while a node restarts, because the repair outlives it. */
  private static JsonNode follow(GatewayClient client, String path, JsonNode started)
      throws CliException {
    JsonNode repair = started;
    List<String> shown = List.of();
    for (int failures = 0; !repair.has("endedAt"); ) {
      List<String> lines = describe(repair, repair.path("status").asText().equals("trying"));
      if (!lines.equals(shown)) {
        lines.forEach(TerminalWriter.standardError()::println);
      }
      shown = lines;
      PollDelay.sleep(Duration.ofSeconds(1));
      try {
        repair = client.get(path);
        failures = 0;
      } catch (CliException e) {
        if ((e.status() / 100 == 4 && e.status() != 429) || ++failures > MAX_FAILED_POLLS) {
          throw e.withHint("The repair continues in the gateway. Repeat the command to follow it.");
        }
      }
    }
    return repair;
  }

  private static List<String> describe(JsonNode repair, boolean withRuns) {
    List<String> lines = new ArrayList<>(List.of(JsonText.fill(repair, PROGRESS).strip()));
    if (withRuns) {
      repair.path("runs").forEach(it -> lines.add(JsonText.fill(it, "  {run}  {state}  {detail}")));
    }
    return lines;
  }

  private void printPreview(JsonNode preview) {
    for (JsonNode run : preview.path("runs")) {
      String detail = run.has("reason") ? "{reason}" : "writes kept: {keptWrites}";
      out.printFields(run, "{run}  {action}  " + detail);
      if (run.has("startedAt")) {
        out.printFields(
            run, "  started {startedAt:time}" + (run.has("endUser") ? " for {endUser}" : ""));
      }
      if (run.has("sameAs")) {
        out.printFields(run, "  same as {sameAs}");
      }
      if (run.has("input")) {
        out.printFields(run, "  input: %s", run.get("input"));
      }
      for (JsonNode it : run.path("writes")) {
        out.printFields(
            it,
            "  arguments of {target}: %s",
            it.has("arguments") ? it.get("arguments") : "see the run's history");
      }
      for (JsonNode it : run.has("reason") ? List.<JsonNode>of() : run.path("sends")) {
        out.printFields(
            it, "  sends {target} at {task}%s", it.path("writes").asBoolean() ? " (write)" : "");
      }
    }
    out.printFields(
        preview,
        "Checked %s of {total} %s, and sent nothing. {excluded} %s not covered.",
        preview.path("runs").size(),
        preview.path("total").asLong() == 1 ? "run" : "runs",
        preview.path("excluded").asLong() == 1 ? "other is" : "others are");
    if (!preview.path("compared").asBoolean(true)) {
      out.println("Some later runs were not searched for equal writes.");
    }
    if (preview.path("runs").valueStream().anyMatch(it -> it.has("leftOut"))) {
      out.println(
          "To repair a run that is left out, add --include RUN. To give it up, run signalbox problems dismiss.");
    }
  }
}
