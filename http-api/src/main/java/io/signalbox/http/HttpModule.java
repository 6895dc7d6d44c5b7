package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.admission.AdmissionController;
import io.signalbox.http.admission.SharedPort;
import io.signalbox.http.connector.ConnectorEndpoint;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.hooks.SlackInbox;
import io.signalbox.http.hooks.SlackSocketClient;
import io.signalbox.http.hooks.WebhookSettings;
import io.signalbox.http.llm.error.ModelPaths;
import io.signalbox.http.mcp.McpSessionActor;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.outage.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.io.Inet;

/**
 * The HTTP server. It binds and serves health checks immediately, and serves the API as soon as the
 * other modules are available.
 */
public final class HttpModule {
  // Model requests end before the server stops. Other requests that are still in flight after this
  // time get a 503, so that clients retry on another node.
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final HttpSettings settings;
  private final List<HttpEndpoint> siteEndpoints = new ArrayList<>();
  private final RequestRouter site;
  private final ConsoleRoute console;
  private final AtomicBoolean ready = new AtomicBoolean();
  private final AtomicReference<ServingMode> serving;
  private final CompletableFuture<List<HttpEndpoint>> routes = new CompletableFuture<>();

  /** Determines how requests are currently handled. */
  private sealed interface ServingMode {
    /** Serves only the health checks and the endpoints that describe the gateway. */
    record Closed(String reason) implements ServingMode {}

    record Open(RequestPipeline pipeline) implements ServingMode {}
  }

  private HttpModule(
      ActorSystem<?> system,
      HttpSettings settings,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health,
      boolean hasApi) {
    this.system = system;
    this.settings = settings;
    // The console would have no API to call on a node that does not serve it.
    this.console = new ConsoleRoute(hasApi ? ConsoleAssets.bundled() : ConsoleAssets.empty());
    boolean openMetrics = hasApi ? settings.openMetrics() : settings.openMetricsWithoutApi();
    siteEndpoints.addAll(new HealthRoutes(health, ready::get).endpoints());
    siteEndpoints.addAll(new SiteRoutes(prometheus, openMetrics, console).endpoints());
    this.site = new RequestRouter(siteEndpoints, console::find);
    String starting = "The gateway is starting. See /health/ready.";
    String reason = hasApi ? starting : "This node does not serve the API.";
    this.serving = new AtomicReference<>(new ServingMode.Closed(reason));
    ready.set(!hasApi);
  }

  /** A bound HTTP module and its port. */
  public record Listening(HttpModule module, ServerBinding binding) {
    public int port() {
      return binding.localAddress().getPort();
    }
  }

  /**
   * Binds the server immediately. Until the dependencies are available, everything except health
   * checks, metrics and the API description returns 503 with Retry-After.
   */
  public static CompletionStage<Listening> start(
      ActorSystem<?> system,
      HttpSettings settings,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health,
      CompletionStage<HttpDependencies> dependencies) {
    HttpModule module = new HttpModule(system, settings, prometheus, health, true);
    var _ = dependencies.thenAccept(module::open);
    return module
        .bind()
        .thenCompose(it -> module.startConnectorListener(dependencies).thenApply(_ -> it));
  }

  /** Serves only health checks and metrics, for a node that does not serve the API. */
  public static CompletionStage<Listening> withoutApi(
      ActorSystem<?> system,
      HttpSettings settings,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health) {
    // MCP sessions run on other nodes, but must be reachable from this one.
    McpSessionActor.initSharding(system, settings.mcp());
    return new HttpModule(system, settings, prometheus, health, false).bind();
  }

  private void open(HttpDependencies dependencies) {
    try {
      List<HttpEndpoint> api =
          ApiEndpoints.endpoints(system, settings, dependencies, NodeClock.SOURCE);
      List<HttpEndpoint> all = Stream.concat(siteEndpoints.stream(), api.stream()).toList();
      serving.set(new ServingMode.Open(pipeline(all, dependencies)));
      CopyFreeze.of(system).whenLifted(() -> connectToSlack(dependencies));
      ready.set(true);
      routes.complete(all);
    } catch (RuntimeException | LinkageError e) {
      routes.completeExceptionally(e);
    }
  }

  /** Starts the Socket Mode clients of the tenants whose home is this cluster. */
  private void connectToSlack(HttpDependencies dependencies) {
    for (WebhookSettings hook : settings.hooks().values()) {
      if (hook.socketMode().isPresent()
          && settings.homeClusters().findRemoteHome(hook.tenant()).isEmpty()) {
        ModuleClients modules = dependencies.moduleClients(system, settings);
        SlackInbox inbox = ApiEndpoints.slackInbox(system, modules, dependencies, NodeClock.SOURCE);
        SlackSocketClient client = SlackSocketClient.start(hook, inbox);
        CoordinatedShutdown.get(system)
            .addTask(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "slack-socket",
                () -> {
                  client.close();
                  return CompletableFuture.completedFuture(Done.getInstance());
                });
      }
    }
  }

  private CompletionStage<Listening> bind() {
    PathPrefixFilter prefixFilter = PathPrefixFilter.forPublicUrl(settings.publicUrl());
    int listeners = SharedPort.countListeners(settings.connections());
    ServerSettings server = serverSettings(settings.connections() / listeners);
    IntFunction<CompletionStage<ServerBinding>> listen =
        port ->
            Http.get(system)
                .newServerAt(settings.host(), port)
                .withSettings(server)
                .bind((HttpRequest request) -> prefixFilter.handle(request, this::handle))
                .thenApply(it -> it.addToCoordinatedShutdown(SHUTDOWN_GRACE, system));
    CompletionStage<ServerBinding> bound = listen.apply(settings.port());
    for (int i = 1; i < listeners; i++) {
      bound = bound.thenCompose(it -> listen.apply(it.localAddress().getPort()));
    }
    return bound.thenApply(it -> new Listening(this, it));
  }

  private CompletionStage<?> startConnectorListener(
      CompletionStage<HttpDependencies> dependencies) {
    return settings.connectors().isEmpty()
        ? CompletableFuture.completedStage(Done.getInstance())
        : ConnectorEndpoint.bind(
            system,
            settings.connectors().get(),
            settings.homeClusters(),
            dependencies.thenApply(HttpDependencies::blobs));
  }

  /** Completes with all routes when the API is served, and fails if they cannot be assembled. */
  public CompletionStage<List<HttpEndpoint>> routes() {
    return routes;
  }

  /** Makes the readiness check fail from now on. */
  public void markNotReady() {
    ready.set(false);
  }

  /**
   * Makes the readiness check fail and rejects further API requests, so that clients use another
   * node.
   */
  public void stopServing() {
    ready.set(false);
    serving.set(new ServingMode.Closed("This node is leaving the cluster. Retry on another node."));
  }

  private RequestPipeline pipeline(List<HttpEndpoint> endpoints, HttpDependencies dependencies) {
    return new RequestPipeline(
        system,
        settings,
        new RequestRouter(endpoints, console::find),
        dependencies.moduleClients(system, settings),
        AdmissionController.start(
            system,
            settings.admission(),
            settings.bodyBudget(),
            dependencies.journalLatency(),
            dependencies.areViewsBehind()));
  }

  private CompletionStage<HttpResponse> handle(HttpRequest received) {
    HttpRequest request = ModelPaths.withVersion(received);
    return switch (serving.get()) {
      case ServingMode.Open(RequestPipeline pipeline) -> pipeline.handle(request);
      case ServingMode.Closed(String reason) ->
          RequestPipeline.handleWhileUnavailable(
              site, request, settings.bodyLimit(), reason, system);
    };
  }

  private ServerSettings serverSettings(int maxConnections) {
    // This exceeds every timeout of the HTTP module, so that the module's own error responses come
    // first.
    long request = settings.maxRequestDuration().toSeconds() + 15;
    Config overrides =
        ConfigFactory.parseString(
            """
            pekko.http.server {
              server-header = "signalbox"
              request-timeout = %ds
              idle-timeout = %ds
              max-connections = %d
              backlog = 4096
              transparent-head-requests = on
              remote-address-attribute = on
              parsing {
                max-content-length = %d
                max-uri-length = %d
                max-header-value-length = %d
                error-handler = "%s"
              }
            }
            """
                .formatted(
                    request,
                    request + 30,
                    maxConnections,
                    settings.modelBodyLimit(),
                    settings.targetLimit(),
                    RequestAuthenticator.MAX_CREDENTIAL_LENGTH,
                    MalformedRequestHandler.class.getName()));
    ServerSettings server =
        ServerSettings.create(overrides.withFallback(system.settings().config()));
    List<Inet.SocketOption> options = new ArrayList<>();
    server.getSocketOptions().forEach(options::add);
    options.add(ClientConnections.of(system).registration());
    options.add(new SharedPort());
    return server.withSocketOptions(options);
  }

  /** The liveness, startup and readiness probes. They require no authentication. */
  private static final class HealthRoutes {
    private final Supplier<List<HealthCheck>> checks;
    private final BooleanSupplier serving;
    private final AtomicBoolean started = new AtomicBoolean();

    HealthRoutes(Supplier<List<HealthCheck>> checks, BooleanSupplier serving) {
      this.checks = checks;
      this.serving = serving;
    }

    List<HttpEndpoint> endpoints() {
      return List.of(
          HttpEndpoint.getAsync("/health/live", _ -> respond(List.of(), true)).unauthenticated(),
          HttpEndpoint.getAsync("/health/ready", _ -> ready()).unauthenticated(),
          HttpEndpoint.getAsync("/health/started", _ -> started()).unauthenticated());
    }

    private CompletionStage<ApiResponse> ready() {
      List<HealthCheck> results = allChecks();
      return respond(results, results.stream().allMatch(HealthCheck::allowsTraffic));
    }

    private CompletionStage<ApiResponse> started() {
      List<HealthCheck> results = allChecks();
      if (results.stream().allMatch(HealthCheck::allowsTraffic)) {
        started.set(true);
      }
      return respond(results, started.get());
    }

    private List<HealthCheck> allChecks() {
      List<HealthCheck> results = new ArrayList<>(checks.get());
      boolean isServing = serving.getAsBoolean();
      results.add(
          new HealthCheck(
              "api", isServing, isServing ? "" : "The node is starting or shutting down."));
      return results;
    }

    private static CompletionStage<ApiResponse> respond(List<HealthCheck> checks, boolean up) {
      ObjectNode body = Json.object().put("status", statusText(up));
      ArrayNode list = body.putArray("checks");
      for (HealthCheck check : checks) {
        ObjectNode entry = list.addObject().put("name", check.name());
        entry.put("status", statusText(check.up()));
        if (!check.detail().isEmpty()) {
          entry.put("detail", check.detail());
        }
      }
      return completedStage(
          ApiResponse.rawJson(up ? 200 : 503, body)
              .withHeaders(up ? Map.of() : Map.of("Retry-After", "1")));
    }

    private static String statusText(boolean up) {
      return up ? "up" : "down";
    }
  }
}
