package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.evaluation.replay.ReplayService;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.suite.CaseContent;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.replay.ComparisonOptions;
import io.signalbox.replay.RecordingComparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts trials as replays of their cases, and stores their results. Methods block. */
record TrialRunner(
    SuiteAccess access,
    EvaluationStore store,
    ReplayService replays,
    SubjectExecutor subjects,
    TrialGrader grader) {
  /** A trial that has been started, with the content of its case. */
  record Started(Trial trial, CaseContent content, Recording recording, ReplayOptions options) {}

  Trial require(Evaluation evaluation, int number) {
    return store.listTrials(evaluation.id(), number - 1, 1).stream()
        .filter(it -> it.number() == number)
        .findFirst()
        .orElseThrow(
            () -> ProblemException.notFound("The evaluation has no trial " + number + "."));
  }

  /**
   * Runs a trial of a subject that the gateway executes. It throws only if the gateway itself
   * fails.
   */
  void run(ApiCall call, Evaluation evaluation, Optional<TrialDefinitions> definition, int number) {
    Trial before = require(evaluation, number);
    if (before.status() == Trial.Status.RUNNING) {
      cancelRun(call, evaluation, before, "The trial is started again.");
    }
    Optional<Started> started = begin(call, evaluation, before);
    if (started.isPresent()) {
      Started it = started.get();
      conclude(call, evaluation, it, () -> subjects.execute(call, evaluation, definition, it));
    }
  }

  /** Brings the subject to its end and grades the trial, or else records why that failed. */
  private void conclude(
      ApiCall call, Evaluation evaluation, Started started, Supplier<SubjectExecutor.Ending> end) {
    try {
      grade(call, evaluation, started, end.get());
    } catch (ProblemException | RefusalException e) {
      fail(call, evaluation, started.trial(), ProblemMapper.toProblem(e));
    }
  }

  /** Stores an error for the trial, unless a later attempt may succeed. */
  private void fail(ApiCall call, Evaluation evaluation, Trial trial, ProblemException problem) {
    if (problem.status() == 503) {
      throw problem;
    }
    cancelRun(call, evaluation, trial, "The trial ended with an error.");
    Optional<String> detail =
        Optional.of("The trial ended with the error " + problem.errorCodeId() + ".");
    Optional<JsonNode> content =
        Optional.of(Json.object().put("detail", CheckResult.shorten(problem.detail())));
    var result = new Trial.Result(Trial.Status.ERROR, detail, 0, content);
    store.finishTrial(evaluation.id(), trial, result);
  }

  /** Cancels the run of a trial that will not be graded, and counts what it has cost. */
  void cancelRun(ApiCall call, Evaluation evaluation, Trial trial, String reason) {
    long cost =
        new TrialRuns(replays.jobs().modules().runs())
            .cancel(call, TrialRuns.runId(evaluation, trial), reason);
    if (evaluation.suite().isPresent()) {
      store.addCost(evaluation.id(), trial.number(), cost);
    }
  }

  /** Begins the next attempt of a trial, unless it has ended or must be skipped. */
  Optional<Started> begin(ApiCall call, Evaluation evaluation, Trial before) {
    if (before.status().hasEnded()) {
      return Optional.empty();
    }
    Optional<String> obstacle = findObstacle(evaluation);
    if (obstacle.isPresent()) {
      store.finishTrial(
          evaluation.id(), before, Trial.Result.of(Trial.Status.SKIPPED, obstacle.get()));
      return Optional.empty();
    }
    if (lacksChecks(call, evaluation, before)) {
      store.finishTrial(
          evaluation.id(), before, Trial.Result.of(Trial.Status.ERROR, TrialGrader.NO_CHECKS));
      return Optional.empty();
    }
    return store.startTrial(evaluation.id(), before.number(), before.attempt())
        ? load(call, evaluation, require(evaluation, before.number()))
        : Optional.empty();
  }

  /** Such a trial cannot pass, so no model is paid for it. */
  private boolean lacksChecks(ApiCall call, Evaluation evaluation, Trial trial) {
    Suite suite = suiteOf(call, evaluation);
    if (!suite.checks().isEmpty() || suite.rules().isReview()) {
      return false;
    }
    var content = access.store().loadContent(call.tenant(), trial.caseId());
    return content.isPresent() && CaseContent.fromJson(content.get()).checks().isEmpty();
  }

  private Suite suiteOf(ApiCall call, Evaluation evaluation) {
    return access.require(call, evaluation.suite().orElseThrow());
  }

  private Optional<String> findObstacle(Evaluation evaluation) {
    if (evaluation.startedAt().plus(EvaluationRuns.MAX_AGE).isBefore(subjects.clock().instant())) {
      return Optional.of("The evaluation was started more than a day ago.");
    }
    Optional<Long> allowance = evaluation.settings().limits().budgetMicros();
    return allowance
        .filter(_ -> !evaluation.settings().limits().isPerTrial())
        .filter(budget -> budget > 0 && store.costMicros(evaluation.id()) >= budget)
        .map(_ -> "The budget of the evaluation is used up.");
  }

  /** Loads the case of a running trial, and skips the trial if the case has no content. */
  Optional<Started> load(ApiCall call, Evaluation evaluation, Trial trial) {
    Optional<SuiteCase> saved = access.store().findCaseById(call.tenant(), trial.caseId());
    saved.ifPresent(it -> SuiteAccess.requireReadable(call, it));
    RunId run = new RunId(call.tenant(), TrialRuns.runId(evaluation, trial));
    Optional<CaseContent> content =
        access.store().registerCopy(run, trial.caseId())
            ? access.store().loadContent(call.tenant(), trial.caseId()).map(CaseContent::fromJson)
            : Optional.empty();
    if (content.isEmpty()) {
      String reason =
          saved.map(it -> SuiteAccess.unusable(it).detail()).orElse("The case was deleted.");
      store.finishTrial(evaluation.id(), trial, Trial.Result.of(Trial.Status.SKIPPED, reason));
      return Optional.empty();
    }
    saved.ifPresent(it -> SuiteAccess.requireHistoryReadable(call, it, content.get()));
    Evaluation.Settings settings = evaluation.settings();
    Recording recording = content.get().parseRecording();
    if (settings.subject().kind() == Evaluation.Kind.RECORDING) {
      recording = HostedRecordings.withoutTaintDecisions(recording);
    }
    TextRules rules = suiteOf(call, evaluation).rules();
    ReplayOptions options = content.get().options(settings.model(), settings.liveReads(), rules);
    return Optional.of(new Started(trial, content.get(), recording, options));
  }

  /** Leaves out a trial that its client does not run, and cancels its job if it has one. */
  void leaveOut(ApiCall call, Evaluation evaluation, Trial trial) {
    if (trial.status() == Trial.Status.RUNNING) {
      cancelRun(call, evaluation, trial, Trial.LEFT_OUT);
    }
    store.finishTrial(
        evaluation.id(), trial, Trial.Result.of(Trial.Status.SKIPPED, Trial.LEFT_OUT));
  }

  /** Ends the job of an external agent's trial and grades it. */
  void finish(ApiCall call, Evaluation evaluation, Trial trial, SubjectExecutor.Ending reported) {
    Supplier<SubjectExecutor.Ending> end =
        () -> {
          subjects.client().end(call, TrialRuns.name(evaluation, trial));
          return reported;
        };
    load(call, evaluation, trial).ifPresent(it -> conclude(call, evaluation, it, end));
  }

  private void grade(
      ApiCall call, Evaluation evaluation, Started started, SubjectExecutor.Ending ending) {
    Trial trial = started.trial();
    Recording replayed = replays.replayed(call.tenant(), TrialRuns.runId(evaluation, trial));
    Suite suite = suiteOf(call, evaluation);
    ComparisonOptions options = ComparisonOptions.NONE.excluding(suite.rules().exclude());
    var comparison = RecordingComparator.compare(started.recording(), replayed, List.of(), options);
    var output = ending.result().or(replayed::result).orElse(NullNode.getInstance());
    TrialWork work =
        new TrialWork(started.content().input(), started.recording(), replayed, comparison, output);
    List<SuiteCheck> checks = started.content().checksIn(suite);
    var result =
        grader.grade(call, evaluation, trial, checks, suite.rules(), work, ending.failure());
    store.finishTrial(evaluation.id(), trial, result);
  }
}
