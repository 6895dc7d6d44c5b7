package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.regression.AgentLauncher.AgentExit;
import io.signalbox.cli.regression.AgentLauncher.AgentStreams;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs the user's command once for each trial of an evaluation. The gateway judges the trials. */
final class ExternalTrialRunner {
  private static final int KEPT_LINES = 15;
  private static final Set<Integer> INVALID_REQUEST = Set.of(400, 413, 422);

  private final GatewayClient client;
  private final String path;
  private final AgentLauncher launcher;
  private final int total;
  private final TrialOutputs outputs;
  private final AtomicInteger started = new AtomicInteger();
  private final Queue<CliException> failures = new ConcurrentLinkedQueue<>();
  private final TerminalWriter err = TerminalWriter.standardError();
  private int ended;

  ExternalTrialRunner(
      GatewayClient client, String path, AgentLauncher launcher, int total, TrialOutputs outputs) {
    this.outputs = outputs;
    this.client = client;
    this.path = path;
    this.launcher = launcher;
    this.total = total;
  }

  /** Returns when all trials have ended. After a failure of the CLI, no further trial starts. */
  void run(int parallelism) throws CliException {
    try (ExecutorService workers = Executors.newThreadPerTaskExecutor(Thread::new)) {
      for (int i = 0; i < Math.min(parallelism, total); i++) {
        workers.execute(this::work);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.element();
    }
  }

  private void work() {
    try {
      for (int number = started.incrementAndGet();
          number <= total && failures.isEmpty();
          number = started.incrementAndGet()) {
        runTrial(path + "/trials/" + number);
      }
    } catch (CliException failure) {
      fail(failure);
    } catch (RuntimeException bug) {
      fail(CliException.local("A trial failed unexpectedly: " + bug, "This is a bug. Report it."));
    }
  }

  private void fail(CliException failure) {
    failures.add(failure);
    launcher.stop();
  }

  private void runTrial(String trialPath) throws CliException {
    JsonNode trial =
        RequestRetrier.send(() -> client.query(trialPath + "/start", CliJson.object()));
    if (!trial.path("status").asText().equals("running")) {
      printProgress(trial, List.of());
      return;
    }
    OpenedReplay.requireConfirmation(trial);
    OpenedReplay replay =
        OpenedReplay.of(
            trial.path("job").asText(),
            trial.path("run").asText(),
            OpenedReplay.taskText(trial.path("input")),
            trial.path("replay"));
    Deque<String> output = new ConcurrentLinkedDeque<>();
    Consumer<String> keep =
        line -> {
          output.add(line);
          if (output.size() > KEPT_LINES) {
            output.poll();
          }
        };
    AgentExit exit = launcher.run(replay, new AgentStreams(keep, keep, false));
    ObjectNode body = CliJson.object();
    exit.result().ifPresent(it -> body.set("result", it));
    if (!exit.problems().isEmpty()) {
      body.put("error", String.join(" ", exit.problems()));
    }
    JsonNode judged = finish(trialPath + "/finish", body);
    // The output may hold secrets, so it is shown here and never sent to the gateway.
    boolean isError = judged.path("status").asText().equals("error");
    List<String> shown = isError ? List.copyOf(output) : List.of();
    outputs.put(judged.path("number").asInt(), shown);
    printProgress(judged, shown);
  }

  /** A result that the gateway refuses is an error of its own trial, and the others go on. */
  private JsonNode finish(String finishPath, ObjectNode body) throws CliException {
    try {
      return RequestRetrier.send(() -> client.query(finishPath, body));
    } catch (CliException failure) {
      if (!body.has("result") || !INVALID_REQUEST.contains(failure.status())) {
        throw failure;
      }
      String cause = failure.problem().path("detail").asText("It is too large or malformed.");
      return finish(
          finishPath, CliJson.object().put("error", "The result file is unusable: " + cause));
    }
  }

  private synchronized void printProgress(JsonNode trial, List<String> output) {
    ended++;
    err.println(
        "[%d/%d] ".formatted(ended, total),
        EvaluationPrinter.status(trial),
        " " + trial.path("case").asText());
    output.forEach(line -> err.println("  | " + line));
  }
}
