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
    return list(client, this);
  }

  /** Prints the list with the output options of this command. */
  static int list(GatewayClient client, ServerCommand command) throws CliException {
    List<JsonNode> calls = client.getAll(PATH);
    if (command.isJsonOutput() || calls.isEmpty()) {
      return command.printItems(calls, "No call waits to be resolved.");
    }
    for (JsonNode it : calls) {
      command.out.printFields(it, "{call}  run {run}  {target} %s", it.path("arguments"));
      if (it.has("idempotencyKey") && !it.path("idempotencyKey").equals(it.path("call"))) {
        command.out.printFields(it, "  Its idempotency key is {idempotencyKey}.");
      }
      command.out.println(
          "  ", AnsiStyle.DIM.apply(it.path("reason").asText(it.path("code").asText())));
    }
    return 0;
  }
}
