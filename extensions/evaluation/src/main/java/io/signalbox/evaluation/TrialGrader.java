package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.DecisionStore;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.store.TrialReview;
import io.signalbox.evaluation.suite.CheckExpressions;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.ReplayWarning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Evaluates the checks of a trial whose agent has finished. Methods block. */
record TrialGrader(CheckExpressions expressions, TextReviewer reviewer) {
  private static final Duration JUDGE_TIME = Duration.ofMinutes(5);

  /**
   * A trial has its own error or warning for most of these, and other cases may use an exclusion.
   */
  private static final Set<String> UNREPORTED =
      Set.of(
          ReplayWarning.MODEL_FAILED,
          ReplayWarning.NOTHING_COMPARED,
          ReplayWarning.TEXTS_NOT_CHECKED,
          ReplayWarning.UNUSED_EXCLUSIONS);

  static final String OVER_BUDGET = "A budget did not cover a model call of this trial.";
  static final String NO_CHECKS =
      "Neither the suite nor the case has a check. Add one, such as sameEffects.";

  /**
   * Returns the result of the trial. The store completes its review with the decisions on its
   * texts.
   *
   * @param failure why the agent did not end normally
   */
  Trial.Result grade(
      ApiCall call,
      Evaluation evaluation,
      Trial trial,
      List<SuiteCheck> checks,
      TextRules rules,
      TrialWork work,
      Optional<String> failure) {
    // The review reports the verdict in place of the check sameEffects.
    List<SuiteCheck> others =
        checks.stream()
            .filter(it -> !rules.isReview() || !it.rule().equals(new SuiteCheck.SameEffects(false)))
            .toList();
    Trial.Result checked =
        runChecks(call, evaluation, trial, others, work, failure, rules.isReview());
    if (checked.status() != Trial.Status.PASSED && checked.status() != Trial.Status.FAILED) {
      return checked;
    }
    ObjectNode content = (ObjectNode) checked.content().orElseThrow();
    Map<Trial.Note, String> warnings = TrialWarnings.of(work, checks, rules);
    warnings.values().forEach(content.withArray("warnings")::add);
    long cost = checked.costMicros();
    if (rules.isReview()) {
      TrialReview review = work.review(checks, rules);
      content.set(TrialReview.FIELD, Json.tree(review));
      DecisionStore.Holder holder =
          new DecisionStore.OfCase(evaluation.suite().orElseThrow(), trial.caseId());
      if (rules.judge().isPresent()
          && checked.status() == Trial.Status.PASSED
          && review.awaitsDecisions(reviewer.store().load(holder).byText())) {
        var subject = new TextReviewer.Subject(TrialRuns.runId(evaluation, trial), holder);
        String prefix = TrialRuns.name(evaluation, trial) + ".judge-";
        TextReviewer.Judgement judgement =
            reviewer.ask(
                call, subject, work.comparison().texts(), rules.judge().get(), prefix, JUDGE_TIME);
        cost += judgement.costMicros();
        judgement.warnings().forEach(content.withArray("warnings")::add);
      }
    }
    if (content.path("warnings").isEmpty()) {
      content.remove("warnings");
    }
    return new Trial.Result(
        checked.status(), checked.detail(), cost, Optional.of(content), warnings.keySet());
  }

  private Trial.Result runChecks(
      ApiCall call,
      Evaluation evaluation,
      Trial trial,
      List<SuiteCheck> checks,
      TrialWork work,
      Optional<String> failure,
      boolean isReview) {
    ObjectNode content = Json.object();
    ArrayNode results = content.putArray("checks");
    Consumer<String> warn = it -> content.withArray("warnings").add(it);

    work.comparison().warnings().stream()
        .filter(it -> !UNREPORTED.contains(it.code()))
        .forEach(it -> warn.accept(it.message()));
    content.put("reworded", work.comparison().rewordedTexts().size());
    work.findUnknownTools(checks).forEach(warn);
    if (evaluation.settings().subject().kind() == Evaluation.Kind.RECORDING
        && !work.comparison().same()
        && HostedRecordings.hasHostedCalls(work.recorded())) {
      warn.accept(HostedRecordings.WARNING);
    }
    RecordedHistory.in(work.recorded().input())
        .flatMap(RecordedHistory::withheld)
        .ifPresent(it -> warn.accept("The case lacks the earlier history of its session. " + it));
    Optional<Outcome.Failed> recordedFailure = RecordedFailure.ofLastModelCall(work.recorded());
    RecordedFailure.codeOfRun(work.recorded())
        .map(
            "The recorded run failed with %s, so a trial that ends with the same error can pass."
                ::formatted)
        .or(() -> RecordedFailure.findWarning(work.recorded()))
        .ifPresent(warn);
    long cost = work.replayed().usage().costMicros();
    List<String> failed = new ArrayList<>();
    Consumer<CheckResult> add =
        it -> {
          results.add(Json.tree(it));
          if (!it.passed()) {
            failed.add(it.name() + ": " + it.detail());
          }
        };
    checks.forEach(it -> check(call, it, work).ifPresent(add));
    Optional<Outcome.Failed> refusal = RecordedFailure.ofLastModelCall(work.replayed());
    // A refusal that the recording repeats says nothing about today's budgets.
    boolean isRecordedRefusal =
        evaluation.settings().model().equals(ReplayOptions.RECORDED)
            && isOverBudget(recordedFailure);
    if (isOverBudget(refusal) && !isRecordedRefusal) {
      JsonNode detail = Json.object().put("detail", OVER_BUDGET + " " + refusal.get().detail());
      return result(Trial.Status.SKIPPED, OVER_BUDGET, cost, detail);
    }
    Optional<String> error =
        failure
            .or(() -> findError(evaluation, work))
            .or(() -> Optional.of(NO_CHECKS).filter(_ -> checks.isEmpty() && !isReview));
    if (error.isPresent()) {
      content.put("detail", CheckResult.shorten(error.get()));
      return result(Trial.Status.ERROR, "The trial ended with an error.", cost, content);
    }
    // A judge cannot save a trial, so it is paid only for one that has passed everything else.
    boolean isDifferent = isReview && work.comparison().verdict() == ReplayVerdict.DIFFERENT;
    for (int i = 0; i < checks.size() && failed.isEmpty() && !isDifferent; i++) {
      if (checks.get(i).rule() instanceof SuiteCheck.Judge rule) {
        String suffix = ".judge-" + UUID.randomUUID().toString().substring(0, 8);
        RunId run = new RunId(call.tenant(), TrialRuns.name(evaluation, trial) + suffix);
        ModelJudge.Answer answer =
            reviewer.judge().ask(call, run, trial.caseId(), checks.get(i), rule, work.forJudge());
        cost += answer.costMicros();
        add.accept(answer.result());
        if (answer.failure().equals(Optional.of(ErrorCode.BUDGET_EXCEEDED))) {
          return result(Trial.Status.SKIPPED, OVER_BUDGET, cost, content);
        }
        if (answer.failure().isPresent()) {
          content.put("detail", answer.result().detail());
          return result(Trial.Status.ERROR, "The judge gave no opinion.", cost, content);
        }
      }
    }
    return failed.isEmpty()
        ? new Trial.Result(Trial.Status.PASSED, Optional.empty(), cost, Optional.of(content))
        : result(
            Trial.Status.FAILED, "A check failed.", cost, content.put("detail", failed.getFirst()));
  }

  private static Optional<String> findError(Evaluation evaluation, TrialWork work) {
    if (work.replayed().steps().isEmpty()) {
      return Optional.of(
          EvaluationRoutes.isExternal(evaluation)
              ? "The agent made no call in the replay. Check that it uses the job's addresses."
              : "The trial made no call, so it tested nothing.");
    }
    var recorded = work.recorded().modelSteps().toList();
    return RecordedFailure.ofLastModelCall(work.replayed())
        .filter(_ -> recorded.isEmpty() || recorded.getLast().response().isPresent())
        .map(it -> "The last model call failed: " + it.detail());
  }

  private static boolean isOverBudget(Optional<Outcome.Failed> failure) {
    return failure.filter(it -> it.errorCode() == ErrorCode.BUDGET_EXCEEDED).isPresent();
  }

  private static Trial.Result result(
      Trial.Status status, String detail, long costMicros, JsonNode content) {
    return new Trial.Result(status, Optional.of(detail), costMicros, Optional.of(content));
  }

  private Optional<CheckResult> check(ApiCall call, SuiteCheck check, TrialWork work) {
    return switch (check.rule()) {
      case SuiteCheck.SameEffects it -> Optional.of(work.checkEffects(check, it));
      case SuiteCheck.ToolCalls it -> Optional.of(work.checkCalls(check, it));
      case SuiteCheck.MaxCost it -> Optional.of(work.checkCost(check, it));
      case SuiteCheck.MaxTurns it -> Optional.of(work.checkTurns(check, it));
      case SuiteCheck.Expression it -> {
        WorkflowCatalog.Evaluated outcome =
            expressions.evaluate(call.tenant(), it.source(), work.result(), work.variables());
        JsonNode value = outcome.value().orElse(NullNode.getInstance());
        String detail =
            outcome.error().isPresent()
                ? "The expression failed: " + outcome.error().get()
                : "%s gave %s.".formatted(it.source(), value);
        yield Optional.of(CheckResult.of(check, value.booleanValue(), detail));
      }
      case SuiteCheck.Judge _ -> Optional.empty();
    };
  }
}
