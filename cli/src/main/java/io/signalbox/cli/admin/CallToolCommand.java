package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code call} command, which calls a tool under the gateway's policies. */
@CommandLine.Command(
    name = "call",
    description = {
      "Call a tool.",
      "If the call waits for an approval, the command prints the approval's ID and returns."
    })
public final class CallToolCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "TOOL", description = "The tool's name.")
  private String tool = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ARGUMENTS",
      description = "The arguments, as JSON, @FILE or - for standard input.")
  private String arguments = "{}";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode request = CliJson.object();
    request.set("arguments", InputReader.readJson(arguments));
    JsonNode response = client.post("/v1/tools/" + CliPathEncoder.encode(tool) + "/call", request);
    if (isJsonOutput() || response.has("result")) {
      printJson(isJsonOutput() ? response : response.path("result"));
      return 0;
    }
    if (response.hasNonNull("approvalId")) {
      String approval = response.path("approvalId").asText();
      out.println("The call waits for an approval: signalbox approve ", approval);
    }
    for (JsonNode wait : response.path("waitingFor")) {
      String kind = wait.path("kind").asText();
      if (!kind.equals("approval")) {
        out.println("The call waits (", kind, "): ", wait.path("what").asText());
      }
    }
    out.println("Follow the call with: signalbox watch ", response.path("run").asText());
    return 0;
  }
}
