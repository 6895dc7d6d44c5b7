package io.signalbox.boot;

import com.typesafe.config.Config;
import io.signalbox.agents.AgentsSettings;
import io.signalbox.boot.cluster.ClusterFormation;
import io.signalbox.boot.cluster.ClusterJoiner;
import io.signalbox.boot.cluster.ClusterMembership;
import io.signalbox.boot.cluster.CopyStore;
import io.signalbox.boot.cluster.FormatLevelStore;
import io.signalbox.boot.cluster.NodeRegistry;
import io.signalbox.boot.cluster.ShutdownSignals;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.postgres.DataFolders;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.boot.telemetry.MetricsSetup;
import io.signalbox.boot.telemetry.NodeMetrics;
import io.signalbox.boot.telemetry.OtlpSettings;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.http.ContactPoint;
import io.signalbox.http.HttpSettings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageSettings;
import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.audit.CheckpointSigner;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node of the gateway, from startup to graceful shutdown. */
public final class GatewayNode implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GatewayNode.class);
  private static final String NAME = "signalbox";
  private static final String AUDIT_KEY = "signalbox.runtime.audit.key-file";

  private final DataFolderLock folderLock;
  private final NodeDatabase store;
  private final ActorSystem<Void> system;
  private final NodeAssembly assembly;
  private final ClusterJoiner joiner;
  private final NodeRegistry registry;
  private final URI address;
  private final Path data;
  private final Duration stopTimeout;
  private final Duration leaveNotice;
  private final CompletableFuture<Done> drained;
  private final CompletableFuture<Done> downed;
  private final AtomicBoolean stopping = new AtomicBoolean();

  private GatewayNode(
      DataFolderLock folderLock,
      NodeDatabase store,
      ActorSystem<Void> system,
      NodeAssembly assembly,
      URI address,
      BootSettings settings,
      CompletableFuture<Done> drained,
      CompletableFuture<Done> downed) {
    this.folderLock = folderLock;
    this.store = store;
    this.system = system;
    this.assembly = assembly;
    this.joiner = new ClusterJoiner(system, settings.cluster());
    this.registry = ClusterMembership.of(system).registry();
    this.address = address;
    this.data = settings.data();
    this.stopTimeout = settings.stopTimeout();
    this.leaveNotice = settings.shutdownDelay();
    this.drained = drained;
    this.downed = downed;
  }

  /** Validates all settings and the key files that they name, without starting anything. */
  public static void validateSettings(Config config) throws InvalidConfigurationException {
    BootSettings settings = BootSettings.from(config);
    var _ = HttpSettings.from(config);
    var _ = OutageSettings.from(config);
    ExtensionRegistry extensions = ExtensionRegistry.installed();
    extensions.validate(config);
    var _ = AgentsSettings.from(config, Optional.empty(), extensions.tools(config));
    var _ = RuntimeSettings.from(config.getConfig("signalbox.runtime"));
    var _ = OtlpSettings.from(config.getConfig("signalbox.telemetry"), Map.of());
    NodeDatabase.validate(settings.database(), config);
    var _ = OutboundNetwork.from(config::getString);
    Path auditKey = Path.of(config.getString(AUDIT_KEY));
    if (!auditKey.startsWith(settings.data())) {
      // A key inside the data folder is managed by the gateway and is not a setting.
      try {
        CheckpointSigner.validateKeyFile(auditKey);
      } catch (IOException e) {
        throw new InvalidConfigurationException(AUDIT_KEY + ": " + e.getMessage());
      }
    }
  }

  /**
   * Starts a node and returns once it serves HTTP. The node reports that it is not ready until the
   * database is available.
   */
  public static GatewayNode start(Config config, ServerArguments arguments)
      throws IOException, InvalidConfigurationException {
    return start(config, arguments, ExtensionRegistry.installed());
  }

  /** Starts a node with these extensions instead of the installed ones. */
  public static GatewayNode start(
      Config config, ServerArguments arguments, ExtensionRegistry extensions)
      throws IOException, InvalidConfigurationException {
    return start(config, arguments, extensions, () -> {});
  }

  static GatewayNode start(
      Config config, ServerArguments arguments, ExtensionRegistry extensions, Runnable freePort)
      throws IOException, InvalidConfigurationException {
    BootSettings settings = BootSettings.from(config);
    DataFolders.createTraversable(settings.data());
    DataFolderLock folderLock = DataFolderLock.acquire(settings.data(), arguments.node());
    try {
      return start(config, arguments, settings, folderLock, extensions, freePort);
    } catch (IOException | InvalidConfigurationException | RuntimeException e) {
      folderLock.close();
      throw e;
    }
  }

  private static GatewayNode start(
      Config config,
      ServerArguments arguments,
      BootSettings settings,
      DataFolderLock folderLock,
      ExtensionRegistry extensions,
      Runnable freePort)
      throws IOException, InvalidConfigurationException {
    AdminKey key = AdminKey.loadOrCreate(settings.adminKey(), settings.data());
    // Report configuration errors before the database starts.
    NodeAssembly.ModuleSettings.from(config, key, Optional.empty(), Optional.empty(), extensions);
    NodeDatabase store = NodeDatabase.open(settings, arguments.node() == 1);
    CompletableFuture<Done> migrated = new CompletableFuture<>();
    Thread.ofVirtual().name("migrations").start(() -> migrate(store, migrated));
    Optional<ActorSystem<Void>> startedSystem = Optional.empty();
    try {
      // The journal's projections cannot run without the audit key.
      CheckpointSigner.validateKeyFile(Path.of(config.getString(AUDIT_KEY)));
      ClusterSettings cluster = ClusterFormation.chooseTransport(settings.cluster(), store::open);
      Config fullConfig =
          store.withJournalConfig(ClusterFormation.pekkoConfig(cluster).withFallback(config));
      var setup = ClusterFormation.setup(fullConfig, cluster, store::open);
      ActorSystem<Void> system =
          ActorSystem.create(Behaviors.empty(), NAME, setup.and(store.journalPool()));
      startedSystem = Optional.of(system);
      // The configured port may be 0.
      LoggingSetup.nameNode(settings.cluster().host(), system.address().getPort().orElse(0));
      if (settings.cluster().hasContactPoint()) {
        ContactPoint.start(system, settings.cluster().discovery().port());
      }
      var monitor = store.monitor(system);
      var ownDatabase = Optional.of(store.gatewayDatabase());
      var modules =
          NodeAssembly.ModuleSettings.from(
              config, key, ownDatabase, Optional.of(store.database()), extensions);
      var metrics = MetricsSetup.start(fullConfig, system.getWhenTerminated());
      var assembly =
          new NodeAssembly(system, store.database(), monitor, modules, metrics, extensions);
      NodeMetrics.watch(system);
      freePort.run();
      URI address = assembly.startHttp();
      CompletableFuture<Done> drained = new CompletableFuture<>();
      ShutdownSignals.listenForDrain(system, drained);
      CompletableFuture<Done> downed = new CompletableFuture<>();
      ShutdownSignals.watchDowning(system, downed);
      GatewayNode gateway =
          new GatewayNode(folderLock, store, system, assembly, address, settings, drained, downed);
      var _ =
          migrated.whenCompleteAsync(
              gateway::startModules, task -> Thread.ofVirtual().name("opening").start(task));
      return gateway;
    } catch (IOException | InvalidConfigurationException | RuntimeException e) {
      startedSystem.ifPresent(ActorSystem::terminate);
      store.abortStartup();
      throw e;
    }
  }

  /** Returns the address at which this node serves HTTP. */
  public URI address() {
    return address;
  }

  /** Completes with all routes, including those of extensions, when this node serves the API. */
  public CompletionStage<List<HttpEndpoint>> routes() {
    return assembly.routes();
  }

  /** Completes when this node is first ready, or fails if it never can be. */
  public CompletionStage<Done> ready() {
    return assembly.ready();
  }

  /** Completes when the node has terminated, including when the cluster shut it down. */
  public CompletionStage<Done> terminated() {
    return system.getWhenTerminated();
  }

  DatabaseOutage outage() {
    return DatabaseOutage.of(system);
  }

  /** Completes when the node is asked to leave the cluster. The caller should then close it. */
  public CompletionStage<Done> drained() {
    return drained;
  }

  /** Completes when the cluster has downed this node and other nodes take over its work. */
  public CompletionStage<Done> downed() {
    return downed;
  }

  public boolean isStopping() {
    return stopping.get();
  }

  /**
   * Closes the node when the JVM shuts down. Other nodes stay reachable until closing has finished.
   */
  public void closeOnJvmShutdown() {
    // A plain JVM shutdown hook would not keep the connections to other nodes open.
    CoordinatedShutdown.get(system).addJvmShutdownHook(this::close);
  }

  /** Leaves the cluster gracefully, so that shards are handed over and requests finish. */
  @Override
  public void close() {
    shutDown();
    registry.close();
    store.close();
    folderLock.close();
  }

  private void shutDown() {
    if (!stopping.compareAndSet(false, true)) {
      return;
    }
    announceShutdown();
    long deadlineNanos = System.nanoTime() + stopTimeout.toNanos();
    assembly.stopAcceptingRequests();
    assembly.finishRequests(stopTimeout);
    assembly.close();
    var shutdown = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason());
    CompletableFuture<Done> ended = shutdown.toCompletableFuture();
    try {
      ended.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      log.warn("The node did not shut down gracefully.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      log.warn("The node was interrupted during shutdown.");
    }
  }

  private void announceShutdown() {
    assembly.markNotReady();
    try {
      RetryPause.of(leaveNotice);
    } catch (InterruptedIOException e) {
      log.debug("The shutdown notice period was interrupted.", e);
    }
  }

  private void startModules(Done migrated, @Nullable Throwable failure) {
    try {
      if (failure != null) {
        throw failure;
      }
      store.checkMasterKeys(system.settings().config());
      store.markCopiedFolder(data);
      FormatLevelStore levels =
          FormatLevelStore.start(
              system, store.database(), () -> store.checkUpgrade(system.settings().config()));
      registry.detectCopiesWith(store.copyDetector(data));
      joiner.findCluster();
      CopyStore.follow(system, store.database());
      store.followFailovers(system);
      assembly.startModules(levels);
      joiner.join();
    } catch (Throwable e) {
      if (!stopping.get()) {
        log.error("The node cannot start.", e);
        assembly.fail(e);
      }
    }
  }

  private static void migrate(NodeDatabase store, CompletableFuture<Done> migrated) {
    try {
      store.migrate();
      migrated.complete(Done.getInstance());
    } catch (IOException | RuntimeException e) {
      migrated.completeExceptionally(e);
    }
  }
}
