package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runs search} command, which reads back in time until a page has results. */
@CommandLine.Command(name = "search", description = "Find the runs and threads that hold a text.")
final class SearchCommand extends ServerCommand {
  @Parameters(paramLabel = "TEXT", description = "A phrase or a word, such as an order number.")
  private String text = "";

  @Option(names = "--cursor", paramLabel = "TEXT", description = "Continue an earlier search.")
  private Optional<String> cursor = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode request = CliJson.object().put("text", text);
    cursor.ifPresent(it -> request.put("cursor", it));
    IncidentReport report = new IncidentReport();
    while (true) {
      JsonNode page = IncidentCommand.search(client, "/v1/search", request);
      report.add(page);
      if (!page.has("nextCursor") || !page.path("items").isEmpty()) {
        return show(report.toJson(), () -> print(page, report));
      }
      request.set("cursor", page.get("nextCursor"));
      TerminalWriter.standardError().printFields(page, "Nothing since {searchedBackTo:time}.");
    }
  }

  private void print(JsonNode page, IncidentReport report) {
    for (JsonNode it : page.path("items")) {
      String customer = it.at("/owner/endUser").asText(it.at("/owner/principal").asText());
      out.printFields(it, "{kind} {id}  {subject/kind} {subject/name}  for %s", customer);
      out.printFields(it, "  {at:time} (%s): {excerpt}", IncidentReport.words(it, "where"));
    }
    out.println(page.path("items").isEmpty() ? "Nothing was found. " : "", report.extent());
    report.describeGaps().forEach(out::println);
  }
}
