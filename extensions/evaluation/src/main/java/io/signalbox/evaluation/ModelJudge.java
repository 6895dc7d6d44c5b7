package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Asks a model for its opinion of a trial, in a run that the evaluation's budget pays for. Methods
 * block.
 */
record ModelJudge(
    RunStarter starter, RunEntityClient runs, ModelRequestService models, SuiteStore suites) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Longer work is not shortened, because the part that is cut could be the faulty one. */
  private static final int MAX_WORK_LENGTH = 200_000;

  /**
   * The outcome of asking a judge.
   *
   * @param failure present if there is no opinion
   */
  record Answer(CheckResult result, long costMicros, Optional<ErrorCode> failure) {}

  Answer ask(
      ApiCall call,
      RunId run,
      String caseId,
      SuiteCheck check,
      SuiteCheck.Judge judge,
      JsonNode work) {
    models.requireModel(call, judge.model());
    if (work.toString().length() > MAX_WORK_LENGTH) {
      return unanswered(
          check,
          "The work has more than " + MAX_WORK_LENGTH + " characters.",
          0,
          ErrorCode.LIMIT_EXCEEDED);
    }
    if (!suites.registerCopy(run, caseId)) {
      return unanswered(check, "The case was erased.", 0, ErrorCode.SUITE_CASE_UNUSABLE);
    }
    JudgePrompt prompt = new JudgePrompt(UUID.randomUUID().toString().substring(0, 8));
    JsonNode input =
        Json.object().put("model", judge.model()).set("request", prompt.request(judge, work));
    RunView asked =
        TrialRuns.await(
            starter.startAs(
                call,
                run,
                RunStarter.StartRequest.builtin("ask-model", input),
                Optional.of(TIMEOUT)),
            TIMEOUT.multipliedBy(2));
    long cost = asked.usage().costMicros();
    if (asked.status() != RunStatus.COMPLETED) {
      new TrialRuns(runs).cancel(call, run.id(), "The judge did not answer.");
      ProblemException problem = SingleTaskRunner.toProblem(asked);
      ErrorCode code = ErrorCode.parse(problem.errorCodeId()).orElse(ErrorCode.UNAVAILABLE);
      // The usual remedy for a budget, a lower max_tokens, is not open to the author of a check.
      return unanswered(
          check,
          code == ErrorCode.BUDGET_EXCEEDED
              ? "A budget refused its request to %s. Raise the budget, lower parallelism, or choose a cheaper model that has a price."
                  .formatted(judge.model())
              : TrialRuns.describeFailure(asked)
                  .replaceFirst("^" + Pattern.quote(judge.model() + ": "), ""),
          cost,
          code);
    }
    String reply =
        Blocking.await(runs.loadBlobs(run, asked))
            .output()
            .map(it -> it.at("/choices/0/message/content").asText(""))
            .orElse("");
    return prompt
        .read(reply)
        .map(
            it ->
                new Answer(
                    new CheckResult(
                        check.type(),
                        check.name(),
                        it.passed(),
                        it.reasons(),
                        Optional.of(judge.model())),
                    cost,
                    Optional.empty()))
        .orElseGet(
            () ->
                unanswered(
                    check,
                    "Its reply does not end with a verdict: " + CheckResult.shorten(reply),
                    cost,
                    ErrorCode.INVALID_REQUEST));
  }

  private static Answer unanswered(
      SuiteCheck check, String reason, long costMicros, ErrorCode code) {
    String judge = check.rule() instanceof SuiteCheck.Judge it ? "judge " + it.model() : "judge";
    return new Answer(
        CheckResult.of(check, false, "The %s gave no opinion. %s".formatted(judge, reason)),
        costMicros,
        Optional.of(code));
  }
}
