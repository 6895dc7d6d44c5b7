package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code run} command, which starts a workflow run. */
@CommandLine.Command(
    name = "run",
    description = {
      "Start a run of a workflow.",
      "The exit code is 1 if the returned run has faulted."
    })
final class StartRunCliCommand extends ServerCommand {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "The workflow, as [NAMESPACE/]NAME[:VERSION]. The namespace defaults to `default`.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "INPUT",
      description = "The input, as JSON, @FILE or - for standard input.")
  private Optional<String> input = Optional.empty();

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "The run ID. An ID that is already in use is rejected.")
  private Optional<String> id = Optional.empty();

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "A label for the run.")
  private Map<String, String> labels = Map.of();

  @Option(
      names = "--wait",
      arity = "0..1",
      paramLabel = "PT30S",
      fallbackValue = "PT30S",
      description =
          "Wait up to this long for the run to end or to block on an external event. The default is PT30S, and the maximum is PT60S.")
  private Optional<String> wait = Optional.empty();

  @Option(
      names = "--watch",
      description = "Follow the run's history, with the exit code of `runs watch`.")
  private boolean watch;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode request = CliJson.object();
    request.set("workflow", parseWorkflowReference(name));
    if (input.isPresent()) {
      request.set("input", InputReader.readJson(input.get()));
    }
    id.ifPresent(runId -> request.put("id", runId));
    if (!labels.isEmpty()) {
      labels.forEach(request.putObject("labels")::put);
    }
    String query = wait.map(limit -> "?wait=" + limit).orElse("");
    JsonNode run = client.post("/v1/runs" + query, request);
    if (watch) {
      return WatchCommand.follow(client, run.path("id").asText(), isJsonOutput(), out);
    }
    show(run, () -> RunsCommand.print(run, out));
    return run.path("status").asText().equals("faulted") ? 1 : 0;
  }

  static ObjectNode parseWorkflowReference(String name) {
    int slash = name.indexOf('/');
    int colon = name.lastIndexOf(':');
    ObjectNode workflow = CliJson.object();
    workflow.put("namespace", slash < 0 ? "default" : name.substring(0, slash));
    workflow.put("name", name.substring(slash + 1, colon < 0 ? name.length() : colon));
    if (colon >= 0) {
      workflow.put("version", name.substring(colon + 1));
    }
    return workflow;
  }
}
