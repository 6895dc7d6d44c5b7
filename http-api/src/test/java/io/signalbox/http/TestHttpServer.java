package io.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.GateCommand;
import io.signalbox.protocol.audit.GatewayRetention;
import io.signalbox.protocol.calllog.DirectModelCalls;
import io.signalbox.protocol.cluster.ClusterUpgrade;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.SelfUp;
import org.apache.pekko.cluster.typed.Subscribe;

/** A real server on a free loopback port, shared by all tests of this JVM, and a client for it. */
final class TestHttpServer {
  /** Outlasts a pause of the JVM, and the loading of classes for the first request of a kind. */
  private static final long TIMEOUT_SECONDS = TestTime.scale(20);

  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              pekko.actor.provider = cluster
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              pekko.cluster.jmx.enabled = off
              pekko.cluster.roles = [api]
              pekko.loglevel = WARNING
              pekko.io.tcp.register-timeout = %1$ds
              signalbox.http {
                port = 0
                ask-timeout = %1$ds
                wait-limit = 3s
                call-timeout = %1$ds
                heartbeat = 400ms
                min-poll-interval = 20ms
                max-poll-interval = 60ms
                hooks {
                  github { type = github, secret = "It's a Secret to Everybody" }
                  chat { type = slack, secret = "8f742231b10e8888abcd99yyyzzz85a5" }
                  billing { type = standard, secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" }
                }
              }
              """
                  .formatted(TIMEOUT_SECONDS))
          .withFallback(ConfigFactory.load());

  static final ActorTestKit KIT = ActorTestKit.create("http", CONFIG);
  static final FakeBackendState WORLD = new FakeBackendState();
  static final HttpSettings SETTINGS = HttpSettings.from(CONFIG);
  static final HttpClient CLIENT = HttpClient.newHttpClient();
  static final URI BASE = start();

  private TestHttpServer() {}

  private static URI start() {
    Cluster cluster = Cluster.get(KIT.system());
    TestProbe<SelfUp> up = KIT.createTestProbe();
    cluster.subscriptions().tell(Subscribe.create(up.ref(), SelfUp.class));
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    up.receiveMessage(Duration.ofSeconds(20));
    ClusterSharding sharding = ClusterSharding.get(KIT.system());
    sharding.init(
        Entity.of(RunCommand.KEY, it -> FakeRun.create(WORLD, RunId.parse(it.getEntityId()))));
    sharding.init(Entity.of(GateCommand.KEY, _ -> FakeAuditLog.create(WORLD)));
    AuditTrail.of(KIT.system()).use(FakeAuditLog.outbox(WORLD));
    sharding.init(Entity.of(SessionCommand.KEY, it -> Fakes.session(it.getEntityId())));
    return URI.create("http://127.0.0.1:" + listen(SETTINGS, dependencies()).port());
  }

  /** Starts a further server on the same node. */
  static HttpModule.Listening listen(HttpSettings settings, HttpDependencies dependencies) {
    return HttpModule.start(
            KIT.system(),
            settings,
            () -> "# metrics\n",
            () -> List.of(new HealthCheck("database", true, "")),
            CompletableFuture.completedStage(dependencies))
        .toCompletableFuture()
        .join();
  }

  static List<HttpEndpoint> routes() {
    return listen(SETTINGS, dependencies()).module().routes().toCompletableFuture().join();
  }

  static HttpDependencies dependencies() {
    return new HttpDependencies(
        new FakeCatalog(WORLD, ClientPolicy.STANDARD),
        KIT.spawn(Fakes.events(WORLD)),
        new FakeViews(WORLD),
        FakeAccess.services(),
        (_, _) -> CompletableFuture.failedStage(new TimeoutException()),
        new FakeLinks(),
        (_, _) -> {},
        new FakeArchive(),
        new InMemoryBlobStore(),
        UnavailableAgentServices.ONE,
        UnavailableAgentServices.SIGN_ON,
        _ -> Map.of(),
        TestResourceKinds.builtIn(
            () -> Map.of("ticket", new TicketDetectorSpec()), Set.of("openai")),
        ConnectionDirectory.EMPTY,
        _ -> ApiParts.of(List.of()),
        TestResourceKinds.NO_MODELS,
        DirectModelCalls.NONE,
        new FinalizedUpgrade(),
        new EmptyDatabase(),
        (_, _) -> Set.of(),
        () -> Duration.ZERO,
        () -> false,
        List::of);
  }

  /** A second server with short timeouts, which starts when it is first needed. */
  private static final class ImpatientServer {
    private static final Config SHORT_TIMEOUTS =
        ConfigFactory.parseString("signalbox.http { ask-timeout = 1s, call-timeout = 1s }");
    private static final int PORT =
        listen(HttpSettings.from(SHORT_TIMEOUTS.withFallback(CONFIG)), dependencies()).port();

    private ImpatientServer() {}
  }

  /** A stand-in for a database that holds nothing. */
  private record EmptyDatabase() implements GatewayRetention {
    private static final Times TIMES = new Times("forever", Map.of(), Map.of());

    @Override
    public Growth measure() {
      return new Growth(0, Optional.empty(), Optional.empty(), false, TIMES);
    }

    @Override
    public Effect preview(Optional<Duration> keep) {
      return new Effect(TIMES, 0, 0, false);
    }

    @Override
    public void choose(Optional<Duration> keep, String tenant, String by) {}
  }

  /** A stand-in for a cluster that has nothing to finalize. */
  private record FinalizedUpgrade() implements ClusterUpgrade {
    @Override
    public Status status() {
      return new Status(FormatLevel.NEWEST, FormatLevel.NEWEST, true, List.of());
    }

    @Override
    public UpgradeReport check() {
      return new UpgradeReport(List.of(), List.of(), List.of());
    }

    @Override
    public int finalizeUpgrade() {
      return FormatLevel.NEWEST;
    }
  }

  /** An answer: its status, its headers and its body as JSON. */
  record Told(int status, HttpResponse<String> raw, JsonNode body) {
    String header(String name) {
      return raw.headers().firstValue(name).orElse("");
    }
  }

  static HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(BASE.resolve(path))
        .timeout(TestTime.scale(Duration.ofSeconds(30)))
        .header("Authorization", "Bearer admin-key");
  }

  /** Builds a request that the fakes may never answer. Its test must accept a timeout. */
  static HttpRequest.Builder toImpatientServer(String path) {
    return to(path).uri(URI.create("http://127.0.0.1:" + ImpatientServer.PORT).resolve(path));
  }

  static Told get(String path) {
    return send(to(path).GET());
  }

  static Told post(String path, String json, String... headers) {
    return with("POST", path, json, headers);
  }

  static Told with(String method, String path, String json, String... headers) {
    HttpRequest.Builder request = to(path).method(method, BodyPublishers.ofString(json));
    request.header("Content-Type", "application/json");
    for (int i = 0; i < headers.length; i += 2) {
      request.setHeader(headers[i], headers[i + 1]);
    }
    return send(request);
  }

  static Told send(HttpRequest.Builder request) {
    try {
      HttpResponse<String> raw = CLIENT.send(request.build(), BodyHandlers.ofString());
      boolean json = raw.headers().firstValue("Content-Type").orElse("").contains("json");
      return new Told(
          raw.statusCode(), raw, json ? Json.MAPPER.readTree(raw.body()) : NullNode.instance);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
