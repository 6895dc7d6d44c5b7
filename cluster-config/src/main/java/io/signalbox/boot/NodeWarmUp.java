package io.signalbox.boot;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.boot.telemetry.MetricsSetup;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.http.HttpSettings;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM compile a node's code before the node starts. It sends {@link WarmUpTraffic} to a
 * private gateway in this process, which has the default settings, loopback ports, random keys and
 * a temporary embedded database. That gateway knows none of the operator's settings, so it cannot
 * reach their database, cluster, providers or collectors (decision 46).
 */
final class NodeWarmUp implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeWarmUp.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final Map<String, String> DATABASE_SETTINGS =
      Map.of("fsync", "off", "shared_buffers", "32MB", "max_wal_size", "96MB");

  /** The code counts as fast once the compilers work for less than a tenth of such a period. */
  private static final Duration COMPILER_PERIOD = Duration.ofSeconds(2);

  private final BootSettings settings;
  private final int node;
  private final Path folder;
  private final Duration timeLimit;
  private final long startedAtNanos = System.nanoTime();
  private long periodStartNanos;
  private long compiledMillis;
  private Optional<RunningPostgres> database = Optional.empty();
  private Optional<Listener> probes = Optional.empty();
  private volatile boolean isCancelled;

  NodeWarmUp(BootSettings settings, int node) {
    this.settings = settings;
    this.node = node;
    this.folder = settings.data().toAbsolutePath().resolve("warm-up-" + node);
    this.timeLimit = settings.warmUp().timeLimit();
  }

  /**
   * Warms up if that is enabled. A warm-up that fails is only logged.
   *
   * @return false if the process is shutting down, so that the node must not start
   * @throws IOException if another process uses the data folder
   */
  boolean run(HttpSettings http) throws IOException {
    try (var _ = DataFolderLock.acquire(settings.data(), node)) {
      boolean isEnabled = settings.warmUp().enabled();
      boolean hasCrashed =
          isEnabled && markRunning(settings.data().resolve("node-" + node + ".running"));
      if (Files.exists(folder)) {
        // If the warm-up itself ended the process, repeating it would keep the node from starting.
        log.warn("The warm-up is skipped, because the process ended during the previous one.");
        deleteFolder();
      } else if (hasCrashed && settings.cluster().isAlone()) {
        log.info("The warm-up is skipped, because work has waited since this node crashed.");
      } else if (isEnabled) {
        return runUnlessStopped(http);
      }
      return true;
    }
  }

  /** Frees the node's port, on which probes are answered until the node itself can listen. */
  @Override
  public void close() {
    probes.ifPresent(Listener::close);
    probes = Optional.empty();
  }

  /** Returns whether the previous process left the marker, which an orderly exit deletes. */
  private static boolean markRunning(Path marker) throws IOException {
    boolean isNew = marker.toFile().createNewFile();
    marker.toFile().deleteOnExit();
    return !isNew;
  }

  private boolean runUnlessStopped(HttpSettings http) {
    Runtime.getRuntime().addShutdownHook(new Thread(this::cancel));
    // The JDK's server otherwise delays each response by tens of milliseconds.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    try {
      probes = Optional.of(new Listener(http.host(), http.port(), NodeWarmUp::answerProbe));
    } catch (IOException _) {
      return true; // The node's own start reports what is wrong with the port.
    }
    log.info("Warming up. No further calls are sent after {} s.", timeLimit.toSeconds());
    Runnable unmute = LoggingSetup.muteAllBut(log);
    try {
      Map<String, Integer> answered = sendToPrivateGateway();
      log.info("The warm-up took {} ms and completed {}.", elapsed().toMillis(), answered);
    } catch (IOException | InvalidConfigurationException | RuntimeException e) {
      if (!isCancelled) {
        log.warn("The warm-up failed, so this node's first calls will be slow.", e);
      }
    }
    if (isCancelled) {
      return false;
    }
    unmute.run();
    // This takes seconds, for which the node need not wait.
    Thread.ofPlatform().daemon().name("warm-up-cleanup").start(this::deleteFolder);
    // The two gateways share only the state of the process.
    MetricsSetup.discardRecorded(WarmUpTraffic.NAME);
    NodeClock.SOURCE.forgetDatabase();
    System.gc();
    return true;
  }

  private Map<String, Integer> sendToPrivateGateway()
      throws IOException, InvalidConfigurationException {
    // The operator's own extensions could act outside this process. The guardrail needs this one.
    var detectors =
        ExtensionRegistry.installed().all().stream().filter(it -> it.name().equals("detectors"));
    var extensions = new ExtensionRegistry(detectors.toList());
    try (var standIn = new Listener(LOOPBACK, 0, WarmUpTraffic::answerAsStandIn);
        GatewayNode gateway =
            GatewayNode.start(
                privateConfig(startDatabase(), standIn.address()),
                ServerArguments.parse(List.of()),
                extensions)) {
      if (!Blocking.awaitDone(gateway.ready().toCompletableFuture(), Duration.ofMinutes(1))) {
        throw new IOException("The private gateway was not ready within a minute.");
      }
      var _ = Blocking.join(gateway.ready());
      String key = Files.readString(AdminKey.file(folder)).strip();
      log.info("The private gateway was ready after {} ms.", elapsed().toMillis());
      periodStartNanos = System.nanoTime();
      return new WarmUpTraffic(gateway.address(), key).send(standIn.address(), this::isEnough);
    }
  }

  /** Neither the environment nor a system property has a part in this configuration. */
  private Config privateConfig(RunningPostgres postgres, URI standIn) throws IOException {
    Path contentKey = folder.resolve("content.key");
    ContentKeyStore.createKeyFile(contentKey);
    String models = "signalbox.agents.models.";
    return ConfigFactory.parseMap(
            Map.ofEntries(
                Map.entry("signalbox.data", folder.toString()),
                Map.entry("signalbox.database.url", postgres.url()),
                Map.entry("signalbox.database.user", postgres.user()),
                Map.entry("signalbox.database.password", postgres.password()),
                Map.entry("signalbox.http.port", 0),
                // A short queue overflows, which warms the refusals of an overload.
                Map.entry("signalbox.http.admission.max-queued", 8),
                Map.entry("signalbox.cluster.bind-host", LOOPBACK),
                Map.entry("signalbox.stop-timeout", "10s"),
                Map.entry(EntityKeyExchange.KEY_FILE, contentKey.toString()),
                Map.entry(
                    models + "providers." + WarmUpTraffic.NAME + ".base-url", standIn + "/v1"),
                Map.entry(
                    models + "prices.\"" + WarmUpTraffic.MODEL + "\"",
                    Map.of("input", 0.25, "output", 2))))
        .withFallback(ConfigFactory.parseResourcesAnySyntax("application"))
        .withFallback(ConfigFactory.defaultReferenceUnresolved())
        .resolve(ConfigResolveOptions.noSystem());
  }

  private boolean isEnough() {
    if (System.nanoTime() - periodStartNanos > COMPILER_PERIOD.toNanos()) {
      long before = compiledMillis;
      compiledMillis = ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
      periodStartNanos = System.nanoTime();
      if (compiledMillis - before < COMPILER_PERIOD.toMillis() / 10) {
        return true;
      }
    }
    return elapsed().compareTo(timeLimit) >= 0;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startedAtNanos);
  }

  private synchronized RunningPostgres startDatabase() throws IOException {
    if (isCancelled) {
      throw new CancellationException();
    }
    database = Optional.of(EmbeddedPostgres.start(folder, DATABASE_SETTINGS));
    return database.get();
  }

  /** The private gateway has nothing to lose, so only its database must not outlive the process. */
  private void cancel() {
    isCancelled = true;
    deleteFolder();
  }

  private synchronized void deleteFolder() {
    database.ifPresent(RunningPostgres::release);
    if (!Files.exists(folder)) {
      return;
    }
    try {
      EmbeddedPostgres.delete(folder);
    } catch (IOException | RuntimeException e) {
      log.warn("The warm-up's folder {} could not be deleted.", folder, e);
    }
  }

  /** Answers on the node's own port as a starting node does, so that liveness probes succeed. */
  private static void answerProbe(HttpExchange exchange) throws IOException {
    if (exchange.getRequestURI().getPath().startsWith("/health/live")) {
      WarmUpTraffic.respond(exchange, 200, "{\"status\":\"up\",\"checks\":[]}");
    } else {
      exchange.getResponseHeaders().set("Retry-After", "1");
      String body =
          """
          {"status":"down","checks":[{"name":"api","status":"down","detail":"%1$s"}],\
          "code":"not_ready","detail":"%1$s","error":{"code":"not_ready","message":"%1$s"}}\
          """
              .formatted("The node is warming up. Retry in a few seconds.");
      WarmUpTraffic.respond(exchange, 503, body);
    }
  }

  /** An HTTP server that gives all requests to one handler. */
  private static final class Listener implements AutoCloseable {
    private final HttpServer server;

    Listener(String host, int port, HttpHandler handler) throws IOException {
      server = HttpServer.create(new InetSocketAddress(host, port), 0, "/", handler);
      server.setExecutor(Thread::startVirtualThread);
      server.start();
    }

    URI address() {
      return URI.create("http://" + LOOPBACK + ":" + server.getAddress().getPort());
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }
}
