package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code retry} command, which continues a faulted run and can migrate it first. */
@CommandLine.Command(
    name = "retry",
    description = "Continue a faulted run without repeating its completed writes.")
final class RetryCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "RUN", description = "The ID of the faulted run.")
  private String run = "";

  @Option(
      names = "--task",
      paramLabel = "POINTER",
      description = "Start at this earlier or enclosing task, such as /do/1/lookUp.")
  private Optional<String> task = Optional.empty();

  @Option(
      names = "--migrate",
      paramLabel = "VERSION",
      description = "First migrate the run to this version of its workflow.")
  private Optional<String> version = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String path = new ShortIdResolver(client).runPath(run);
    // A run that cannot be retried must not be migrated by this command.
    if (version.isPresent() && client.get(path).path("status").asText().equals("faulted")) {
      client.post(path + "/migrate", CliJson.object().put("workflowVersion", version.get()));
    }
    ObjectNode body = CliJson.object();
    task.ifPresent(it -> body.put("task", it));
    JsonNode retried = client.post(path + "/retry", body);
    return show(retried, () -> RunsCommand.print(retried, out));
  }
}
