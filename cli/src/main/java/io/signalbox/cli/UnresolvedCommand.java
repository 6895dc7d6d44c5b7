package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import picocli.CommandLine;

/** The {@code unresolved} command, which lists every call that waits for a person's resolution. */
@CommandLine.Command(
    name = "unresolved",
    description = "List the calls with an unknown outcome, such as the writes of restored runs.")
final class UnresolvedCommand extends ServerCommand {
  static final String PATH = "/v1/unknown-outcomes";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<JsonNode> calls = client.getAll(PATH);
    if (isJsonOutput() || calls.isEmpty()) {
      return printItems(calls, "No call waits to be resolved.");
    }
    for (JsonNode it : calls) {
      out.printFields(it, "{idempotencyKey}  run {run}  {target} %s", it.path("arguments"));
      out.println("  ", AnsiStyle.DIM.apply(it.path("reason").asText(it.path("code").asText())));
    }
    return 0;
  }
}
