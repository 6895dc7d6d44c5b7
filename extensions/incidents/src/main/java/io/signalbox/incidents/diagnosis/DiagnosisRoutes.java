package io.signalbox.incidents.diagnosis;

import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.journal.RunJournalReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.ViewQueryExecutor;
import io.signalbox.runtime.view.ViewSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The route that explains why a run is in its current state. */
public final class DiagnosisRoutes {
  /** A diagnosis reads two complete histories. */
  private static final ClientPolicy POLICY =
      ClientPolicy.STANDARD.withTimeout(Duration.ofSeconds(20));

  /** Diagnoses have their own limit, because each holds those histories in memory. */
  private static final int MAX_DIAGNOSES = 2;

  private final ViewQueryExecutor queries;
  private final ContentKeyStore keys;
  private final CopyFreeze copy;

  public DiagnosisRoutes(ExtensionContext node) {
    ViewSettings views =
        SettingsBinder.bind(node.config().getConfig("signalbox.runtime.views"), ViewSettings.class);
    var limiter = new FairConcurrencyLimiter(MAX_DIAGNOSES, views.maxConcurrentQueries());
    this.queries = new ViewQueryExecutor(node.database(), views.statementTimeout(), limiter);
    this.keys = node.keys();
    this.copy = CopyFreeze.of(node.system());
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.getAsync("/v1/runs/{id}/diagnosis", this::diagnosis)
            .requires("run:read", OwnerRule.RUN_READ));
  }

  private CompletionStage<ApiResponse> diagnosis(ApiCall call) {
    RunId run = RunIds.fromPathOrNotFound(call);
    Database.Work<Optional<RunDiagnosis>> query =
        it ->
            new DiagnosisQuery(it, keys)
                .diagnose(run, call.visibility(), NodeClock.now(), copy.isFrozen());
    boolean readsTools = call.caller().rights().allowsInAnyNamespace("tool:read");
    // A client may ask about a model call as soon as it has the response. If the wait for the call
    // log fails, the query shows what is known or reports the failure of the database.
    return POLICY
        .receive(
            new RunJournalReader(queries.database(), keys)
                .findLoggedCall(run)
                .exceptionally(_ -> Optional.empty())
                .thenCompose(_ -> queries.submit(run.tenant(), query)))
        .thenApply(it -> it.orElseThrow(() -> notFound(run)))
        .thenApply(it -> ApiResponse.ok(readsTools ? it : it.withoutToolValues()));
  }

  private static ProblemException notFound(RunId run) {
    return ProblemException.notFound("There is no run " + run.id() + ".")
        .withCode(ErrorCode.RUN_NOT_FOUND);
  }
}
