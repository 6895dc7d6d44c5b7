package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.replay.ReplayService;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.ReplayComparison;
import io.signalbox.text.credential.CredentialMasker;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The routes that report trials, and those with which a client runs the trials of its own agent.
 */
record TrialRoutes(
    EvaluationLookup lookup, TrialRunner trials, SuiteStore suites, ReplayService replays) {
  static final String TRIAL = EvaluationRoutes.EVALUATION + "/trials/{trial}";
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(EvaluationRoutes.EVALUATION + "/trials", this::list)
            .requires(EvaluationRoutes.READ, OwnerRule.HANDLER),
        HttpEndpoint.get(EvaluationRoutes.EVALUATION + "/junit", this::junit)
            .requires(EvaluationRoutes.READ, OwnerRule.HANDLER),
        HttpEndpoint.get(
                TRIAL + "/comparison", call -> ApiResponse.ok(compare(requireComparable(call))))
            .requires(EvaluationRoutes.READ, OwnerRule.HANDLER),
        HttpEndpoint.post(TRIAL + "/start", Urgency.ORDINARY, this::start)
            .requires(EvaluationRoutes.EVALUATE, OwnerRule.HANDLER),
        HttpEndpoint.post(TRIAL + "/finish", Urgency.ORDINARY, this::finish)
            .requires(EvaluationRoutes.EVALUATE, OwnerRule.HANDLER));
  }

  private Function<Trial, JsonNode> renderer(ApiCall call, Evaluation evaluation) {
    Set<String> readable =
        suites
            .listCases(call.tenant(), evaluation.suite().orElseThrow(), "", Suite.MAX_CASES)
            .stream()
            .filter(it -> SuiteAccess.findMissingPermission(call, it).isEmpty())
            .filter(_ -> maySeeLiveReads(call, evaluation))
            .map(SuiteCase::id)
            .collect(Collectors.toSet());
    return it -> EvaluationReport.trialJson(evaluation, it, readable.contains(it.caseId()));
  }

  /** Live reads bring the tenant's real data into a trial, even if its case is an imported one. */
  private static boolean maySeeLiveReads(ApiCall call, Evaluation evaluation) {
    return !evaluation.settings().liveReads()
        || evaluation.startedBy().equals(call.caller().id())
        || Stream.of("run:read", "thread:read")
            .allMatch(call.caller().rights()::allowsInAllNamespaces);
  }

  private ApiResponse list(ApiCall call) {
    Evaluation evaluation = lookup.require(call);
    int limit = QueryParameters.limit(call);
    int after = (int) QueryParameters.number(call, "cursor", 0, 0, EvaluationRoutes.MAX_TRIALS);
    List<Trial> found = lookup.store().listTrials(evaluation.id(), after, limit + 1);
    return QueryParameters.page(
        found, limit, it -> String.valueOf(it.number()), renderer(call, evaluation));
  }

  private ApiResponse junit(ApiCall call) {
    Evaluation evaluation = lookup.require(call);
    String xml =
        JunitReport.write(
            new EvaluationReport(evaluation, lookup.store().tally(evaluation.id())).toJson(false),
            lookup.store().listTrials(evaluation.id(), 0, EvaluationRoutes.MAX_TRIALS).stream()
                .map(renderer(call, evaluation))
                .map(it -> (ObjectNode) CredentialMasker.mask(it))
                .toList());
    return ApiResponse.xml(xml);
  }

  private Trial require(ApiCall call, Evaluation evaluation) {
    boolean isNumber = NUMBER.matcher(call.path("trial")).matches();
    return trials.require(evaluation, isNumber ? Integer.parseInt(call.path("trial")) : 0);
  }

  private SuiteCase requireReadableCase(ApiCall call, Trial trial) {
    var found = suites.findCaseById(call.tenant(), trial.caseId());
    SuiteCase saved =
        found.orElseThrow(() -> ProblemException.notFound("The case of this trial was deleted."));
    SuiteAccess.requireReadable(call, saved);
    return saved;
  }

  /** Returns the run of the trial in the path, if the caller may read its comparison. */
  RunId requireComparable(ApiCall call) {
    Evaluation evaluation = lookup.require(call);
    Trial trial = require(call, evaluation);
    SuiteCase saved = requireReadableCase(call, trial);
    if (!maySeeLiveReads(call, evaluation)) {
      throw ProblemException.notPermitted(
          "thread:read",
          "This evaluation had live reads, so its comparisons need the permissions run:read and thread:read in every namespace.");
    }
    if (saved.status() != SuiteCase.Status.READY) {
      throw SuiteAccess.unusable(saved);
    }

    return new RunId(call.tenant(), TrialRuns.runId(evaluation, trial));
  }

  ReplayComparison compare(RunId run) {
    return replays.compare(run.tenant(), run.id(), trials.access().review(run.tenant(), run.id()));
  }

  private Evaluation requireExternal(ApiCall call) {
    Evaluation evaluation = lookup.require(call);
    if (!EvaluationRoutes.isExternal(evaluation)) {
      throw ProblemException.conflict("The gateway runs the trials of this evaluation itself.");
    }
    EvaluationRoutes.requireOwner(call, evaluation);
    lookup.store().renew(evaluation.id(), EvaluationRoutes.EXTERNAL);
    return evaluation;
  }

  private ApiResponse start(ApiCall call) {
    Evaluation evaluation = requireExternal(call);
    Trial before = require(call, evaluation);
    if (before.status() == Trial.Status.PENDING) {
      trials.begin(call, evaluation, before);
    }
    Trial trial = require(call, evaluation);
    boolean isRunning = trial.status() == Trial.Status.RUNNING;
    Optional<TrialRunner.Started> started =
        isRunning ? trials.load(call, evaluation, trial) : Optional.empty();
    if (started.isEmpty()) {
      return respond(call, evaluation, Json.object());
    }
    String jobName = TrialRuns.name(evaluation, trial);
    RunView job =
        replays.openJob(
            TrialRuns.detach(call), jobName, started.get().recording(), started.get().options());
    ObjectNode more = Json.object().set("input", started.get().content().input());
    Optional<JsonNode> replay = replays.jobs().describe(call.tenant(), job).optional("replay");
    replay.ifPresent(it -> more.set("replay", it));
    return respond(call, evaluation, more);
  }

  private ApiResponse finish(ApiCall call) {
    Evaluation evaluation = requireExternal(call);
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Optional<JsonNode> result = fields.any("result").filter(it -> !it.isNull());
    Optional<String> error = fields.text("error");
    boolean skips = fields.flag("skip", false);
    if (skips && (result.isPresent() || error.isPresent())) {
      fields.addError("skip", "cannot be combined with result or error");
    }
    fields.validate();
    Trial trial = require(call, evaluation);
    if (skips) {
      trials.leaveOut(TrialRuns.detach(call), evaluation, trial);
    } else if (trial.status() == Trial.Status.PENDING) {
      throw ProblemException.conflict("The trial has not been started.");
    } else if (trial.status() == Trial.Status.RUNNING) {
      trials.finish(
          TrialRuns.detach(call), evaluation, trial, new SubjectExecutor.Ending(result, error));
    }
    return respond(call, evaluation, Json.object());
  }

  /**
   * A response that is stored for an Idempotency-Key has no content, because erasure would not
   * reach it.
   */
  private ApiResponse respond(ApiCall call, Evaluation evaluation, ObjectNode more) {
    Trial trial = require(call, evaluation);
    Optional<SuiteCase> saved = suites.findCaseById(call.tenant(), trial.caseId());
    boolean isReadable =
        saved.filter(it -> SuiteAccess.findMissingPermission(call, it).isEmpty()).isPresent();
    return ApiResponse.ok(EvaluationReport.trialJson(evaluation, trial, isReadable).setAll(more))
        .withReplayBody(EvaluationReport.trialJson(evaluation, trial, false));
  }

  /** Writes an evaluation as JUnit XML that is well-formed whatever its texts hold. It is pure. */
  static final class JunitReport {
    /** Takes the evaluation and its trials in the form of the API. */
    static String write(JsonNode evaluation, List<? extends JsonNode> trials) {
      String suite = escape(evaluation.path("suite").asText());
      long failures =
          trials.stream().filter(it -> it.path("status").asText().equals("failed")).count();
      long passed =
          trials.stream().filter(it -> it.path("status").asText().equals("passed")).count();
      long leftOut = trials.stream().filter(JunitReport::isLeftOut).count();
      long errors = trials.size() - failures - passed - leftOut;
      long millis = trials.stream().mapToLong(it -> it.path("durationMs").asLong()).sum();
      String totals =
          "name=\"%s\" tests=\"%d\" failures=\"%d\" errors=\"%d\" time=\"%s\""
              .formatted(suite, trials.size(), failures, errors, seconds(millis));
      StringBuilder xml = new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
      xml.append("<testsuites %s>\n".formatted(totals));
      xml.append("  <testsuite %s skipped=\"%s\">\n    <properties>\n".formatted(totals, leftOut));
      for (String pointer :
          List.of(
              "id",
              "status",
              "passed",
              "model",
              "subject/kind",
              "passRate/rate",
              "passRate/low",
              "passRate/high",
              "costMicros")) {
        xml.append(property(pointer.replace('/', '.'), evaluation.at("/" + pointer).asText()));
      }
      int reworded = trials.stream().mapToInt(it -> it.path("reworded").asInt()).sum();
      xml.append(property("reworded", String.valueOf(reworded))).append("    </properties>\n");
      for (JsonNode trial : trials) {
        String repeat =
            evaluation.path("repeats").asInt() > 1 ? " [" + trial.path("repeat").asInt() + "]" : "";
        String name = trial.path("case").asText() + repeat;
        xml.append(
            "    <testcase classname=\"%s\" name=\"%s\" time=\"%s\">\n"
                .formatted(suite, escape(name), seconds(trial.path("durationMs").asLong())));
        appendOutcome(xml, trial);
        xml.append("    </testcase>\n");
      }
      return xml.append("  </testsuite>\n</testsuites>\n").toString();
    }

    private static String property(String name, String value) {
      return "      <property name=\"%s\" value=\"%s\"/>\n".formatted(name, escape(value));
    }

    private static boolean isLeftOut(JsonNode trial) {
      return trial.path("status").asText().equals("skipped")
          && trial.path("detail").asText().equals(Trial.LEFT_OUT);
    }

    /**
     * A trial that could not run or is undecided is an error, because CI systems count a skipped
     * test as a success.
     */
    private static void appendOutcome(StringBuilder xml, JsonNode trial) {
      String status = trial.path("status").asText();
      String detail = trial.path("detail").asText("The trial has not ended.");
      List<String> texts = new ArrayList<>();
      trial.path("checks").forEach(it -> texts.add(describe(it)));
      trial.path("warnings").forEach(it -> texts.add("Warning: " + it.asText()));
      if (trial.hasNonNull("run")) {
        texts.add("Run: " + trial.path("run").asText());
      }
      if (!status.matches("passed|failed")) {
        // Some CI systems show only the element's text, and no check explains an error.
        texts.addFirst(detail);
      }
      String lines = escape(String.join("\n", texts)).replace("&#10;", "\n");
      if (status.equals("passed")) {
        xml.append("      <system-out>").append(lines).append("</system-out>\n");
      } else {
        String element =
            status.equals("failed") ? "failure" : isLeftOut(trial) ? "skipped" : "error";
        xml.append(
            "      <%1$s type=\"%2$s\" message=\"%3$s\">%4$s</%1$s>\n"
                .formatted(element, status, escape(detail), lines));
      }
    }

    private static String describe(JsonNode check) {
      String failure = check.path("verdict").asText().equals("undecided") ? "Undecided" : "Failed";
      String result = check.path("passed").asBoolean() ? "Passed" : failure;
      String source =
          check.has("opinionOf")
              ? " (the opinion of the model " + check.path("opinionOf").asText() + ")"
              : "";
      return "%s %s%s: %s"
          .formatted(result, check.path("name").asText(), source, check.path("detail").asText());
    }

    private static String seconds(long millis) {
      return BigDecimal.valueOf(millis, 3).toPlainString();
    }

    /** Replaces the characters that XML 1.0 cannot hold, and those that reorder the shown text. */
    private static String escape(String text) {
      StringBuilder out = new StringBuilder();
      for (int it : text.codePoints().toArray()) {
        if ("<>&\"\t\n\r".indexOf(it) >= 0) {
          out.append("&#").append(it).append(';');
        } else {
          boolean isAllowed =
              !Character.isISOControl(it)
                  && !(it >= 0x202a && it <= 0x202e)
                  && !(it >= 0x2066 && it <= 0x2069)
                  && (it < 0xd800 || (it >= 0xe000 && it <= 0xfffd) || it > 0xffff);
          out.appendCodePoint(isAllowed ? it : 0xfffd);
        }
      }
      return out.toString();
    }
  }
}
