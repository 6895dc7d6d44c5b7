package io.signalbox.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.admission.Admission;
import io.signalbox.http.connector.ConnectorDoor;
import io.signalbox.http.homes.Passage;
import io.signalbox.http.mcp.McpSession;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.audit.Trail;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/**
 * The HTTP server. It binds and serves health checks immediately, and serves the API as soon as the
 * other modules are available.
 */
public final class HttpRoom {
  // Requests still in flight after this time get a 503, so that clients retry on another node.
  private static final Duration SHUTDOWN = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final long bodyLimit;
  private final Router site;
  private final ConsoleRoute console;
  private final AtomicBoolean open;
  private final AtomicReference<Serving> serving;

  /** Determines how requests are currently handled. */
  private sealed interface Serving {
    /** Serves only the health checks and the endpoints that describe the gateway. */
    record Closed(String why) implements Serving {}

    record Open(Pipeline pipeline) implements Serving {}
  }

  private HttpRoom(
      ActorSystem<?> system,
      long bodyLimit,
      List<Endpoint> site,
      ConsoleRoute console,
      AtomicBoolean open,
      String why) {
    this.bodyLimit = bodyLimit;
    this.system = system;
    this.console = console;
    this.site = new Router(site, console::find);
    this.open = open;
    this.serving = new AtomicReference<>(new Serving.Closed(why));
  }

  /** A bound HTTP module and its port. */
  public record Listening(HttpRoom room, int port) {}

  /** Binds the server and serves the API. */
  public static CompletionStage<ServerBinding> start(
      ActorSystem<?> system, HttpSettings settings, Doors doors) {
    HttpRoom room =
        opening(
            system,
            settings,
            doors.prometheus(),
            doors.health(),
            CompletableFuture.completedStage(doors));
    return room.listen(settings)
        .thenCompose(
            binding ->
                connectors(system, settings, CompletableFuture.completedStage(doors))
                    .thenApply(_ -> binding));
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
      CompletionStage<Doors> doors) {
    return opening(system, settings, prometheus, health, doors)
        .listening(settings)
        .thenCompose(listening -> connectors(system, settings, doors).thenApply(_ -> listening));
  }

  /** Serves only health checks and metrics, for a node that does not serve the API. */
  public static CompletionStage<Listening> withoutApi(
      ActorSystem<?> system,
      HttpSettings settings,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health) {
    McpSession.shard(
        system,
        settings.mcp()); // MCP sessions run on other nodes, but must be reachable from this one.
    AtomicBoolean open = new AtomicBoolean(true);
    ConsoleRoute console =
        new ConsoleRoute(
            ConsoleFiles.none()); // The console would have no API to call on this node.
    List<Endpoint> site = site(settings.openAlone(), prometheus, health, open::get, console);
    return new HttpRoom(
            system, settings.bodyLimit(), site, console, open, "This node does not serve the API.")
        .listening(settings);
  }

  private static HttpRoom opening(
      ActorSystem<?> system,
      HttpSettings settings,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health,
      CompletionStage<Doors> doors) {
    AtomicBoolean open = new AtomicBoolean();
    ConsoleRoute console = new ConsoleRoute(ConsoleFiles.built());
    List<Endpoint> site = site(settings.openMetrics(), prometheus, health, open::get, console);
    HttpRoom room =
        new HttpRoom(
            system,
            settings.bodyLimit(),
            site,
            console,
            open,
            "The gateway is starting. See /health/ready.");
    var _ =
        doors.thenAccept(
            there -> {
              room.serving.set(new Serving.Open(room.pipeline(settings, site, there)));
              open.set(true);
            });
    return room;
  }

  private CompletionStage<Listening> listening(HttpSettings settings) {
    return listen(settings)
        .thenApply(binding -> new Listening(this, binding.localAddress().getPort()));
  }

  private CompletionStage<ServerBinding> listen(HttpSettings settings) {
    return Http.get(system)
        .newServerAt(settings.host(), settings.port())
        .withSettings(server(system, settings))
        .bind(this::answer)
        .thenApply(binding -> binding.addToCoordinatedShutdown(SHUTDOWN, system));
  }

  private static CompletionStage<?> connectors(
      ActorSystem<?> system, HttpSettings settings, CompletionStage<Doors> doors) {
    return settings.connectors().isEmpty()
        ? CompletableFuture.completedStage(Done.getInstance())
        : ConnectorDoor.open(
            system, settings.connectors().get(), settings.homes(), doors.thenApply(Doors::blobs));
  }

  /** Makes the readiness check fail from now on. */
  public void giveNotice() {
    open.set(false);
  }

  /**
   * Makes the readiness check fail and rejects further API requests, so that clients use another
   * node.
   */
  public void turnAway() {
    open.set(false);
    serving.set(new Serving.Closed("This node is leaving the cluster. Retry on another node."));
  }

  private static List<Endpoint> site(
      boolean openMetrics,
      Supplier<String> prometheus,
      Supplier<List<HealthCheck>> health,
      BooleanSupplier open,
      ConsoleRoute console) {
    return Stream.concat(
            new HealthRoutes(health, open).endpoints().stream(),
            new SiteRoutes(prometheus, openMetrics, console).endpoints().stream())
        .toList();
  }

  /** Returns all endpoints that are served once the dependencies are available. */
  static List<Endpoint> endpoints(ActorSystem<?> system, HttpSettings settings, Doors doors) {
    List<Endpoint> site =
        site(
            settings.openMetrics(),
            doors.prometheus(),
            doors.health(),
            () -> true,
            new ConsoleRoute(ConsoleFiles.none()));
    List<Endpoint> api = Api.endpoints(system, settings, doors, InstantSource.system());
    return Stream.concat(site.stream(), api.stream()).toList();
  }

  private Pipeline pipeline(HttpSettings settings, List<Endpoint> site, Doors doors) {
    List<Endpoint> api = Api.endpoints(system, settings, doors, InstantSource.system());
    Rooms rooms = doors.rooms(system, settings);
    return new Pipeline(
        system,
        settings,
        new Router(Stream.concat(site.stream(), api.stream()).toList(), console::find),
        new Authentication(rooms.access()),
        new Passage(system, settings.homes(), settings.longest().plusSeconds(10)),
        new Idempotency(rooms.access(), settings.longest().plusSeconds(10)),
        new Reach(rooms.runs()),
        rooms.shown(),
        new Noting(Trail.of(system), InstantSource.system()),
        Admission.start(system, settings.admission(), doors.journal()));
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request) {
    return switch (serving.get()) {
      case Serving.Open(Pipeline pipeline) -> pipeline.answer(request);
      case Serving.Closed(String why) -> Pipeline.early(site, request, bodyLimit, why, system);
    };
  }

  private static ServerSettings server(ActorSystem<?> system, HttpSettings settings) {
    // This exceeds every timeout of the HTTP module, so that the module's own error responses come
    // first.
    long request = settings.longest().toSeconds() + 15;
    Config ours =
        ConfigFactory.parseString(
            """
            pekko.http.server {
              server-header = "signalbox"
              request-timeout = %ds
              idle-timeout = %ds
              max-connections = %d
              transparent-head-requests = on
              remote-address-attribute = on
              parsing {
                max-content-length = %d
                max-uri-length = %d
                error-handler = "%s"
              }
            }
            """
                .formatted(
                    request,
                    request + 30,
                    settings.connections(),
                    settings.bodyLimit(),
                    settings.targetLimit(),
                    UnreadableRequests.class.getName()));
    return ServerSettings.create(ours.withFallback(system.settings().config()));
  }
}
