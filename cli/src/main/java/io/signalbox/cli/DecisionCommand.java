package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The base class of the {@code approve} and {@code reject} commands, which submit a decision on an
 * approval request.
 */
abstract class DecisionCommand extends ServerCommand {
  @CommandLine.Command(name = "approve", description = "Approve a pending approval request.")
  static final class ApproveCommand extends DecisionCommand {
    @Override
    String decision() {
      return "approve";
    }
  }

  @CommandLine.Command(name = "reject", description = "Reject a pending approval request.")
  static final class RejectCommand extends DecisionCommand {
    @Override
    String decision() {
      return "reject";
    }
  }

  @Parameters(index = "0", paramLabel = "ID", description = "The approval ID.")
  private String id = "";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "The reason for the decision, which is stored with it.")
  private Optional<String> reason = Optional.empty();

  abstract String decision();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode body = CliJson.object().put("decision", decision());
    reason.ifPresent(text -> body.put("reason", text));
    String wholeId = new ShortIdResolver(client).approval(id);
    JsonNode approval =
        client.post("/v1/approvals/" + CliPathEncoder.encode(wholeId) + "/decisions", body);
    if (isJsonOutput()) {
      printJson(approval);
    } else {
      String state = approval.path("status").asText();
      out.println(
          approval.path("id").asText(),
          " is ",
          AnsiStyle.forStatus(state).apply(state),
          ": ",
          approval.path("title").asText());
    }
    return 0;
  }
}
