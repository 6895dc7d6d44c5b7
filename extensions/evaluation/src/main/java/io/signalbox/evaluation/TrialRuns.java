package io.signalbox.evaluation;

import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Names and ends the runs of trials. Methods that read or await a run block. */
record TrialRuns(RunEntityClient runs) {
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);
  private static final Set<String> GENERAL_TITLES =
      Set.of(
          WorkflowError.COMMUNICATION_TITLE, "Runtime error", "Upstream error", "Validation error");

  /** Returns the call in which trials run. Only it may start runs with their reserved IDs. */
  static ApiCall detach(ApiCall call) {
    return call.detach().withAttribute(RunStarter.EVALUATION, true);
  }

  /** Waits for a step of a trial, or fails with 408. */
  static <T> T await(CompletionStage<T> step, Duration timeout) {
    if (!Blocking.awaitDone(step.toCompletableFuture(), timeout)) {
      throw ProblemException.of(408, "timeout", "There was no answer within " + timeout + ".");
    }
    return Blocking.await(step);
  }

  static boolean usesJob(Evaluation evaluation) {
    Evaluation.Kind kind = evaluation.settings().subject().kind();
    return kind != Evaluation.Kind.AGENT && kind != Evaluation.Kind.CREW;
  }

  /**
   * Returns the name of the trial's current attempt. All turns of a model comparison share one job.
   */
  static String name(Evaluation evaluation, Trial trial) {
    boolean isShared = evaluation.suite().isEmpty();
    Evaluation.Limits limits = evaluation.settings().limits();
    int number = isShared ? 1 : trial.number();
    int attempt = isShared ? 1 : trial.attempt();
    return EvaluationRuns.name(
        evaluation.id(), limits.budgetMicros(), limits.isPerTrial(), number, attempt);
  }

  static String runId(Evaluation evaluation, Trial trial) {
    return name(evaluation, trial) + (usesJob(evaluation) ? ".job" : "");
  }

  /**
   * Returns the ID of the run for a later message of a session, as {@link ReplayService#runAgent}
   * names it.
   */
  static String turnId(String first, int turn) {
    return first + ".turn" + turn;
  }

  /** Says why a run did not complete, without a title that only names the type of its error. */
  static String describeFailure(RunView run) {
    return run.error()
        .filter(it -> GENERAL_TITLES.contains(it.title()))
        .flatMap(WorkflowError::detail)
        .orElseGet(() -> SingleTaskRunner.toProblem(run).detail());
  }

  /** Returns the run with this ID and those of the later messages, as far as they exist. */
  List<RunView> find(ApiCall call, String id) {
    List<RunView> found = new ArrayList<>();
    try {
      while (true) {
        String next = found.isEmpty() ? id : turnId(id, found.size() + 1);
        found.add(Blocking.await(runs.get(new RunId(call.tenant(), next))));
      }
    } catch (ProblemException problem) {
      if (problem.status() >= 500) {
        throw problem;
      }
      return found;
    }
  }

  /** Cancels those of the runs that have not ended, and returns what the runs have cost. */
  long cancel(ApiCall call, String id, String reason) {
    List<RunView> found = find(call, id);
    for (RunView run : found) {
      if (!run.status().ended()) {
        var cancelled = runs.cancel(new RunId(call.tenant(), run.id()), call.caller().id(), reason);
        Blocking.awaitDone(cancelled.toCompletableFuture(), END_TIMEOUT);
      }
    }
    return found.stream().mapToLong(it -> it.usage().costMicros()).sum();
  }
}
