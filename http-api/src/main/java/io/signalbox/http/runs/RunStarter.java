package io.signalbox.http.runs;

import static io.signalbox.http.core.ProblemException.hasStatus;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Starts runs. It finds the workflow, pins its digest and sends the start command to the run's
 * entity.
 */
public record RunStarter(
    ModuleClients modules,
    InstantSource clock,
    LongLivedConnectionLimiter streamLimiter,
    ModelDirectory models,
    SessionLocator sessions) {
  /**
   * Marks the requests that an evaluation makes, which may start runs with the IDs of its trials.
   */
  public static final AttributeKey<Boolean> EVALUATION =
      AttributeKey.create("evaluation", Boolean.class);

  /** Gives the runs of a replay to the owner of the run that is replayed. */
  public static final AttributeKey<Owner> INHERITED_OWNER =
      AttributeKey.create("inherited-owner", Owner.class);

  /** The run to start. Without a version, the newest version is used. */
  public record StartRequest(
      String namespace,
      String name,
      Optional<String> version,
      JsonNode input,
      Map<String, String> labels,
      Optional<String> id,
      boolean hidden) {
    public StartRequest {
      labels = Map.copyOf(labels);
    }

    /** Returns a copy whose input is not a user's own words, so that it is no trusted task. */
    public StartRequest withUntrustedInput() {
      Map<String, String> all = new HashMap<>(labels);
      all.put(MessageOrigin.UNTRUSTED_INPUT_LABEL, "true");
      return new StartRequest(namespace, name, version, input, all, id, hidden);
    }

    /** Returns the request in the form that {@code run: workflow} uses. */
    public JsonNode toChildWorkflowJson() {
      return Json.object()
          .put("namespace", namespace)
          .put("name", name)
          .put("version", "latest")
          .set("input", input);
    }

    /** Creates a request for one of the built-in single-task workflows. */
    public static StartRequest builtin(String name, JsonNode input) {
      return new StartRequest(
          MessageOrigin.SYSTEM_NAMESPACE,
          name,
          Optional.empty(),
          input,
          Map.of(),
          Optional.empty(),
          true);
    }
  }

  public CompletionStage<RunView> start(ApiCall call, StartRequest startRequest) {
    return start(call, startRequest, Optional.empty());
  }

  /** Starts a run for a caller that will wait for its end, or fails with 503 if it is frozen. */
  public CompletionStage<RunView> startUnlessFrozen(ApiCall call, StartRequest startRequest) {
    return requireUnfrozen(call, startRequest).thenCompose(_ -> start(call, startRequest));
  }

  /** Fails with 503 if a freeze would hold the run. */
  public CompletionStage<Void> requireUnfrozen(ApiCall call, StartRequest startRequest) {
    return models
        .rules(call.tenant())
        .thenAccept(
            rules -> {
              FreezeGuard.requireUnfrozen(rules.limits(), startRequest);
              FreezeGuard.requireUnfrozen(rules.limits(), call.caller());
            });
  }

  /**
   * Starts a run. With a limit, it returns the run once it has settled, or its current state when
   * the time is up.
   */
  public CompletionStage<RunView> start(
      ApiCall call, StartRequest startRequest, Optional<Duration> maxWait) {
    return maxWait.isPresent()
        ? streamLimiter.withConnection(
            call.tenant(), () -> startWithoutLimiter(call, startRequest, maxWait))
        : startWithoutLimiter(call, startRequest, maxWait);
  }

  /** Starts a run. A retry gets the run that its first attempt has started under the chosen ID. */
  public CompletionStage<RunView> startOrFind(
      ApiCall call, StartRequest request, Optional<Duration> maxWait) {
    CompletionStage<RunView> started = start(call, request, maxWait);
    if (request.id().isEmpty() || !call.request().getAttribute(ApiCall.RETRY).orElse(false)) {
      return started;
    }
    RunId id = new RunId(call.tenant(), request.id().get());
    Function<RunView, CompletionStage<RunView>> respond =
        run ->
            isStartedBy(call, request, run)
                ? maxWait.map(it -> awaitSettled(call, id, it)).orElse(completedStage(run))
                : started;
    return started.exceptionallyCompose(
        it -> hasStatus(409, it) ? load(id).thenCompose(respond) : started);
  }

  private CompletionStage<RunView> load(RunId id) {
    return modules.runs().get(id).thenCompose(it -> modules.runs().loadBlobs(id, it));
  }

  private static boolean isStartedBy(ApiCall call, StartRequest request, RunView run) {
    String version = request.version().orElse(run.workflow().version());
    return OwnedNames.isSame(run.ownerOrAdministrators(), call.caller().owner())
        && run.workflow().equals(new WorkflowRef(request.namespace(), request.name(), version))
        && run.labels().equals(request.labels())
        && JsonDigest.of(run.input()).equals(JsonDigest.of(request.input()));
  }

  /** Waits until a run has settled, and counts the caller's connection as long-lived. */
  public CompletionStage<RunView> awaitSettled(ApiCall call, RunId run, Duration maxWait) {
    return streamLimiter.withConnection(
        AdmissionParty.of(call.request(), call.caller()),
        () -> modules.runs().awaitSettled(run, maxWait));
  }

  /** Starts a run for a caller that already counts its connection as long-lived. */
  public CompletionStage<RunView> startWithoutLimiter(
      ApiCall call, StartRequest startRequest, Optional<Duration> maxWait) {
    startRequest.id().ifPresent(it -> requireUnreserved(call, it));
    Optional<RunId> chosen = startRequest.id().map(id -> new RunId(call.tenant(), id));
    RunId run = chosen.orElseGet(() -> newRunId(call.tenant(), call.seed(), maxWait.isPresent()));
    return startRequest.id().filter(TimeOrderedIds::matches).isPresent()
        ? requireUnused(run).thenCompose(_ -> startAs(call, run, startRequest, maxWait))
        : startAs(call, run, startRequest, maxWait);
  }

  /** A logged call has no journal that would refuse a second start, and a run would hide it. */
  private CompletionStage<RunId> requireUnused(RunId run) {
    CompletionStage<RunView> existing = modules.runs().get(run);
    return existing.handle(
        (_, failure) -> {
          if (failure == null) {
            throw ProblemException.conflict(
                    "A run with this id was started before. If it is not yours, choose another id.")
                .withCode(ErrorCode.RUN_ALREADY_EXISTS);
          }
          if (!hasStatus(404, failure)) {
            throw ProblemMapper.toProblem(failure);
          }
          return run;
        });
  }

  /**
   * Starts a run under an ID that the caller needed in advance (see {@link #newRunId}). The caller
   * counts its connection as long-lived.
   */
  public CompletionStage<RunView> startAs(
      ApiCall call, RunId run, StartRequest startRequest, Optional<Duration> maxWait) {
    return findWorkflow(call, startRequest)
        .thenCompose(
            found ->
                sessions
                    .withOwnSession(call, startRequest)
                    .thenCompose(request -> startRun(call, run, request, found, maxWait)))
        .thenApply(view -> requireOwn(call, view));
  }

  /** A repeated start returns the existing run, which must not be another owner's. */
  private static RunView requireOwn(ApiCall call, RunView run) {
    if (!call.visibility().ignoresOwners()
        && run.owner().isPresent()
        && (!run.owner().get().principal().equals(call.caller().id())
            || !RunAccessGuard.isOfEndUser(call, run))) {
      throw ProblemException.conflict("The ID " + run.id() + " is in use. Choose another one.");
    }
    return run;
  }

  /** Fails if the caller has chosen an ID that only an evaluation may use. */
  public static void requireUnreserved(ApiCall call, String id) {
    if (EvaluationRuns.isReserved(id) && call.request().getAttribute(EVALUATION).isEmpty()) {
      throw ProblemException.conflict(
          "This ID is reserved for a trial of an evaluation. Choose another one.");
    }
  }

  /** Starts a run as part of a replay whose recording is already stored. */
  public CompletionStage<RunView> startReplay(
      ApiCall call, RunId run, StartRequest startRequest, ReplayMode mode) {
    return findWorkflow(call, startRequest)
        .thenApply(found -> command(call, startRequest, found).inReplay(mode))
        .thenCompose(start -> modules.runs().ask(run, start, RunCommand.Start::new));
  }

  private CompletionStage<Catalog.Found> findWorkflow(ApiCall call, StartRequest startRequest) {
    var workflows = modules.catalogFor(call).workflows();
    return workflows.get(
        call.tenant(), startRequest.namespace(), startRequest.name(), startRequest.version());
  }

  private static StartRun command(ApiCall call, StartRequest startRequest, Catalog.Found found) {
    InputDepthGuard.requireShallow(startRequest);
    CatalogResource workflow = found.resource();
    return new StartRun(
        new WorkflowRef(workflow.namespace(), workflow.name(), workflow.version()),
        workflow.digest(),
        startRequest.input(),
        startRequest.labels(),
        call.caller().id(),
        startRequest.hidden(),
        Optional.empty(),
        Optional.of(callerOf(call)),
        found.catalog(),
        call.request().getAttribute(ApiCall.SPAN),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        List.of(),
        Optional.empty());
  }

  /** Returns the caller that a run records for this request. */
  public static Caller callerOf(ApiCall call) {
    return call.caller()
        .caller()
        .withOwner(call.request().getAttribute(INHERITED_OWNER).orElseGet(call.caller()::owner));
  }

  private CompletionStage<RunView> startRun(
      ApiCall call,
      RunId run,
      StartRequest startRequest,
      Catalog.Found found,
      Optional<Duration> maxWait) {
    StartRun command = command(call, startRequest, found);
    boolean isRepeatable = startRequest.id().isEmpty() && call.seed().isPresent();
    return maxWait
        .map(it -> modules.runs().awaitSettled(run, command, it))
        .orElseGet(() -> modules.runs().ask(run, command, RunCommand.Start::new))
        .exceptionallyCompose(
            failure -> {
              ProblemException problem = ProblemMapper.toProblem(failure);
              return isRepeatable && problem.status() == 409
                  ? maxWait
                      .map(it -> modules.runs().awaitSettled(run, it))
                      .orElseGet(() -> modules.runs().get(run))
                  : CompletableFuture.failedStage(problem);
            });
  }

  /**
   * Chooses the ID of a new run. With an Idempotency-Key it is derived from the key's seed, so a
   * retry after a crash cannot start a second run. Otherwise an awaited run is placed on this node.
   * Such runs are usually short, and the hop to another node would be half of their cost.
   */
  public RunId newRunId(String tenant, Optional<String> seed, boolean awaited) {
    if (seed.isPresent()) {
      return new RunId(tenant, RunIds.derive(seed.get()));
    }
    return modules
        .runs()
        .newRunId(() -> new RunId(tenant, RunIds.generate(clock.millis())), awaited);
  }
}
