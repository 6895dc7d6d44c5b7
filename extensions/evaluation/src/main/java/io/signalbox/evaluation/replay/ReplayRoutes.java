package io.signalbox.evaluation.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.jobs.JobReplayer;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import io.signalbox.replay.ReplayWarning;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes that read recordings and comparisons, and that start replays. */
public record ReplayRoutes(JobService jobs, ReplayService replays, SuiteAccess suites)
    implements JobReplayer {
  private static final int MAX_HISTORIES = 100;
  private static final ReplayWarning EMPTY_SESSIONS =
      new ReplayWarning(
          "empty-sessions",
          "Some agents begin without their earlier conversations. A replay copies at most %d sessions, and only those that its caller may read."
              .formatted(MAX_HISTORIES));
  private static final String SOURCE_FORMS =
      "must be a job's name, or an object with run, thread, recording, or suite and case";

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(
                JobService.PATH + "/recording",
                call -> ApiResponse.ok(replays.recordings().ofJob(call, call.path(JobRequest.JOB))))
            .requires("mcp:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get(
                JobService.PATH + "/comparison",
                call -> compare(call, jobs.findJob(call, call.path(JobRequest.JOB))))
            .requires("mcp:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post("/v1/runs/{id}/replay", Urgency.ORDINARY, this::replayRun)
            .requires("run:start", OwnerRule.RUN_FULL),
        HttpEndpoint.get(
                "/v1/runs/{id}/recording",
                call -> ApiResponse.ok(replays.recordings().ofRun(call, call.path("id"))))
            .requires("run:read", OwnerRule.RUN_READ),
        HttpEndpoint.get(
                "/v1/runs/{id}/comparison",
                call -> compare(call, new RunId(call.tenant(), call.path("id"))))
            .requires("run:read", OwnerRule.RUN_READ));
  }

  /** Starts the newest version of a run's workflow, crew or agent with the run's input. */
  private ApiResponse replayRun(ApiCall call) {
    ReplayOptions options = JsonFieldReader.bind(call.jsonOrEmpty(), ReplayOptions::read);
    RunId source = new RunId(call.tenant(), call.path("id"));
    RunView run = jobs.requireReadable(call, source);
    ApiCall forOwner = forOwnerOf(run, call);
    if (options.liveReads()
        && !RunStarter.callerOf(forOwner).owner().principal().equals(call.caller().id())) {
      throw ProblemException.notOwner(
          "Live reads would use the accounts and sessions of the run's owner. Remove liveReads, or ask the owner to replay the run.");
    }
    WorkflowRef workflow = run.workflow();
    NamespaceScopeGuard.requireCanStart(call, workflow.namespace(), Optional.of(workflow.name()));
    if (workflow.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
        && !workflow.name().equals("ask-agent")) {
      throw ProblemException.invalid(
          "Only a workflow, a crew or a message to an agent can be started again. Replay a job with PUT /jobs/NEW.");
    }
    Recording recording = replays.recordings().ofRun(call, source.id());
    RunStarter.StartRequest request =
        new RunStarter.StartRequest(
            workflow.namespace(),
            workflow.name(),
            // The versions of a built-in workflow are variants, and none replaces another.
            Optional.of(workflow.version())
                .filter(_ -> workflow.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)),
            Blocking.await(jobs.modules().runs().loadBlobs(source, run)).input(),
            Maps.filterKeys(
                run.labels(), it -> !ReservedLabels.contains(it) && !it.equals("parent")),
            Optional.empty(),
            false);
    String id = jobs.starter().newRunId(call.tenant(), call.seed(), false).id();
    List<ReplayMode.History> histories = replays.recordings().reader().findHistories(source);
    Stream<ReplayMode.History> readable =
        histories.stream().filter(it -> replays.recordings().mayRead(call, it.session()));
    List<ReplayMode.History> copied = readable.limit(MAX_HISTORIES).toList();
    ReplayMode mode = replays.prepare(forOwner, List.of(id), recording, options, List.of(), copied);
    JsonNode view = jobs.describe(call.tenant(), replays.start(forOwner, id, request, mode));
    if (copied.size() < histories.size()) {
      view.withObject("/replay").withArrayProperty("warnings").add(Json.tree(EMPTY_SESSIONS));
    }
    return ApiResponse.created("/v1/runs/" + id, view);
  }

  @Override
  public RunView open(ApiCall call, JsonFieldReader fields, boolean hasTask) {
    JsonNode source = fields.any("replay").orElseThrow();
    ReplayOptions options = ReplayOptions.read(fields);
    if (hasTask) {
      fields.addError(JobFacts.TASK, "cannot be given, because a replay has its recording's task");
    }
    if (!isSource(source)) {
      fields.addError("replay", SOURCE_FORMS);
    }
    fields.validate();
    SuiteAccess.SavedCase found =
        source.has("suite")
            ? suites.load(call, source.path("suite").asText(), source.path("case").asText())
            : new SuiteAccess.SavedCase(load(call, source), List.of(), () -> {});
    // The first stand-in that fits answers, so those of the request take precedence.
    var standIns = Stream.concat(options.standIns().stream(), found.standIns().stream()).toList();
    ReplayOptions all =
        new ReplayOptions(
            options.model(), standIns, options.liveReads(), options.text(), options.exclude());
    RunView job = replays.openJob(call, call.path(JobRequest.JOB), found.recording(), all);
    found.onOpened().run();
    return job;
  }

  private ApiResponse compare(ApiCall call, RunId run) {
    return ApiResponse.ok(replays.describeComparison(call, run, suites));
  }

  private static boolean isSource(JsonNode source) {
    return isName(source)
        || (source.size() == 1
            && (isName(source.path("run"))
                || isName(source.path("thread"))
                || source.has("recording")))
        || (source.size() == 2 && isName(source.path("suite")) && isName(source.path("case")));
  }

  private static boolean isName(JsonNode value) {
    return value.isTextual() && !value.textValue().isBlank();
  }

  private Recording load(ApiCall call, JsonNode source) {
    if (source.isTextual()) {
      return replays.recordings().ofJob(call, source.textValue());
    }
    if (source.has("run")) {
      return replays.recordings().ofRun(call, source.get("run").textValue());
    }
    if (source.has("thread")) {
      return replays.recordings().ofThread(call, source.get("thread").textValue());
    }
    return Recording.parse(source.path("recording"));
  }

  /**
   * A replay inherits its source's owner. Without separation anybody may replay a run, and must not
   * spend another's budget.
   */
  private static ApiCall forOwnerOf(RunView source, ApiCall call) {
    boolean isSeparated = call.caller().membership().separated();
    var owner =
        source.owner().filter(it -> isSeparated || it.principal().equals(call.caller().id()));
    return owner.map(it -> call.withAttribute(RunStarter.INHERITED_OWNER, it)).orElse(call);
  }
}
