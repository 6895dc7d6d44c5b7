package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.recording.ReplayOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** The routes that start, follow, resume and cancel the evaluations of suites. */
record EvaluationRoutes(
    EvaluationLookup lookup, TrialRunner trials, DraftService drafts, EvaluationDriver driver) {
  static final String EVALUATION = "/v1/evaluations/{id}";
  static final String EVALUATE = "suite:evaluate";
  static final String READ = "suite:read";
  static final int MAX_TRIALS = 20_000;

  /** The client runs the trials of an external agent, and each of its requests renews the lease. */
  static final EvaluationStore.Lease EXTERNAL =
      new EvaluationStore.Lease("client", Duration.ofHours(1));

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/suites/{name}/evaluations", this::list)
            .requires("suite:read", OwnerRule.DEFINITION),
        HttpEndpoint.post("/v1/suites/{name}/evaluations", Urgency.ORDINARY, this::start)
            .requires(EVALUATE, OwnerRule.DEFINITION),
        HttpEndpoint.get(EVALUATION, call -> ApiResponse.ok(render(lookup.await(call), true)))
            .requires(READ, OwnerRule.HANDLER),
        HttpEndpoint.post(
                EVALUATION + "/cancel",
                Urgency.URGENT,
                call -> ApiResponse.ok(render(lookup.cancel(call), true)))
            .requires(EVALUATE, OwnerRule.HANDLER),
        HttpEndpoint.delete(EVALUATION, Urgency.ORDINARY, this::delete)
            .requires("suite:write", OwnerRule.HANDLER),
        HttpEndpoint.post(EVALUATION + "/resume", Urgency.ORDINARY, this::resume)
            .requires(EVALUATE, OwnerRule.HANDLER));
  }

  private ObjectNode render(Evaluation evaluation, boolean withCases) {
    return new EvaluationReport(evaluation, lookup.store().tally(evaluation.id()))
        .toJson(withCases);
  }

  private ApiResponse list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    String suite = trials.access().require(call, call.path("name")).name();
    var found = lookup.store().list(call.tenant(), suite, QueryParameters.cursor(call), limit + 1);
    return QueryParameters.page(found, limit, Evaluation::id, it -> render(it, false));
  }

  private ApiResponse start(ApiCall call) {
    Suite suite = trials.access().require(call, call.path("name"));
    EvaluationRequest request = call.bind(EvaluationRequest::read);
    List<SuiteCase> all = trials.access().allCases(call, suite);
    List<SuiteCase> cases = select(suite, all, request);
    cases.forEach(it -> SuiteAccess.requireReadable(call, it));
    Optional<TrialDefinitions> definition = authorize(call, suite, request.settings());
    Evaluation.Settings settings = request.resolved(definition, cases.size() == all.size());
    Evaluation evaluation = lookup.newEvaluation(call, Optional.of(suite), settings);
    EvaluationStore.Lease lease = isExternal(evaluation) ? EXTERNAL : driver.newLease(call);
    lookup.store().create(call.tenant(), evaluation, cases, lease);
    drive(call, evaluation, definition, lease);
    return ApiResponse.created("/v1/evaluations/" + evaluation.id(), render(evaluation, true));
  }

  private static List<SuiteCase> select(
      Suite suite, List<SuiteCase> all, EvaluationRequest request) {
    Set<String> unknown = new TreeSet<>(request.cases());
    all.forEach(it -> unknown.remove(it.name()));
    if (!unknown.isEmpty()) {
      throw ProblemException.invalid(
          "The suite '%s' has no case '%s'.".formatted(suite.name(), unknown.iterator().next()));
    }
    if (all.isEmpty()) {
      throw ProblemException.conflict(
              "The suite '%s' has no cases, so nothing can pass it. Save or import cases first."
                  .formatted(suite.name()))
          .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
    }
    List<SuiteCase> cases =
        all.stream()
            .filter(it -> request.cases().isEmpty() || request.cases().contains(it.name()))
            .toList();
    if (cases.size() * request.settings().repeats() > MAX_TRIALS) {
      throw ProblemException.invalid(
              "An evaluation can have at most %d trials. Use fewer cases or repeats."
                  .formatted(MAX_TRIALS))
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    return cases;
  }

  /**
   * Checks that the caller may use the models and the subject, and returns the subject's
   * definition.
   */
  private Optional<TrialDefinitions> authorize(
      ApiCall call, Suite suite, Evaluation.Settings settings) {
    ModelRequestService models = trials.subjects().client().models();
    String model = settings.model().replaceFirst("^route:", ModelRoute.PREFIX);
    if (!model.equals(ReplayOptions.LIVE) && !model.equals(ReplayOptions.RECORDED)) {
      models.requireModel(call, model);
    }
    for (SuiteCheck check : SuiteCheck.parse(suite.checks())) {
      if (check.rule() instanceof SuiteCheck.Judge judge) {
        models.requireModel(call, judge.model());
      }
    }
    suite.rules().judge().ifPresent(it -> models.requireModel(call, it));
    if (settings.subject().name().isEmpty()) {
      TrialJobClient.requirePermission(call);
    }
    return settings.subject().name().map(_ -> drafts.resolve(call, settings.subject()));
  }

  static boolean isExternal(Evaluation evaluation) {
    return evaluation.settings().subject().kind() == Evaluation.Kind.EXTERNAL;
  }

  private void drive(
      ApiCall call,
      Evaluation evaluation,
      Optional<TrialDefinitions> definition,
      EvaluationStore.Lease lease) {
    if (!isExternal(evaluation)) {
      ApiCall detached = TrialRuns.detach(call);
      IntConsumer work = number -> trials.run(detached, evaluation, definition, number);
      driver.start(call, evaluation, lease, work, () -> {});
    }
  }

  static void requireOwner(ApiCall call, Evaluation evaluation) {
    if (!evaluation.startedBy().equals(call.caller().id())) {
      throw ProblemException.conflict(
          "Only %s, who started this evaluation, can run its trials."
              .formatted(evaluation.startedBy()));
    }
  }

  private ApiResponse delete(ApiCall call) {
    lookup.store().delete(call.tenant(), lookup.require(call).id());
    return ApiResponse.noContent();
  }

  private ApiResponse resume(ApiCall call) {
    Evaluation evaluation = lookup.require(call);
    requireOwner(call, evaluation);
    if (evaluation.status() == Evaluation.Status.INTERRUPTED) {
      Suite suite = trials.access().require(call, evaluation.suite().orElseThrow());
      trials.access().allCases(call, suite).forEach(it -> SuiteAccess.requireReadable(call, it));
      Optional<TrialDefinitions> definition = authorize(call, suite, evaluation.settings());
      Evaluation.Subject subject = evaluation.settings().subject();
      if (definition.filter(it -> !it.describe(subject).equals(subject)).isPresent()) {
        throw ProblemException.conflict(
            "The definition or one of its members has changed since the evaluation began. Start a new evaluation.");
      }
      EvaluationStore.Lease lease = isExternal(evaluation) ? EXTERNAL : driver.newLease(call);
      if (lookup.store().resume(evaluation.id(), lease)) {
        drive(call, evaluation, definition, lease);
      }
    }
    return ApiResponse.ok(render(lookup.require(call), true));
  }
}
