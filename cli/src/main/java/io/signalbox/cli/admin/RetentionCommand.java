package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.RetentionTimes;
import io.signalbox.cli.ServerCommand;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code retention} command, which shows or sets how long the tenant keeps model calls. */
@CommandLine.Command(name = "retention", description = "Show or set how long model calls are kept.")
public final class RetentionCommand extends ServerCommand {
  private static final String PATH = "/v1/audit/retention";

  @Parameters(
      arity = "0..1",
      paramLabel = "TIME",
      description =
          "Days such as 90d, an ISO 8601 duration, or forever. Older calls are deleted permanently.")
  private Optional<String> time = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode answer =
        time.isEmpty()
            ? client.get(PATH)
            : client.put(
                PATH, CliJson.object().put("modelCalls", RetentionTimes.parse(time.get())));
    if (isJsonOutput()) {
      printJson(answer);
      return 0;
    }
    out.println(
        answer.has("modelCalls")
            ? "Model calls are kept " + RetentionTimes.describe(answer.path("modelCalls")) + "."
            : "No retention time has been chosen. Choose one, as in `signalbox retention 90d`.");
    for (var it : answer.path("configured").properties()) {
      String keep = RetentionTimes.describe(it.getValue());
      out.println("The gateway's settings keep %s calls %s at most.".formatted(it.getKey(), keep));
    }
    JsonNode backlog = answer.path("backlog");
    String more = backlog.path("more").asBoolean() ? " or more" : "";
    out.println("Expired calls that await deletion: " + backlog.path("count").asLong() + more);
    return 0;
  }
}
