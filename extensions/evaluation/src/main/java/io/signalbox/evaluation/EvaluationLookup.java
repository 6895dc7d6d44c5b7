package io.signalbox.evaluation;

import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds, awaits and cancels evaluations and model comparisons. Methods block. */
record EvaluationLookup(EvaluationStore store, TrialRunner trials) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(25);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Pattern ID = Pattern.compile("[0-9a-f]{24}");

  /** Returns a new ID. */
  private static String newId(InstantSource clock) {
    return EvaluationRuns.evaluationId(
        clock.instant(), UUID.randomUUID().getLeastSignificantBits());
  }

  /** Returns an evaluation that the caller starts now. A model comparison has no suite. */
  Evaluation newEvaluation(ApiCall call, Optional<Suite> suite, Evaluation.Settings settings) {
    InstantSource clock = trials.subjects().clock();
    return new Evaluation(
        newId(clock),
        suite.map(Suite::name),
        suite.map(Suite::revision).orElse(""),
        settings,
        Evaluation.Status.RUNNING,
        Optional.empty(),
        call.caller().id(),
        clock.instant(),
        Optional.empty());
  }

  /** Returns the evaluation in the path, or the model comparison if the path is that of one. */
  Evaluation require(ApiCall call) {
    boolean isComparison = call.endpoint().pattern().contains("model-comparisons");
    return Optional.of(call.path("id"))
        .filter(ID.asMatchPredicate())
        .flatMap(it -> store.find(call.tenant(), it))
        .filter(it -> it.suite().isEmpty() == isComparison)
        .filter(it -> isVisible(call, it))
        .orElseThrow(() -> notFound(isComparison));
  }

  static ProblemException notFound(boolean isComparison) {
    return ProblemException.notFound(
        "There is no such " + (isComparison ? "model comparison." : "evaluation."));
  }

  /** An evaluation follows its suite. A comparison follows its thread, which its routes check. */
  private boolean isVisible(ApiCall call, Evaluation evaluation) {
    return evaluation.suite().stream()
        .map(it -> new ResourceId(ResourceId.SUITE, it))
        .allMatch(it -> trials.access().guard().accessOf(call, it) == AccessLevel.FULL);
  }

  /** Returns the evaluation once it has stopped, or when the time in {@code wait} is up. */
  Evaluation await(ApiCall call) {
    Duration timeout = QueryParameters.duration(call, "wait", MAX_WAIT).orElse(Duration.ZERO);
    Predicate<Evaluation> hasEnded = it -> it.status() != Evaluation.Status.RUNNING;
    return Blocking.poll(timeout, POLL_INTERVAL, () -> require(call), hasEnded);
  }

  Evaluation cancel(ApiCall call) {
    Evaluation evaluation = require(call);
    if (evaluation.suite().isEmpty() && !evaluation.startedBy().equals(call.caller().id())) {
      throw ProblemException.conflict(
          "Only %s, who started this comparison, can cancel it.".formatted(evaluation.startedBy()));
    }
    String reason = "It was cancelled by " + call.caller().id() + ".";
    store
        .cancel(evaluation.id(), reason)
        .forEach(it -> trials.cancelRun(call, evaluation, trials.require(evaluation, it), reason));
    return require(call);
  }
}
