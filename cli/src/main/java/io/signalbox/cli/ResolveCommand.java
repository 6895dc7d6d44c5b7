package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.ResolutionList.Binding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code resolve} command, which reports the results of calls whose outcomes are unknown. */
@CommandLine.Command(
    name = "resolve",
    description = {
      "Resolve a call with an unknown outcome so that its run can continue.",
      "See docs/concepts/delivery-guarantees.md#resolve-an-unknown-outcome."
    })
final class ResolveCommand extends ServerCommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "RUN",
      description = "The ID of the waiting run.")
  private String run = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "OUTCOME",
      description =
          "One of succeeded, failed or retry. Use retry if the call had no effect and must be sent"
              + " again.")
  private String outcome = "";

  @Option(
      names = "--reason",
      required = true,
      paramLabel = "TEXT",
      description = "How you determined the outcome.")
  private String reason = "";

  @Option(
      names = "--call",
      paramLabel = "KEY",
      description =
          "The call's ID or idempotency key. It is needed if the run waits for several calls, or no longer for this one.")
  private Optional<String> call = Optional.empty();

  @Option(
      names = "--result",
      paramLabel = "JSON",
      description = "The call's result, as JSON, @FILE or - for standard input.")
  private Optional<String> result = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description =
          "Resolve many calls. Each line is CALL OUTCOME [RESULT], with an ID from `runs unresolved`. A run's ID stands for the first call that a person resolves in it. The exit code is 1 if a line resolves nothing.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--dry-run", description = "With --from, only show what would be resolved.")
  private boolean dryRun;

  @Option(names = "--yes", description = "With --from, do not ask for confirmation.")
  private boolean yes;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (from.isPresent()) {
      if (!run.isEmpty() || call.isPresent() || result.isPresent()) {
        throw usage("With --from, the file names the calls, outcomes and results.");
      }
      return resolveAll(client, ResolutionList.parse(InputReader.readFile(from.get())));
    }
    if (outcome.isEmpty() || dryRun) {
      throw usage("Give RUN and OUTCOME, or --from FILE. Only --from has a dry run.");
    }
    String path = new ShortIdResolver(client).runPath(run);
    JsonNode pendingCall = findPendingCall(client.get(path));
    ObjectNode body =
        CliJson.object()
            .put("task", pendingCall.path("task").asText())
            .put("outcome", outcome)
            .put("reason", reason);
    pendingCall.optional("id").ifPresent(it -> body.set("call", it));
    if (result.isPresent()) {
      body.set("result", InputReader.readJson(result.get()));
    }
    JsonNode updatedRun = client.post(path + "/resolve", body);
    return show(updatedRun, () -> print(updatedRun, body));
  }

  /** Sends each resolution as a request of its own, and fails if a line has resolved nothing. */
  private int resolveAll(GatewayClient client, List<ResolutionList.Line> lines)
      throws CliException {
    List<Binding> bindings = ResolutionList.bind(lines, client.getAll(UnresolvedCommand.PATH));
    long bound = bindings.stream().filter(Binding.Bound.class::isInstance).count();
    if (!dryRun
        && !yes
        && bound > 0
        && !InputReader.confirm("Resolve %d call(s)?".formatted(bound))) {
      throw CliException.local("Nothing was resolved.", "Answer yes, or pass --yes or --dry-run.");
    }
    List<JsonNode> report = new ArrayList<>();
    for (Binding binding : bindings) {
      ObjectNode item =
          CliJson.object()
              .put("name", binding.line().name())
              .put("outcome", binding.line().outcome());
      switch (binding) {
        case Binding.Skipped it -> item.put("status", "skipped").put("detail", it.reason());
        case Binding.Bound it -> send(client, it, item);
      }
      report.add(item);
    }
    printItems(report, "The file has no lines.", "name", "outcome", "status", "detail");
    return report.stream().allMatch(it -> it.path("status").asText().matches("resolved|planned"))
        ? 0
        : 1;
  }

  private void send(GatewayClient client, Binding.Bound bound, ObjectNode item) {
    JsonNode waiting = bound.call();
    item.put("call", waiting.path("call").asText()).put("status", dryRun ? "planned" : "resolved");
    item.put("detail", (waiting.path("target").asText() + " " + waiting.path("arguments")).strip());
    String path = "/v1/runs/" + CliPathEncoder.encode(waiting.path("run").asText()) + "/resolve";
    try {
      if (!dryRun) {
        var _ = client.post(path, bound.toRequest(reason));
      }
    } catch (CliException e) {
      item.put("status", "failed").put("detail", e.getMessage());
    }
  }

  private void print(JsonNode updatedRun, JsonNode resolution) {
    RunsCommand.print(updatedRun, out);
    String recorded =
        switch (outcome) {
          case "retry" -> "had no effect and may be made again";
          case "succeeded" ->
              resolution.has("result")
                  ? "succeeded with the result " + resolution.get("result")
                  : "succeeded with an empty result";
          default -> outcome;
        };
    if (resolution.has("call")) {
      out.printFields(resolution, "The gateway recorded that call {call} %s.", recorded);
    } else {
      String format = "The gateway recorded that the next write, in {currentTasks:list}, %s.";
      out.printFields(updatedRun, format, recorded);
    }
  }

  /** After a restore, {@code runs unresolved} can show another key than the call's ID. */
  private static boolean hasKey(JsonNode wait, String key) {
    return key.equals(wait.path("id").asText())
        || key.equals(wait.path("idempotencyKey").textValue());
  }

  private JsonNode findPendingCall(JsonNode runJson) throws CliException {
    List<JsonNode> candidates =
        runJson
            .path("waitingFor")
            .valueStream()
            .filter(it -> it.path("kind").asText().equals("outcome"))
            .filter(it -> call.isEmpty() || hasKey(it, call.get()))
            .toList();
    if (candidates.isEmpty() && call.isPresent()) {
      // An action that its run no longer waits for is found by its ID alone.
      return CliJson.object().put("task", "/do").put("id", call.get());
    }
    List<String> waits = runJson.path("waitingFor").findValuesAsText("id");
    if (candidates.isEmpty() && waits.contains("freeze:database-copy")) {
      // A run of a frozen copy has not reached its next write, so the gateway finds that.
      return CliJson.object().put("task", "/do");
    }
    if (candidates.size() == 1) {
      return candidates.getFirst();
    }
    throw CliException.local(
        candidates.isEmpty()
            ? "The run is not waiting for the outcome of a matching call."
            : "The run is waiting for the outcome of several calls: "
                + String.join(", ", candidates.stream().map(it -> it.path("id").asText()).toList())
                + ".",
        candidates.isEmpty()
            ? "Inspect the run with `signalbox runs " + run + "`."
            : "Select one with --call.");
  }
}
