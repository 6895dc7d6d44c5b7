package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code resolve} command, which reports the result of a call whose outcome is unknown. */
@CommandLine.Command(
    name = "resolve",
    description = "Resolve a call with an unknown outcome so that its run can continue.")
final class ResolveCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "RUN", description = "The ID of the waiting run.")
  private String run = "";

  @Parameters(
      index = "1",
      paramLabel = "OUTCOME",
      description =
          "One of succeeded, failed or retry. Use retry if the call had no effect and must be sent"
              + " again.")
  private String outcome = "";

  @Option(
      names = "--reason",
      required = true,
      paramLabel = "TEXT",
      description = "How you determined the outcome.")
  private String reason = "";

  @Option(
      names = "--call",
      paramLabel = "KEY",
      description = "The call to resolve, if the run is waiting for several or for none.")
  private Optional<String> call = Optional.empty();

  @Option(
      names = "--result",
      paramLabel = "JSON",
      description = "The call's result, as JSON, @FILE or - for standard input.")
  private Optional<String> result = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String path = new ShortIdResolver(client).runPath(run);
    JsonNode pendingCall = findPendingCall(client.get(path));
    ObjectNode body =
        CliJson.object()
            .put("task", pendingCall.path("task").asText())
            .put("call", pendingCall.path("id").asText())
            .put("outcome", outcome)
            .put("reason", reason);
    if (result.isPresent()) {
      body.set("result", InputReader.readJson(result.get()));
    }
    JsonNode updatedRun = client.post(path + "/resolve", body);
    return show(updatedRun, () -> print(updatedRun, body));
  }

  private void print(JsonNode updatedRun, JsonNode resolution) {
    RunsCommand.print(updatedRun, out);
    String recorded =
        switch (outcome) {
          case "retry" -> "had no effect and may be made again";
          case "succeeded" ->
              resolution.has("result")
                  ? "succeeded with the result " + resolution.get("result")
                  : "succeeded with an empty result";
          default -> outcome;
        };
    out.printFields(resolution, "The gateway recorded that call {call} %s.", recorded);
  }

  private JsonNode findPendingCall(JsonNode runJson) throws CliException {
    List<JsonNode> candidates =
        runJson
            .path("waitingFor")
            .valueStream()
            .filter(it -> it.path("kind").asText().equals("outcome"))
            .filter(it -> call.isEmpty() || call.get().equals(it.path("id").asText()))
            .toList();
    if (candidates.isEmpty() && call.isPresent()) {
      // An action that its run no longer waits for is found by its ID alone.
      return CliJson.object().put("task", "/do").put("id", call.get());
    }
    if (candidates.size() == 1) {
      return candidates.getFirst();
    }
    throw CliException.local(
        candidates.isEmpty()
            ? "The run is not waiting for the outcome of a matching call."
            : "The run is waiting for the outcome of several calls: "
                + String.join(", ", candidates.stream().map(it -> it.path("id").asText()).toList())
                + ".",
        candidates.isEmpty()
            ? "Inspect the run with `signalbox runs " + run + "`."
            : "Select one with --call.");
  }
}
