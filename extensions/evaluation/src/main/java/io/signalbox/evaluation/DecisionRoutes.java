package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.replay.ReplayService;
import io.signalbox.evaluation.store.DecisionStore;
import io.signalbox.evaluation.store.TextDecisions;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.ReplayWarning;
import io.signalbox.replay.TextDifference;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** The routes with which a person decides a text of a replay or a trial, or asks a judge. */
record DecisionRoutes(
    TrialRoutes trials, SuiteAccess access, ReplayService replays, TextReviewer reviewer) {
  /** Leaves time for the last answer before a client gives up. */
  private static final Duration JUDGE_TIME = Duration.ofSeconds(40);

  /** A request has either a judge, or a text with a verdict. */
  private record Request(
      Optional<String> text,
      Optional<String> judge,
      ReplayVerdict verdict,
      Optional<String> reason) {}

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/runs/{id}/decisions", Urgency.ORDINARY, this::decideReplay)
            .requires("run:start", OwnerRule.RUN_FULL),
        HttpEndpoint.post(TrialRoutes.TRIAL + "/decisions", Urgency.ORDINARY, this::decideTrial)
            .requires("suite:write", OwnerRule.HANDLER));
  }

  private ApiResponse decideReplay(ApiCall call) {
    RunId run = new RunId(call.tenant(), call.path("id"));
    return decide(call, run, () -> replays.describeComparison(call, run, access));
  }

  private ApiResponse decideTrial(ApiCall call) {
    RunId run = trials.requireComparable(call);
    return decide(call, run, () -> Json.tree(trials.compare(run)));
  }

  private ApiResponse decide(ApiCall call, RunId run, Supplier<JsonNode> comparison) {
    JsonNode before = comparison.get();
    TextReviewer.Subject subject = new TextReviewer.Subject(run.id(), authorize(call, run));
    Request request = read(call);
    var listed = before.path("texts").valueStream();
    var differences = listed.map(it -> Json.MAPPER.convertValue(it, TextDifference.class));
    List<TextDifference> texts =
        differences.filter(it -> request.text().map(it.id()::equals).orElse(true)).toList();
    if (texts.isEmpty() && request.text().isPresent()) {
      throw ProblemException.invalid(
          "The comparison has no text with this ID. Take the ID from its field texts.");
    }
    List<String> warnings = List.of();
    if (request.judge().isPresent()) {
      String model = request.judge().get();
      reviewer.judge().models().requireModel(call, model);
      warnings =
          reviewer.ask(call.detach(), subject, texts, model, "judge-", JUDGE_TIME).warnings();
    } else {
      reviewer.decide(call, subject, texts.getFirst(), request.verdict(), request.reason());
    }
    ObjectNode after = (ObjectNode) comparison.get();
    warnings.forEach(
        it -> after.withArray("warnings").add(Json.tree(new ReplayWarning("judge-failed", it))));
    // A stored response for an Idempotency-Key would be a copy that erasure does not reach.
    return ApiResponse.ok(after)
        .withReplayBody(Json.object().set("verdict", after.path("verdict")));
  }

  /** A decision for a case changes its suite, by whichever route it arrives. */
  private DecisionStore.Holder authorize(ApiCall call, RunId run) {
    DecisionStore.Holder holder = reviewer.store().findHolder(run);
    if (holder instanceof DecisionStore.OfCase saved) {
      if (!call.caller().rights().allowsInAllNamespaces("suite:write")) {
        throw ProblemException.notPermitted("suite:write");
      }
      access.requireChangeable(call, access.require(call, saved.suite()).name());
    }
    return holder;
  }

  private static Request read(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Optional<String> judge = TextRules.readJudge(fields);
    Optional<String> reason = TextDecisions.readReason(fields, TextDecisions.MAX_REASON_LENGTH);
    if (judge.isPresent() == fields.text("verdict").isPresent()) {
      fields.addError("verdict", "or judge is required, but not both");
    } else if (judge.isPresent() && reason.isPresent()) {
      fields.addError("reason", "cannot be combined with judge, which gives its own");
    }
    String verdict = fields.choice("verdict", List.of("undecided", "same", "different"));
    Optional<String> text =
        judge.isPresent() ? fields.text("text") : Optional.of(fields.requiredText("text"));
    fields.validate();
    return new Request(
        text, judge, ReplayVerdict.valueOf(verdict.toUpperCase(Locale.ROOT)), reason);
  }
}
