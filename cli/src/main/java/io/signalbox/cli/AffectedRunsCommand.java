package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code affected} command, which lists the runs that lost rows in a database failover. */
@CommandLine.Command(
    name = "affected",
    description =
        "List the runs that a database failover affected, with the calls that may be repeated.")
final class AffectedRunsCommand extends PageCommand {
  @Option(names = "--all", description = "Include the runs that an operator has dealt with.")
  private boolean all;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    QueryString query = QueryString.empty().with("status", Optional.of(all ? "all" : "open"));
    var page = getPage(client, "/v1/affected-runs", query);
    return showPage(page, "No affected runs were found.", it -> it.forEach(this::print));
  }

  private void print(JsonNode run) {
    String loss =
        "  lost {lostRows:number} row(s) and kept {storedRows:number}, found {foundAt:time}";
    String closed = run.hasNonNull("closedAt") ? ", closed" : "";
    out.println(AnsiStyle.BOLD.apply(run.path("run").asText()), JsonText.fill(run, loss), closed);
    for (JsonNode call : run.path("calls")) {
      out.printFields(call, "  may be repeated: {kind} {target} at {task}, key {key}");
    }
    if (!run.path("complete").asBoolean()) {
      out.println("  Further calls may have been sent that are not known.");
    }
  }
}
