package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code runs} that send one request to a run and print the resulting run. */
abstract class RunControlCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "RUN", description = "The ID of the run.")
  private String run = "";

  /** Sends the request to the run at this path. */
  abstract JsonNode send(GatewayClient client, String path) throws CliException;

  @Override
  protected final int execute(GatewayClient client) throws CliException {
    JsonNode result = send(client, new ShortIdResolver(client).runPath(run));
    return show(result, () -> RunsCommand.print(result, out));
  }

  private static ObjectNode bodyWith(String field, Optional<String> value) {
    return value.map(it -> CliJson.object().put(field, it)).orElseGet(CliJson::object);
  }

  @CommandLine.Command(
      name = "retry",
      description = "Continue a faulted run without repeating its completed writes.")
  static final class RetryCommand extends RunControlCommand {
    @Option(
        names = "--task",
        paramLabel = "POINTER",
        description = "Start at this earlier or enclosing task, such as /do/1/lookUp.")
    private Optional<String> task = Optional.empty();

    @Option(
        names = "--migrate",
        paramLabel = "VERSION",
        description =
            "First migrate the run to this version of its workflow, or to latest. The migration stays if the retry is refused.")
    private Optional<String> version = Optional.empty();

    @Option(
        names = "--resend-unknown",
        description = "Send writes again whose outcome is unknown, after you have checked them.")
    private boolean resendUnknown;

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      // A run that cannot be retried must not be migrated by this command.
      if (version.isPresent() && client.get(path).path("status").asText().equals("faulted")) {
        client.post(path + "/migrate", bodyWith("workflowVersion", version));
      }
      ObjectNode body = bodyWith("task", task);
      return client.post(path + "/retry", resendUnknown ? body.put("resendUnknown", true) : body);
    }
  }

  @CommandLine.Command(name = "cancel", description = "Cancel a run that has not ended.")
  static final class CancelCommand extends RunControlCommand {
    @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, for the history.")
    private Optional<String> reason = Optional.empty();

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      return client.post(path + "/cancel", bodyWith("reason", reason));
    }
  }

  @CommandLine.Command(name = "migrate", description = "Move a run to another workflow version.")
  static final class MigrateCommand extends RunControlCommand {
    @Parameters(index = "1", paramLabel = "VERSION", description = "The version to move to.")
    private String version = "";

    @Option(names = "--dry-run", description = "Only check that the run can be migrated.")
    private boolean dryRun;

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      ObjectNode body = CliJson.object().put("workflowVersion", version).put("dryRun", dryRun);
      JsonNode result = client.post(path + "/migrate", body);
      if (dryRun && !isJsonOutput()) {
        out.println("The run can be migrated to version ", version, ". Nothing was changed.");
      }
      return result;
    }
  }

  @CommandLine.Command(
      name = "fork",
      description = "Copy a run up to an event. The copy makes all later calls again, also writes.")
  static final class ForkCommand extends RunControlCommand {
    @Option(names = "--at", required = true, paramLabel = "SEQ", description = "The last event.")
    private int at;

    @Option(names = "--migrate", paramLabel = "VERSION", description = "The copy's version.")
    private Optional<String> version = Optional.empty();

    @Override
    JsonNode send(GatewayClient client, String path) throws CliException {
      return client.post(path + "/fork", bodyWith("workflowVersion", version).put("atSeq", at));
    }
  }
}
