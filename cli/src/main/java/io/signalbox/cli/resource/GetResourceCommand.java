package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalEscaper;
import io.signalbox.cli.TerminalWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code get} command, which prints one resource as a file that {@code apply} accepts. */
@CommandLine.Command(name = "get", description = "Print one resource as YAML that `apply` accepts.")
public final class GetResourceCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "KIND", description = "The kind, such as agent.")
  private String kind = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "The name that `list` shows. A workflow's is NAMESPACE/NAME[@VERSION].")
  private String name = "";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode item =
        new ResourceReader(client).require(GatewayKinds.load(client).require(kind), name);
    JsonNode document = KindAndName.of(item).toDocument(item.path("spec"));
    if (isJsonOutput()) {
      printJson(document);
    } else {
      // The terminal's escapes keep their meaning only between double quotes.
      YamlPrinter.print(document, line -> !TerminalEscaper.escape(line).equals(line))
          .lines()
          .forEach(out::println);
    }
    // Standard output stays a file that `apply` accepts.
    McpConnectionStatus.read(client, List.of(KindAndName.of(item)))
        .forEach(it -> it.print(TerminalWriter.standardError()));
    if (item.path("kind").asText().equals("hook")) {
      printLastRefusal(client.getOrEmpty("/v1/hooks/" + CliPathEncoder.encode(name)));
    }
    return 0;
  }

  private static void printLastRefusal(JsonNode hook) {
    if (hook.has("lastRefusal")) {
      TerminalWriter.standardError()
          .printFields(hook.path("lastRefusal"), "The last refusal was at {at:time}: {detail}");
    }
  }
}
