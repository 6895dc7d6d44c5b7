package io.signalbox.http.evaluation;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.mcp.JobToolService;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.suite.CaseSaver;
import io.signalbox.http.suite.CaseSourceSearch;
import io.signalbox.http.suite.CheckExpressions;
import io.signalbox.http.suite.SuiteAccess;
import io.signalbox.http.suite.SuiteFileRoutes;
import io.signalbox.http.suite.SuiteRoutes;
import io.signalbox.protocol.suite.DefinitionDraft;
import io.signalbox.protocol.suite.SuiteServices;
import io.signalbox.protocol.thread.CallLog;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles the routes of suites, evaluations, model comparisons and drafts.
 *
 * @param hasAccess says whether the credential of an earlier request still has its permissions
 */
public record SuiteEndpoints(
    ActorSystem<?> system,
    SuiteServices services,
    JobService jobs,
    ModelRequestService models,
    JobToolService tools,
    CallLog callLog,
    Predicate<ApiCall> hasAccess,
    InstantSource clock) {
  public List<HttpEndpoint> endpoints() {
    ModuleClients modules = jobs.modules();
    SuiteAccess access = new SuiteAccess(services.suites(), new DefinitionGuard(modules));
    CheckExpressions expressions = new CheckExpressions(modules, clock);

    TrialRunner trials =
        new TrialRunner(
            access,
            services.evaluations(),
            jobs,
            new SubjectExecutor(
                jobs, new TrialJobClient(jobs, models, tools), services.suites(), clock),
            new TrialGrader(
                expressions,
                new ModelJudge(jobs.starter(), modules.runs(), models, services.suites())));
    EvaluationLookup lookup = new EvaluationLookup(services.evaluations(), trials);
    EvaluationDriver driver = new EvaluationDriver(system, services.evaluations(), hasAccess);
    DraftService drafts = new DraftService(modules, services.drafts());
    Runnable requireUpgradedCluster = jobs.replays()::requireSupport;
    return Stream.of(
            new SuiteRoutes(
                    access,
                    new CaseSaver(
                        access,
                        new CaseSourceSearch(modules, callLog, jobs.services().replays()),
                        jobs.replays().recordings()),
                    expressions)
                .endpoints(),
            new SuiteFileRoutes(access, services.pseudonymizer(), expressions).endpoints(),
            new EvaluationRoutes(lookup, trials, drafts, driver, requireUpgradedCluster)
                .endpoints(),
            new TrialRoutes(lookup, trials).endpoints(),
            new ModelComparisonRoutes(lookup, trials, driver, callLog).endpoints(),
            new ModelComparisonListRoutes(services.evaluations(), callLog).endpoints(),
            new DraftRoutes(DefinitionDraft.AGENT, drafts, requireUpgradedCluster, clock)
                .endpoints(),
            new DraftRoutes(DefinitionDraft.CREW, drafts, requireUpgradedCluster, clock)
                .endpoints())
        .flatMap(List::stream)
        .toList();
  }
}
