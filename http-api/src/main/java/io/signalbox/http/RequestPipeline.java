package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.RequestBodyBudget.Reservation;
import io.signalbox.http.admission.AdmissionController;
import io.signalbox.http.admission.AdmissionKind;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.AnonymousUrgentLimiter;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.admission.NewRunRequests;
import io.signalbox.http.admission.OutageGate;
import io.signalbox.http.browser.BrowserTokenGuard;
import io.signalbox.http.browser.CorsPolicy;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.ContentReadings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.HttpEndpoint.Access;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.homecluster.HomeClusterProxy;
import io.signalbox.http.llm.error.ModelErrors;
import io.signalbox.http.oauth.McpResourceMetadata;
import io.signalbox.http.rest.account.UserConnectionRoutes;
import io.signalbox.http.runs.ContentMaskFilter;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.scim.ScimResponses;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.InFlightWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Takes every request through these steps, in the order of the methods below: routing,
 * authentication, admission, authorization, reading the body, idempotency, the handler and the
 * response. No step blocks.
 */
final class RequestPipeline {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  /** After this time in the queue, a request's caller may have gone. The check is not free. */
  private static final Duration LONG_WAIT = Duration.ofSeconds(1);

  /** Tells whether a request has its response, as when its caller has lost access. */
  private static final AttributeKey<AtomicBoolean> ANSWERED =
      AttributeKey.create("answered", AtomicBoolean.class);

  private final ActorSystem<?> system;
  private final HttpSettings settings;
  private final RequestRouter router;
  private final AdmissionController admission;
  private final RequestAuthenticator authenticator;
  private final OutageAuthenticator outageAuthenticator;
  private final AccessWatcher watcher;
  private final HomeClusterProxy homeClusterProxy;
  private final IdempotencyFilter idempotency;
  private final NamespaceScopeGuard scopeGuard;
  private final HttpAuditor auditor;
  private final ContentReadings.Recorder readingRecorder;
  private final RequestBodyBudget budget;
  private final McpResourceMetadata resourceMetadata;
  private final InFlightWork modelRequests;
  private final BrowserTokenGuard browserGuard;
  private final CorsPolicy cors;
  private final HttpEndpoint.Handler maskedHandler;
  private final AnonymousUrgentLimiter anonymousUrgent = new AnonymousUrgentLimiter();

  RequestPipeline(
      ActorSystem<?> system,
      HttpSettings settings,
      RequestRouter router,
      ModuleClients modules,
      AdmissionController admission) {
    Duration longestRequest = settings.maxRequestDuration().plusSeconds(10);
    int maxWaiting =
        (int) Math.ceil(settings.connections() * settings.admission().longRequestShare());
    this.system = system;
    this.settings = settings;
    this.router = router;
    this.admission = admission;
    authenticator = new RequestAuthenticator(modules.access().authenticator());
    var waiting = new LongLivedConnectionLimiter(maxWaiting);
    outageAuthenticator =
        new OutageAuthenticator(
            authenticator, DatabaseOutage.of(system), ClientConnections.of(system), waiting);
    watcher = AccessWatcher.start(system, modules.access().authenticator());
    homeClusterProxy = new HomeClusterProxy(system, settings.homeClusters(), longestRequest);
    idempotency = new IdempotencyFilter(modules.access().idempotency(), longestRequest);
    scopeGuard = new NamespaceScopeGuard(modules);
    auditor = new HttpAuditor(AuditTrail.of(system), router.endpoints(), NodeClock.SOURCE);
    readingRecorder = new ContentReadings.Recorder(AuditTrail.of(system), settings.askTimeout());
    budget = new RequestBodyBudget(settings.bodyBudget());
    resourceMetadata = ApiEndpoints.resourceMetadata(settings, modules.access());
    modelRequests = LiveExchanges.of(system).requests();
    browserGuard = new BrowserTokenGuard(settings.browser());
    cors = new CorsPolicy(modules.access().browserTokens());
    HttpEndpoint.Handler routed =
        call -> call.withinChange(() -> call.endpoint().handler().handle(call));
    HttpEndpoint.Handler inlining = routed.thenJson(modules.blobInliner()::inline);
    maskedHandler = inlining.thenJson(new ContentMaskFilter(modules)::mask);
  }

  CompletionStage<HttpResponse> handle(HttpRequest request) {
    RequestMetrics metrics = RequestMetrics.begin(request);
    ApiCall call;
    try {
      call = router.find(metrics.withSpan(request));
    } catch (RuntimeException e) {
      return cors.preflight(request, router::find)
          .orElseGet(() -> CompletableFuture.failedStage(e))
          .exceptionallyCompose(failure -> errorResponse(request, failure))
          .thenApply(metrics::end);
    }
    boolean isModelCall =
        request.method().equals(HttpMethods.POST) && ModelErrors.apiOf(request).isPresent();
    CompletionStage<HttpResponse> result =
        completedStage(call)
            .thenCompose(_ -> authenticate(call, isModelCall))
            .whenComplete((caller, failure) -> auditor.recordAuthentication(call, caller, failure))
            .thenCompose(
                caller ->
                    switch (caller) {
                      case RequestCaller.Local local -> serveLocal(call, local, isModelCall);
                      case RequestCaller.Remote(String tenant) ->
                          homeClusterProxy
                              .forward(call.request(), tenant)
                              .thenApply(it -> isModelCall ? trackForwarded(it) : it);
                    })
            .exceptionallyCompose(
                failure ->
                    failure instanceof AdmissionController.NotAdmittedException
                        ? metrics.withoutSpan(() -> errorResponse(request, failure))
                        : metrics.inSpan(() -> errorResponse(request, failure)))
            .thenCompose(response -> cors.addHeaders(call, response))
            .thenApply(response -> metrics.end(call.endpoint().pattern(), response));
    if (isModelCall) {
      // A stopping node also waits for a request that has no exchange yet, such as an upload.
      modelRequests.track(result);
    }
    return result;
  }

  private CompletionStage<RequestCaller> authenticate(ApiCall call, boolean isModelCall) {
    if (call.endpoint().access() == Access.OPEN) {
      return completedStage(new RequestCaller.Local(Optional.empty(), "", false));
    }
    if (isModelCall) {
      return outageAuthenticator.authenticateModelCall(call.request(), !needsRun(call));
    }
    return call.endpoint().pattern().equals(SiteRoutes.METRICS)
        ? outageAuthenticator.authenticateScrape(call.request())
        : authenticator.resolveCaller(call.request());
  }

  /** Returns whether a model call is in a job or has an idempotency key. */
  private static boolean needsRun(ApiCall call) {
    return call.path().containsKey(JobRequest.JOB)
        || call.header(IdempotencyFilter.HEADER).isPresent();
  }

  /** Makes a stopping node wait for a model's stream that it passes on from another cluster. */
  private HttpResponse trackForwarded(HttpResponse response) {
    if (!response.entity().isChunked()) {
      return response;
    }
    // The response to a client that has left is never read.
    CompletableFuture<Done> unread =
        modelRequests
            .begin()
            .completeOnTimeout(Done.getInstance(), DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    return response.transformEntityDataBytes(
        Flow.of(ByteString.class)
            .watchTermination(
                (_, end) -> {
                  modelRequests.track(end);
                  return unread.complete(Done.getInstance());
                }));
  }

  private CompletionStage<HttpResponse> serveLocal(
      ApiCall routed, RequestCaller.Local local, boolean isModelCall) {
    if (local.principal().isEmpty()) {
      return serve(routed, isModelCall);
    }
    Principal caller = local.principal().get();
    AtomicBoolean isAnswered = new AtomicBoolean();
    ApiCall known =
        routed
            .withPrincipal(caller)
            .withAttribute(ANSWERED, isAnswered)
            .withAttribute(ApiCall.CREDENTIAL, new SecretValue(local.credential()));
    ApiCall call = isModelCall ? outageAuthenticator.withGate(known, local.isRecalled()) : known;
    return watcher
        .watch(call.request(), local.credential(), caller, serve(call, isModelCall))
        .whenComplete((_, _) -> isAnswered.set(true));
  }

  private CompletionStage<HttpResponse> serve(ApiCall call, boolean isModelCall) {
    AdmissionKind write =
        admission.slowsNewRuns() && NewRunRequests.matches(call.endpoint())
            ? AdmissionKind.NEW_RUN
            : AdmissionKind.ORDINARY;
    AdmissionKind other = call.endpoint().method().equals("GET") ? AdmissionKind.READ : write;
    AdmissionKind ordinary = isModelCall && !needsRun(call) ? AdmissionKind.MODEL_CALL : other;
    CompletionStage<ApiResponse> response =
        switch (call.endpoint().urgency()) {
          case Urgency.Fixed.ORDINARY -> serveUnread(call, ordinary);
          case Urgency.Fixed.URGENT ->
              serveUnread(call.withAttribute(Urgency.KEY, true), AdmissionKind.URGENT);
          case Urgency.ByBody urgency ->
              budget
                  .withEarlyReservation(
                      reservedBodySize(call.request()), it -> serveRead(call, urgency, it))
                  .orElseGet(() -> serveUnread(call, ordinary));
        };
    return response.thenApply(it -> render(call.request(), it));
  }

  private CompletionStage<ApiResponse> serveUnread(ApiCall call, AdmissionKind kind) {
    long bytes = reservedBodySize(call.request());
    return admit(
        call,
        kind,
        waited ->
            budget.withReservation(
                bytes, kind == AdmissionKind.URGENT, it -> execute(call, it, waited)));
  }

  /** Reads the body before the request is admitted, because only the body shows its urgency. */
  private CompletionStage<ApiResponse> serveRead(
      ApiCall call, Urgency.ByBody urgency, Reservation reservation) {
    HttpRequest request = call.request();
    return readBody(request, reservation)
        .thenCompose(
            body -> {
              boolean isUrgent = urgency.test(body);
              HttpRequest strict = request.withEntity(request.entity().getContentType(), body);
              ApiCall read = call.withRequest(strict).withAttribute(Urgency.KEY, isUrgent);
              boolean isSlowed =
                  admission.slowsNewRuns()
                      && new Urgency.ByBody(NewRunRequests::matches).test(body);
              AdmissionKind ordinary = isSlowed ? AdmissionKind.NEW_RUN : AdmissionKind.ORDINARY;
              return admit(
                  read,
                  isUrgent ? AdmissionKind.URGENT : ordinary,
                  waited -> execute(read, reservation, waited));
            });
  }

  /**
   * Waits for admission. Unauthenticated callers share one queue, and health checks and static
   * documents never wait.
   */
  private CompletionStage<ApiResponse> admit(
      ApiCall call, AdmissionKind kind, Function<Duration, CompletionStage<ApiResponse>> work) {
    if (call.principal().isEmpty() && !call.endpoint().isOfTheApi()) {
      return work.apply(Duration.ZERO);
    }
    var known = call.principal().map(it -> AdmissionParty.of(call.request(), it));
    AdmissionParty party = known.orElse(AdmissionParty.ANONYMOUS);
    return browserGuard.limit(
        call.principal(),
        kind == AdmissionKind.URGENT,
        () -> admission.admit(party, kind, reservedBodySize(call.request())).thenCompose(work));
  }

  private CompletionStage<ApiResponse> execute(
      ApiCall admitted, Reservation reservation, Duration waited) {
    return completedStage(admitted)
        .thenApply(call -> call.principal().isEmpty() ? call : RequestAuthenticator.authorize(call))
        .thenCompose(call -> read(call, reservation))
        .thenApply(call -> waited.compareTo(LONG_WAIT) < 0 ? call : requireCaller(call))
        .thenCompose(scopeGuard::check)
        .thenCompose(
            call ->
                call.principal().isEmpty() && Urgency.isUrgent(call.request())
                    ? anonymousUrgent.run(call.endpoint().pattern(), () -> callHandler(call))
                    : auditor.recordChange(call, this::callHandler))
        .whenComplete((_, failure) -> auditor.recordRejection(admitted, failure));
  }

  /** Drops a request that nobody waits for. A closed connection shows only behind the body. */
  private ApiCall requireCaller(ApiCall call) {
    if (call.request().getAttribute(ANSWERED).filter(AtomicBoolean::get).isPresent()
        || ClientConnections.of(system).hasClosed(call.request())) {
      throw AdmissionController.reject(
          "The client left while its request waited for admission.", Duration.ofSeconds(1));
    }
    return call;
  }

  private CompletionStage<ApiCall> read(ApiCall call, Reservation reservation) {
    String encoding = call.header("Content-Encoding").orElse("identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      throw ProblemException.unsupported(
          "Content-Encoding " + encoding + " is not supported. Send the body without it.");
    }
    return readBody(call.request(), reservation)
        .thenApply(
            it -> call.withBody(it).withAttribute(ContentReadings.KEY, readingRecorder.begin()));
  }

  private CompletionStage<ByteString> readBody(HttpRequest request, Reservation reservation) {
    return RequestBodyReader.read(request, bodyLimit(request), settings.bodyTimeout(), system)
        .thenApply(
            body -> {
              reservation.shrinkTo(body.size());
              reservation.addTree(body);
              return body;
            });
  }

  /** Returns the declared content length, or the body limit if no length is declared. */
  private long reservedBodySize(HttpRequest request) {
    long maxBytes = bodyLimit(request);
    return Math.min(maxBytes, request.entity().getContentLengthOption().orElse(maxBytes));
  }

  private long bodyLimit(HttpRequest request) {
    boolean isSmall =
        request.entity().getContentLengthOption().orElse(Long.MAX_VALUE) <= settings.bodyLimit();
    return isSmall || ModelErrors.apiOf(request).isEmpty()
        ? settings.bodyLimit()
        : settings.modelBodyLimit();
  }

  private CompletionStage<ApiResponse> callHandler(ApiCall call) {
    return idempotency.handle(call, maskedHandler).thenCompose(call.readings()::whenStored);
  }

  private CompletionStage<HttpResponse> errorResponse(HttpRequest request, Throwable failure) {
    ApiResponse.JsonResponse response =
        resourceMetadata.addChallenge(
            request, ProblemMapper.toProblem(failure).toResponse(ApiCall.instance(request)));
    return RequestBodyReader.drain(request, bodyLimit(request), system)
        .thenApply(_ -> render(request, response));
  }

  /** Renders the response in the format of the protocol that the request uses. */
  private static HttpResponse render(HttpRequest request, ApiResponse complete) {
    ApiResponse response = BrowserTokenGuard.conceal(request, complete);
    var forBrowser = UserConnectionRoutes.adaptForBrowser(request, response);
    return ResponseRenderer.render(
        ScimResponses.adapt(request, ModelErrors.adapt(request, forBrowser)));
  }

  /**
   * Handles a request while the other modules are unavailable. Only public endpoints that need no
   * body are served.
   */
  static CompletionStage<HttpResponse> handleWhileUnavailable(
      RequestRouter router,
      HttpRequest request,
      long maxBytes,
      String reason,
      ActorSystem<?> system) {
    CompletionStage<Done> drained = RequestBodyReader.drain(request, maxBytes, system);
    try {
      ApiCall call = router.find(request);
      if (call.endpoint().access() == Access.OPEN) {
        return drained
            .thenCompose(_ -> call.endpoint().handler().handle(call))
            .thenApply(ResponseRenderer::render);
      }
    } catch (ProblemException noSuchRoute) {
      // The route may exist once startup completes, so the response is 503 instead of 404.
    }
    ProblemException problem = ProblemException.notReady(reason, RETRY_AFTER);
    return drained.thenApply(_ -> render(request, problem.toResponse(ApiCall.instance(request))));
  }

  /**
   * Authenticates the requests that must survive a database outage, which are model calls and
   * scrapes. While the database is away, it recalls the last known caller or lets the request wait.
   *
   * @param waiting limits the requests that wait before their caller is known
   */
  private record OutageAuthenticator(
      RequestAuthenticator authenticator,
      DatabaseOutage outage,
      ClientConnections connections,
      LongLivedConnectionLimiter waiting) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A scrape does not wait for the database to return. */
    CompletionStage<RequestCaller> authenticateScrape(HttpRequest request) {
      Future<RequestCaller> lookup = authenticator.resolveCaller(request).toCompletableFuture();
      return Blocking.runOnVirtualThread(
          () -> await(lookup).or(() -> recall(request)).orElseThrow(DatabaseOutage::unavailable));
    }

    /** Authenticates a model call. A recalled caller still has to pass the request's gate. */
    CompletionStage<RequestCaller> authenticateModelCall(HttpRequest request, boolean mayRecall) {
      if (!outage.isAway()) {
        CompletableFuture<RequestCaller> cached =
            authenticator.resolveCaller(request).toCompletableFuture();
        if (cached.state() == Future.State.SUCCESS) {
          return cached;
        }
      }
      Supplier<Optional<RequestCaller>> known = () -> recall(request).filter(_ -> mayRecall);
      Supplier<RequestCaller> attempt =
          () -> lookUp(request).or(known).orElseThrow(DatabaseOutage::unavailable);
      Optional<RequestCaller> recalled = known.get();
      return recalled.isPresent()
          ? CompletableFuture.completedStage(recalled.get())
          : waiting.withConnection(
              "", () -> Blocking.runOnVirtualThread(() -> outage.retry(attempt)));
    }

    /** Returns the model request with its gate. */
    ApiCall withGate(ApiCall call, boolean isRecalled) {
      Runnable verify = () -> verify(call.request(), call.caller());
      return call.withAttribute(OutageGate.KEY, new OutageGate(outage, !isRecalled, verify));
    }

    private void verify(HttpRequest request, Principal before) {
      if (connections.hasClosed(request)) {
        // A client that gave up has probably sent the request again, and must not pay twice.
        throw ProblemException.notReady(
            "The client left while its request waited for the database.", Duration.ofSeconds(1));
      }
      RequestCaller now = lookUp(request).orElseThrow(DatabaseOutage::unavailable);
      if (!(now instanceof RequestCaller.Local local)
          || AccessWatcher.hasLostAccess(before, local.principal().orElseThrow())) {
        throw AccessWatcher.lostAccess();
      }
    }

    private Optional<RequestCaller> recall(HttpRequest request) {
      return outage.duration().flatMap(it -> authenticator.recall(request, it));
    }

    private Optional<RequestCaller> lookUp(HttpRequest request) {
      return outage.isAway()
          ? Optional.empty()
          : await(authenticator.resolveCaller(request).toCompletableFuture());
    }

    /** Returns nothing if the database cannot answer. The lookup has a timeout of its own. */
    private Optional<RequestCaller> await(Future<RequestCaller> lookup) {
      while (!Blocking.awaitDone(lookup, POLL_INTERVAL)) {
        if (outage.isAway()) {
          return Optional.empty();
        }
      }
      if (lookup.state() == Future.State.SUCCESS) {
        return Optional.of(lookup.resultNow());
      }
      ProblemException problem = ProblemMapper.toProblem(lookup.exceptionNow());
      if (problem.status() != 503) {
        throw problem;
      }
      return Optional.empty();
    }
  }
}
