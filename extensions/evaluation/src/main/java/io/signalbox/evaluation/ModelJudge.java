package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.replay.TextDifference;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Asks a model for its opinion of a trial or of two texts, in a run of the caller. Methods block.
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

  /**
   * What a model has said.
   *
   * @param passed absent if it gave no verdict, and {@code reasons} then says why
   */
  record Opinion(
      Optional<Boolean> passed, String reasons, long costMicros, Optional<ErrorCode> failure) {
    Opinion {
      reasons = CheckResult.shorten(reasons);
    }

    static Opinion none(String reason, long costMicros, ErrorCode code) {
      return new Opinion(Optional.empty(), reason, costMicros, Optional.of(code));
    }
  }

  Answer ask(
      ApiCall call,
      RunId run,
      String caseId,
      SuiteCheck check,
      SuiteCheck.Judge judge,
      JsonNode work) {
    models.requireModel(call, judge.model());
    JudgePrompt prompt = newPrompt();
    Opinion opinion;
    if (work.toString().length() > MAX_WORK_LENGTH) {
      String detail = "The work has more than " + MAX_WORK_LENGTH + " characters.";
      opinion = Opinion.none(detail, 0, ErrorCode.LIMIT_EXCEEDED);
    } else if (!suites.registerCopy(run, caseId)) {
      opinion = Opinion.none("The case was erased.", 0, ErrorCode.SUITE_CASE_UNUSABLE);
    } else {
      opinion = send(call, run, prompt, prompt.request(judge, work), prompt::read);
    }
    String detail =
        opinion.passed().isPresent()
            ? opinion.reasons()
            : "The judge %s gave no opinion. %s".formatted(judge.model(), opinion.reasons());
    Optional<String> model = opinion.passed().map(_ -> judge.model());
    CheckResult result =
        new CheckResult(check.type(), check.name(), opinion.passed().orElse(false), detail, model);
    return new Answer(result, opinion.costMicros(), opinion.failure());
  }

  /** Asks whether two texts mean the same. The caller has registered the run as their copy. */
  Opinion compare(ApiCall call, RunId run, String model, TextDifference text) {
    if (text.recorded().length() + text.replayed().length() > MAX_WORK_LENGTH) {
      String detail = "The texts have more than " + MAX_WORK_LENGTH + " characters.";
      return Opinion.none(detail, 0, ErrorCode.LIMIT_EXCEEDED);
    }
    JudgePrompt prompt = newPrompt();
    try {
      models.requireModel(call, model);
      return send(call, run, prompt, prompt.request(model, text), prompt::readComparison);
    } catch (ProblemException | RefusalException e) {
      ProblemException problem = ProblemMapper.toProblem(e);
      return Opinion.none(problem.detail(), 0, codeOf(problem));
    }
  }

  private static JudgePrompt newPrompt() {
    return new JudgePrompt(UUID.randomUUID().toString().substring(0, 8));
  }

  private static ErrorCode codeOf(ProblemException problem) {
    return ErrorCode.parse(problem.errorCodeId()).orElse(ErrorCode.UNAVAILABLE);
  }

  private Opinion send(
      ApiCall call,
      RunId run,
      JudgePrompt prompt,
      JsonNode request,
      Function<String, Optional<JudgePrompt.Verdict>> reader) {
    String model = request.path("model").asText();
    JsonNode input = Json.object().put("model", model).set("request", request);
    var start = RunStarter.StartRequest.builtin("ask-model", input);
    var started = starter.startAs(call, run, start, Optional.of(TIMEOUT));
    RunView asked = TrialRuns.await(started, TIMEOUT.multipliedBy(2));
    long cost = asked.usage().costMicros();
    if (asked.status() != RunStatus.COMPLETED) {
      new TrialRuns(runs).cancel(call, run.id(), "The judge did not answer.");
      ErrorCode code = codeOf(SingleTaskRunner.toProblem(asked));
      // The usual remedy for a budget, a lower max_tokens, is not open to the author of a check.
      String reason =
          code == ErrorCode.BUDGET_EXCEEDED
              ? "A budget refused its request to %s. Raise the budget, lower parallelism, or choose a cheaper model that has a price."
                  .formatted(model)
              : TrialRuns.describeFailure(asked)
                  .replaceFirst("^" + Pattern.quote(model + ": "), "");
      return Opinion.none(reason, cost, code);
    }
    Optional<JsonNode> output = Blocking.await(runs.loadBlobs(run, asked)).output();
    String reply = output.map(it -> it.at("/choices/0/message/content").asText("")).orElse("");
    Optional<String> doubt = prompt.readDoubt(reply);
    if (doubt.isPresent()) {
      return Opinion.none("It is unsure. " + doubt.get(), cost, ErrorCode.INVALID_REQUEST);
    }
    String unreadable = "Its reply does not end with a verdict: " + reply;
    return reader
        .apply(reply)
        .map(it -> new Opinion(Optional.of(it.passed()), it.reasons(), cost, Optional.empty()))
        .orElseGet(() -> Opinion.none(unreadable, cost, ErrorCode.INVALID_REQUEST));
  }
}
