package io.signalbox.evaluation;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.evaluation.recording.RecordingLoader;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.NewSuiteCase;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.replay.ArgumentComparator;
import io.signalbox.replay.ReplayComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The routes that send the recorded requests of a thread to another model. Each turn gets the
 * recorded history, whatever the model chose before. The requests are made in a replay job, so a
 * tool call in a reply neither runs nor asks anybody for approval.
 */
record ModelComparisonRoutes(
    EvaluationLookup lookup,
    EvaluationStore store,
    SuiteStore suites,
    TrialRunner trials,
    TrialJobClient client,
    EvaluationDriver driver,
    CallLog callLog) {
  private static final int MAX_CALLS_OF_TURN = 500;
  private static final String COMPARISON = "/v1/model-comparisons/{id}";
  private static final int MAX_TURNS = 1_000;
  private static final Pattern MODEL = Pattern.compile("[\\x21-\\x7e]{1,256}");

  /** The totals of each item are computed from up to a thousand encrypted turns. */
  private static final int MAX_PAGE_SIZE = 20;

  private static final List<String> OUTCOMES =
      List.of(
          "pending", TurnReply.SAME, TurnReply.REWORDED, TurnReply.DIFFERENT, "error", "skipped");

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/threads/{id}/model-comparisons", Urgency.ORDINARY, this::start)
            .requires("thread:read", OwnerRule.HANDLER),
        HttpEndpoint.get(COMPARISON, call -> show(call, lookup::await))
            .requires("thread:read", OwnerRule.HANDLER),
        HttpEndpoint.post(
                COMPARISON + "/cancel", Urgency.URGENT, call -> show(call, lookup::cancel))
            .requires("thread:read", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/threads/{id}/model-comparisons", this::list)
            .requires("thread:read", OwnerRule.HANDLER));
  }

  /** A comparison follows its thread. Once the thread has expired, it follows its starter. */
  private void requireThread(ApiCall call) {
    Evaluation comparison = lookup.require(call);
    if (!call.caller().membership().separated()) {
      return;
    }
    String id = comparison.settings().subject().name().orElseThrow();
    var visibility = new CallLog.Visibility(call.tenant(), Optional.empty());
    var firstPage = new CallLog.PageRequest(1, Optional.empty());
    var thread = callLog.readThread(visibility, id, call.caller().id(), firstPage);
    Optional<Owner> owner = thread.map(CallLog.Transcript::owner);
    Owner holder = owner.orElseGet(() -> Owner.of(comparison.startedBy()));
    call.require(holder, AccessLevel.READ, "thread", id, () -> EvaluationLookup.notFound(true));
  }

  private ApiResponse show(ApiCall call, Function<ApiCall, Evaluation> action) {
    requireThread(call);
    return respond(call, action.apply(call), 200);
  }

  private ApiResponse.JsonResponse respond(ApiCall call, Evaluation comparison, int status) {
    List<Trial> turns = store.listTrials(comparison.id(), 0, MAX_TURNS);
    SuiteCase link =
        suites
            .findCaseById(call.tenant(), turns.getFirst().caseId())
            .filter(it -> it.status() == SuiteCase.Status.READY)
            .orElseThrow(
                () -> ProblemException.notFound("The comparison was erased with its thread."));
    ObjectNode json =
        toJson(comparison, turns).put("omittedTurns", link.modelCalls() - turns.size());
    return new ApiResponse.JsonResponse(status, json)
        .withReplayBody(json.deepCopy().set("turns", Json.MAPPER.createArrayNode()));
  }

  /** Lists the comparisons of a thread, with their totals and without turns. */
  private ApiResponse list(ApiCall call) {
    int limit = Math.min(QueryParameters.limit(call), MAX_PAGE_SIZE);
    String thread =
        RecordingLoader.findThread(callLog, call, call.path("id"))
            .map(it -> it.thread().path("id").asText())
            .orElseThrow(
                () -> ProblemException.notFound("There is no thread " + call.path("id") + "."));
    List<Evaluation> found =
        store.listComparisons(call.tenant(), thread, QueryParameters.cursor(call), limit + 1);
    return QueryParameters.page(found, limit, Evaluation::id, this::summarize);
  }

  private JsonNode summarize(Evaluation comparison) {
    return toJson(comparison, store.listTrials(comparison.id(), 0, comparison.settings().repeats()))
        .without("turns");
  }

  private ApiResponse start(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String model = fields.requiredText("model");
    fields.matching("model", MODEL, "must name PROVIDER/MODEL or a route");
    Optional<Long> budget = EvaluationRequest.readBudget(fields);
    Evaluation.Limits limits =
        new Evaluation.Limits(budget, Optional.empty(), EvaluationRequest.STANDARD_TIMEOUT);
    int maxTurns = fields.integer("maxTurns", 200, 1, MAX_TURNS);
    fields.validate();
    TrialJobClient.requirePermission(call);
    long began = System.nanoTime();
    Recording recording = trials.replays().recordings().ofThread(call, call.path("id"));
    client.models().requireModel(call, model);
    IntPredicate isAnswered =
        i ->
            recording.steps().get(i) instanceof RecordedStep.ModelStep it
                && it.api().isConversation()
                && it.response().isPresent();
    List<Integer> answered =
        IntStream.range(0, recording.steps().size()).filter(isAnswered).boxed().toList();
    List<Integer> steps = answered.stream().limit(maxTurns).toList();
    if (steps.isEmpty()) {
      throw ProblemException.conflict("The thread has no request that a model has answered.");
    }
    EvaluationStore.Lease lease = driver.newLease(call);
    Evaluation.Subject subject =
        Evaluation.Subject.of(Evaluation.Kind.THREAD, Optional.of(recording.source().id()));
    var settings =
        new Evaluation.Settings(subject, model, false, false, steps.size(), 1, 1, limits);
    Evaluation comparison = lookup.newEvaluation(call, Optional.empty(), settings);
    // This case has no recording. It holds the key of the results, and links them to their sources.
    var source = new SuiteCase.Source(SuiteCase.Source.THREAD, recording.source().id());
    Set<String> runs = Set.copyOf(recording.source().runs());
    var saved =
        new NewSuiteCase(
            comparison.id(), source, answered.size(), 0, Json.object(), runs, Set.of());
    Duration age = Duration.ofNanos(System.nanoTime() - began);
    SuiteCase link = suites.saveCase(call.tenant(), Optional.empty(), saved, age);
    store.create(call.tenant(), comparison, List.of(link), lease);
    ApiCall detached = TrialRuns.detach(call);
    String job = open(detached, comparison, link, recording);
    IntConsumer compareTurn =
        turn -> compare(detached, comparison, recording, turn, steps.get(turn - 1));
    driver.start(call, comparison, lease, compareTurn, () -> client.end(detached, job));
    return respond(call, comparison, 201)
        .withHeader("Location", "/v1/model-comparisons/" + comparison.id());
  }

  private String open(ApiCall call, Evaluation comparison, SuiteCase link, Recording recording) {
    Trial first = trials.require(comparison, 1);
    try {
      if (!suites.registerCopy(
          new RunId(call.tenant(), TrialRuns.runId(comparison, first)), link.id())) {
        throw ProblemException.conflict("The thread was erased.");
      }
      ReplayOptions options = new ReplayOptions(ReplayOptions.LIVE, List.of(), true);
      trials.replays().openJob(call, TrialRuns.name(comparison, first), recording, options);
    } catch (ProblemException | RefusalException e) {
      store.cancel(comparison.id(), "Its replay could not be opened.");
      throw e;
    }
    return TrialRuns.name(comparison, first);
  }

  private void compare(
      ApiCall call, Evaluation comparison, Recording recording, int turn, int index) {
    if (store.startTrial(comparison.id(), turn, trials.require(comparison, turn).attempt())) {
      Trial trial = trials.require(comparison, turn);
      store.finishTrial(comparison.id(), trial, ask(call, comparison, trial, recording, index));
    }
  }

  private Trial.Result ask(
      ApiCall call, Evaluation comparison, Trial trial, Recording recording, int index) {
    RecordedStep.ModelStep step = (RecordedStep.ModelStep) recording.steps().get(index);
    TurnReply recorded = TurnReply.of(step);
    ObjectNode content = Json.object().set("recorded", Json.tree(recorded));
    RunId run = new RunId(call.tenant(), TrialRuns.runId(comparison, trial));
    JsonNode response;
    try {
      String name = TrialRuns.name(comparison, trial);
      String model = comparison.settings().model();
      var timeout = comparison.settings().limits().trialTimeout();
      response = client.askModel(call, name, step.api(), model, recording.request(index), timeout);
    } catch (ProblemException | RefusalException e) {
      ProblemException problem = ProblemMapper.toProblem(e);
      boolean isOverBudget =
          lastCall(call, run).path("errorCode").asText().equals(ErrorCode.BUDGET_EXCEEDED.id());
      Optional<JsonNode> explained =
          Optional.of(content.put("detail", CheckResult.shorten(problem.detail())));
      return new Trial.Result(
          isOverBudget ? Trial.Status.SKIPPED : Trial.Status.ERROR, Optional.empty(), 0, explained);
    }
    JsonNode logged = lastCall(call, run);
    // The reply that a client gets lacks the tool calls that a policy denied.
    var reference =
        new ModelCallReference.StoredResponse(
            step.api(), logged.path("thread").asText(), logged.path("id").asText());
    JsonNode written =
        callLog.loadResponseOf(run, reference).map(CallLog.PastResponse::body).orElse(response);
    String answeredBy = logged.path("model").asText(comparison.settings().model());
    var calls = TurnReply.callsOf(step.api(), written);
    Optional<String> text = TurnReply.textOf(step.api(), response);
    var cost =
        logged.path("costMicros").asOptional().filter(JsonNode::isNumber).map(JsonNode::asLong);
    long latencyMs = logged.path("latencyMs").asLong();
    TurnReply candidate = new TurnReply(answeredBy, calls, text, cost, latencyMs, false);
    String outcome = recorded.compareWith(candidate);
    var status = outcome.equals(TurnReply.DIFFERENT) ? Trial.Status.FAILED : Trial.Status.PASSED;
    return new Trial.Result(
        status,
        Optional.empty(),
        candidate.costMicros().orElse(0L),
        Optional.of(content.put("outcome", outcome).set("candidate", Json.tree(candidate))));
  }

  /** The judges of guardrails are logged in the same run, and may have the same caller. */
  private JsonNode lastCall(ApiCall call, RunId run) {
    CallLog.CallFilter filter =
        new CallLog.CallFilter(
            Map.of("key", call.caller().id()),
            Optional.of(run.id()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false);
    var visibility = new CallLog.Visibility(call.tenant(), Optional.empty());
    var page = new CallLog.PageRequest(MAX_CALLS_OF_TURN, Optional.empty());
    return callLog.listCalls(visibility, filter, page).items().stream()
        .filter(it -> !it.path("requestedModel").asText().startsWith("judge/"))
        .findFirst()
        .orElseGet(Json::object);
  }

  private static ObjectNode toJson(Evaluation comparison, List<Trial> trials) {
    List<ObjectNode> turns = trials.stream().map(ModelComparisonRoutes::turn).toList();
    ObjectNode json =
        Json.object()
            .put("id", comparison.id())
            .put("thread", comparison.settings().subject().name().orElse(""))
            .put("model", comparison.settings().model())
            .put("status", comparison.status().text());
    boolean isInterrupted = comparison.status() == Evaluation.Status.INTERRUPTED;
    if (isInterrupted || comparison.detail().isPresent()) {
      json.put("detail", comparison.detail().orElse(EvaluationReport.INTERRUPTED));
    }
    ObjectNode counts = json.putObject("counts").put("total", turns.size());
    OUTCOMES.forEach(
        outcome -> counts.put(outcome, turns.stream().filter(it -> is(it, outcome)).count()));
    List<ObjectNode> judged =
        turns.stream().filter(it -> !is(it, "pending") && !is(it, "skipped")).toList();
    agreement(judged).ifPresent(it -> json.set("agreement", Json.tree(it)));
    Predicate<JsonNode> callsTool =
        it -> !it.at("/recorded/toolCalls").isEmpty() || !it.at("/candidate/toolCalls").isEmpty();
    agreement(judged.stream().filter(callsTool).toList())
        .ifPresent(it -> json.set("toolAgreement", Json.tree(it)));
    List<ObjectNode> answered = turns.stream().filter(it -> it.has("candidate")).toList();
    for (String side : List.of("recorded", "candidate")) {
      json.set(side, totals(answered.stream().map(it -> it.path(side)).toList()));
    }
    json.putArray("turns").addAll(turns);
    return json.put("startedAt", comparison.startedAt().toString());
  }

  private static ObjectNode turn(Trial trial) {
    String outcome =
        switch (trial.status()) {
          case PENDING, RUNNING -> "pending";
          case PASSED -> TurnReply.SAME;
          case FAILED -> TurnReply.DIFFERENT;
          case ERROR, UNDECIDED, SKIPPED -> trial.status().text();
        };
    ObjectNode json = Json.object().put("turn", trial.number()).put("outcome", outcome);
    trial.result().detail().ifPresent(it -> json.put("detail", it));
    trial.result().content().ifPresent(it -> json.setAll((ObjectNode) it));
    return json;
  }

  private static boolean is(JsonNode turn, String outcome) {
    return turn.path("outcome").asText().equals(outcome);
  }

  private static Optional<PassRate> agreement(List<ObjectNode> turns) {
    Predicate<ObjectNode> agrees = it -> is(it, TurnReply.SAME) || is(it, TurnReply.REWORDED);
    return PassRate.of((int) turns.stream().filter(agrees).count(), turns.size());
  }

  private static ObjectNode totals(List<JsonNode> replies) {
    ObjectNode json = Json.object();
    if (replies.stream().allMatch(it -> it.has("costMicros"))) {
      json.put(
          "costMicros", replies.stream().mapToLong(it -> it.path("costMicros").asLong()).sum());
    }
    long cached = replies.stream().filter(it -> it.path("cached").asBoolean()).count();
    if (cached > 0) {
      json.put("cachedTurns", cached);
    }
    long[] latencies =
        replies.stream().mapToLong(it -> it.path("latencyMs").asLong()).sorted().toArray();
    long median =
        latencies.length == 0
            ? 0
            : (latencies[latencies.length / 2] + latencies[(latencies.length - 1) / 2]) / 2;
    return json.put("latencyMs", Arrays.stream(latencies).sum()).put("medianLatencyMs", median);
  }

  /**
   * What a model chose in one turn of a model comparison.
   *
   * @param costMicros absent if the model has no price
   * @param text the beginning of what the model wrote beside its calls, which is not compared
   * @param cached whether the gateway gave the reply without asking a model
   */
  record TurnReply(
      String model,
      List<Call> toolCalls,
      Optional<String> text,
      Optional<Long> costMicros,
      long latencyMs,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cached) {
    static final String SAME = "same";
    static final String REWORDED = "reworded";
    static final String DIFFERENT = "different";

    /** One tool call. */
    record Call(String name, JsonNode arguments) {}

    TurnReply {
      toolCalls = List.copyOf(toolCalls);
    }

    /** Returns the reply of a thread's step. No model answers without tokens and in no time. */
    static TurnReply of(RecordedStep.ModelStep step) {
      JsonNode response = step.response().orElseThrow();
      boolean isCached =
          step.latencyMs() == 0 && step.usage().inputTokens() + step.usage().outputTokens() == 0;
      var calls = callsOf(step.api(), response);
      var text = textOf(step.api(), response);
      var cost = Optional.of(step.usage().costMicros()).filter(it -> it > 0 || isCached);
      return new TurnReply(step.model(), calls, text, cost, step.latencyMs(), isCached);
    }

    static Optional<String> textOf(ModelApi api, JsonNode response) {
      return Optional.of(CheckResult.shorten(ClientResponses.decode(api, response).text()))
          .filter(it -> !it.isBlank());
    }

    static List<Call> callsOf(ModelApi api, JsonNode response) {
      var calls = ClientResponses.decode(api, response).toolCalls();
      return calls.stream().map(it -> new Call(it.name(), parse(it.arguments()))).toList();
    }

    private static JsonNode parse(String arguments) {
      return arguments.isBlank()
          ? Json.object()
          : UntrustedJson.parseStrictly(arguments).orElseGet(() -> TextNode.valueOf(arguments));
    }

    /**
     * Compares the calls in any order. Equal calls are paired before those that differ in wording.
     */
    String compareWith(TurnReply other) {
      List<Call> own = new ArrayList<>(toolCalls);
      List<Call> others = new ArrayList<>(other.toolCalls);
      removePairs(own, others, List::isEmpty);
      if (own.isEmpty() && others.isEmpty()) {
        return SAME;
      }
      removePairs(own, others, ArgumentComparator::isOnlyWording);
      return own.isEmpty() && others.isEmpty() ? REWORDED : DIFFERENT;
    }

    private static void removePairs(
        List<Call> own, List<Call> others, Predicate<List<ReplayComparison.Change>> isMatch) {
      for (Call call : List.copyOf(own)) {
        for (Call other : others) {
          if (other.name().equals(call.name())
              && isMatch.test(ArgumentComparator.compare(call.arguments(), other.arguments()))) {
            others.remove(other);
            own.remove(call);
            break;
          }
        }
      }
    }
  }
}
