package io.signalbox.evaluation;

import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.evaluation.pseudonym.DetectorPseudonymizer;
import io.signalbox.evaluation.recording.RecordingLoader;
import io.signalbox.evaluation.recording.RecordingReader;
import io.signalbox.evaluation.replay.ReplayRoutes;
import io.signalbox.evaluation.replay.ReplayService;
import io.signalbox.evaluation.store.DraftStore;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.suite.CaseSaver;
import io.signalbox.evaluation.suite.CaseSourceSearch;
import io.signalbox.evaluation.suite.CheckExpressions;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.evaluation.suite.SuiteFileRoutes;
import io.signalbox.evaluation.suite.SuiteRoutes;
import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.RouteContext;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.http.rest.apply.KindDescription;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.thread.CallLog;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds recordings, replays, suites, evaluations, model comparisons and drafts. It needs no erasure
 * hook, because the core itself erases cases and enforces required suites.
 */
public final class EvaluationExtension implements Extension {
  @Override
  public String name() {
    return "evaluation";
  }

  @Override
  public List<KindDescription> kindsWithOwnRoutes() {
    String note = "A suite holds recordings; `signalbox suites` exports it.";
    return List.of(KindDescription.state("suite", "/v1/suites", note));
  }

  @Override
  public ApiParts api(ExtensionContext node, RouteContext api) {
    ModuleClients modules = api.modules();
    JobService jobs = api.jobs();
    InstantSource clock = api.clock();
    CallLog callLog = api.services().callLog();
    SuiteStore suites = new SuiteStore(node.database(), node.keys());
    SuiteAccess access = new SuiteAccess(suites, new DefinitionGuard(modules));
    RecordingReader reader = new RecordingReader(node.stores(callLog), api.services().journals());
    ReplayService replays = new ReplayService(jobs, new RecordingLoader(jobs, reader));
    ReplayRoutes replayRoutes = new ReplayRoutes(jobs, replays, access);
    EvaluationStore evaluations = new EvaluationStore(node.database(), suites.keys());
    SecretStore secrets = new SecretStore(node.tools().secrets(), clock);
    CheckExpressions expressions = new CheckExpressions(modules, clock);

    ModelJudge judge = new ModelJudge(jobs.starter(), modules.runs(), api.models(), suites);
    TextReviewer reviewer = new TextReviewer(suites.decisions(), judge, clock);
    TrialJobClient client = new TrialJobClient(jobs, api.models(), api.tools());
    SubjectExecutor subjects = new SubjectExecutor(replays, client, suites, clock);
    TrialGrader grader = new TrialGrader(expressions, reviewer);
    TrialRunner trials = new TrialRunner(access, evaluations, replays, subjects, grader);
    EvaluationLookup lookup = new EvaluationLookup(evaluations, trials);
    EvaluationDriver driver = new EvaluationDriver(node.system(), evaluations, api.hasAccess());
    DraftService drafts = new DraftService(modules, new DraftStore(node.database()));
    TrialRoutes trialRoutes = new TrialRoutes(lookup, trials, suites, replays);
    CaseSourceSearch search = new CaseSourceSearch(modules, callLog, jobs.services().replays());
    CaseSaver saver = new CaseSaver(access, search, replays.recordings());
    Stream<List<HttpEndpoint>> groups =
        Stream.of(
            replayRoutes.endpoints(),
            new SuiteRoutes(access, saver, expressions).endpoints(),
            new SuiteFileRoutes(access, new DetectorPseudonymizer(secrets), expressions)
                .endpoints(),
            new EvaluationRoutes(lookup, trials, drafts, driver).endpoints(),
            trialRoutes.endpoints(),
            new DecisionRoutes(trialRoutes, access, replays, reviewer).endpoints(),
            new ModelComparisonRoutes(lookup, evaluations, suites, trials, client, driver, callLog)
                .endpoints(),
            new DraftRoutes(ResourceId.AGENT, drafts, suites, clock).endpoints(),
            new DraftRoutes(ResourceId.CREW, drafts, suites, clock).endpoints());
    List<HttpEndpoint> routes = groups.flatMap(List::stream).toList();
    return new ApiParts(routes, Optional.of(replayRoutes), Optional.empty(), Optional.empty());
  }
}
