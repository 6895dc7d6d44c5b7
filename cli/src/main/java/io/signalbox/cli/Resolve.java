package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code resolve} command, which reports the result of a call whose outcome is unknown. */
@CommandLine.Command(
    name = "resolve",
    description = "Resolve a call with an unknown outcome so that its run can continue.")
final class Resolve extends Command {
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
      description = "The call to resolve, if the run is waiting for several.")
  private Optional<String> call = Optional.empty();

  @Option(
      names = "--result",
      paramLabel = "JSON",
      description = "The call's result, as JSON, @FILE or - for standard input.")
  private Optional<String> result = Optional.empty();

  @Override
  int carryOut(Gateway gateway) throws Trouble {
    String path = "/v1/runs/" + Names.segment(run);
    JsonNode asked = asked(gateway.get(path));
    ObjectNode body =
        Json.object()
            .put("task", asked.path("task").asText())
            .put("call", asked.path("id").asText())
            .put("outcome", outcome)
            .put("reason", reason);
    if (result.isPresent()) {
      body.set("result", Input.json(result.get()));
    }
    JsonNode after = gateway.post(path + "/resolve", body);
    if (forMachines()) {
      show(after);
    } else {
      Runs.print(after, out);
    }
    return 0;
  }

  private JsonNode asked(JsonNode shown) throws Trouble {
    List<JsonNode> unknown =
        StreamSupport.stream(shown.path("waitingFor").spliterator(), false)
            .filter(it -> it.path("kind").asText().equals("outcome"))
            .filter(it -> call.isEmpty() || call.get().equals(it.path("id").asText()))
            .toList();
    if (unknown.size() == 1) {
      return unknown.getFirst();
    }
    throw Trouble.here(
        unknown.isEmpty()
            ? "The run is not waiting for the outcome of a matching call."
            : "The run is waiting for the outcome of several calls: "
                + String.join(", ", unknown.stream().map(it -> it.path("id").asText()).toList())
                + ".",
        unknown.isEmpty()
            ? "Inspect the run with `signalbox runs " + run + "`."
            : "Select one with --call.");
  }
}
