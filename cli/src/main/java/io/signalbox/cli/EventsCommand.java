package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code events} command, which publishes CloudEvents. */
@CommandLine.Command(
    name = "events",
    description =
        "Publish CloudEvents from a file that holds one event (an object) or a batch (an array).")
final class EventsCommand extends ServerCommand {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The JSON file. Use - for standard input.")
  private String file = "";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode events = CliJson.parse(InputReader.readFile(file), file);
    String type =
        events.isArray() ? "application/cloudevents-batch+json" : "application/cloudevents+json";
    JsonNode response = client.post("/v1/events", type, events.toString());
    return showLine(
        response, JsonText.fill(response, "Events accepted: {accepted} ({fresh} new)."));
  }
}
