package io.signalbox.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.signalbox.agents.AgentsModule;
import io.signalbox.agents.AgentsSettings;
import io.signalbox.agents.model.call.MemoryCallGuard;
import io.signalbox.agents.model.provider.StoredProviderPrices;
import io.signalbox.agents.tool.ToolSourceAssembly;
import io.signalbox.agents.tool.http.ClientDocumentFetcher;
import io.signalbox.agents.tool.mcp.McpServerMonitor;
import io.signalbox.agents.tool.quota.ModelCallRulesSource;
import io.signalbox.agents.tool.sql.GatewayDatabase;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.database.JournalLatency;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.http.HttpDependencies;
import io.signalbox.http.HttpModule;
import io.signalbox.http.HttpSettings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.http.rest.ops.UnsafeState;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.access.SignOnServices;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.audit.GatewayRetention;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.cluster.ClusterUpgrade;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.outage.OutageSettings;
import io.signalbox.protocol.reference.ExternalResources;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.protocol.transport.UndeliverableMessages;
import io.signalbox.runtime.RuntimeModule;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.SharedServicesModule;
import io.signalbox.runtime.access.JdbcTerminalLoginStore;
import io.signalbox.runtime.access.oidc.OidcIssuer;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.ExtensionEraser;
import io.signalbox.runtime.erasure.retention.PostgresGatewayRetention;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.ForeignTenantFinder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Starts and connects the modules of one node. HTTP starts immediately, and the other modules start
 * once the database is available.
 */
final class NodeAssembly implements AutoCloseable {
  private final ActorSystem<?> system;
  private final Database database;
  private final ModuleSettings settings;
  private final Supplier<String> metrics;
  private final ExtensionRegistry extensions;
  private final ReadinessMonitor health;
  private final CompletableFuture<HttpDependencies> backends = new CompletableFuture<>();
  private final CompletableFuture<Done> ready = new CompletableFuture<>();
  private final CompletableFuture<HttpModule> api = new CompletableFuture<>();
  private volatile Optional<CallDrain> drain = Optional.empty();

  /** The settings of the modules, each in its own record. */
  record ModuleSettings(
      AdminKey adminKey, HttpSettings http, AgentsSettings agents, RuntimeSettings runtime) {
    /**
     * Reads the settings, which each module validates itself.
     *
     * @param gateway the gateway's database, for tools that may read it
     */
    static ModuleSettings from(
        Config config,
        AdminKey adminKey,
        Optional<GatewayDatabase> gateway,
        Optional<Database> database,
        ExtensionRegistry extensions)
        throws InvalidConfigurationException {
      try {
        extensions.validate(config);
        var _ = OutageSettings.from(config);
        return new ModuleSettings(
            adminKey,
            HttpSettings.from(config),
            AgentsSettings.from(config, gateway, extensions.tools(config, database)),
            RuntimeSettings.from(config.getConfig("signalbox.runtime")));
      } catch (IllegalArgumentException | ConfigException e) {
        throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
      }
    }
  }

  NodeAssembly(
      ActorSystem<?> system,
      Database database,
      ReadinessMonitor health,
      ModuleSettings settings,
      Supplier<String> metrics,
      ExtensionRegistry extensions) {
    this.extensions = extensions;
    this.system = system;
    this.database = database;
    this.settings = settings;
    this.metrics = metrics;
    this.health = health;
    var _ = health.ready().thenRun(() -> ready.complete(Done.getInstance()));
  }

  /**
   * Starts serving HTTP. Until the other modules have started, only the health endpoints succeed.
   */
  URI startHttp() throws IOException, InvalidConfigurationException {
    HttpSettings http = settings.http();
    try {
      HttpModule.Listening listening =
          (hasApiRole()
                  ? HttpModule.start(system, http, metrics, health::latest, backends)
                  : HttpModule.withoutApi(system, http, metrics, health::latest))
              .toCompletableFuture()
              .join();
      api.complete(listening.module());
      return URI.create("http://" + urlHost(http.host()) + ":" + listening.port());
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      // Pekko reports the reason only as text. The connectors' port fails in the same way.
      if (String.valueOf(cause.getMessage())
          .contains(":" + http.port() + "] Address already in use")) {
        throw new InvalidConfigurationException(
            "Port " + http.port() + " is in use. Choose another with --port.");
      }
      throw new IOException(
          "cannot listen on " + http.host() + ":" + http.port() + ": " + cause.getMessage(), cause);
    }
  }

  /** Starts the modules that need the database. */
  void startModules(ClusterUpgrade upgrade) throws SQLException {
    rejectForeignTenants();
    UndeliverableMessages.watch(system);
    CompletableFuture<TenantConnectionSource> catalog = new CompletableFuture<>();
    TenantConnectionSource stored = TenantConnectionSource.deferred(catalog);
    var users = SharedServicesModule.userConnections(system, database, settings.runtime());
    AgentsSettings agentSettings = settings.agents().withStored(stored, users);
    BlobStore blobs = RuntimeModule.blobs(system, database, settings.runtime());
    CompletableFuture<ModelCallRulesSource> modelCallRules = new CompletableFuture<>();
    CompletableFuture<TranscriptAnalyzer> transcripts = new CompletableFuture<>();
    CompletableFuture<MemoryCallGuard> memoryCalls = new CompletableFuture<>();
    ExtensionContext node =
        new ExtensionContext(
            system, database, blobs, agentSettings.tools(), () -> Blocking.await(memoryCalls));
    CallLog.Pricing pricing = new StoredProviderPrices(agentSettings.models(), stored).pricing();
    var toolAccounts = ToolSourceAssembly.connections(agentSettings.tools());
    SharedAgentServices sharedServices =
        SharedServicesModule.start(
            system, database, () -> extensions.memory(node), pricing, toolAccounts);
    ExtensionEraser eraser =
        new ExtensionEraser(database, extensions.erasureHooks(node), sharedServices.memories());
    eraser.register();
    AgentsModule.Services agents =
        AgentsModule.start(
            system,
            agentSettings,
            blobs,
            tenant -> modelCallRules.thenCompose(it -> it.of(tenant)),
            RuntimeModule.pseudonyms(system, database),
            sharedServices,
            TranscriptAnalyzer.deferred(transcripts),
            calls -> extensions.detectors(node.config(), calls));
    RuntimeModule.Services runtime =
        RuntimeModule.start(
            system,
            database,
            settings.runtime(),
            agents.builtins(),
            agents.processes(),
            agents.secrets(),
            agents.inlineExecutor(),
            agents.quotas(),
            agents.quotas(),
            agents.dispatcher(),
            agents.modelCalls(),
            agents.lostCalls(),
            sharedServices.callJournal(),
            blobs,
            Optional.of(settings.adminKey().administrator()),
            this::isHomedElsewhere,
            settings.http().askTimeout(),
            eraser,
            extensions.settingsTypes());
    catalog.complete(runtime.connections());
    modelCallRules.complete(runtime.modelCallRules()::apply);
    transcripts.complete(runtime.transcripts());
    memoryCalls.complete(agents.memoryCalls());
    extensions.all().forEach(it -> it.start(node));
    var mcp = settings.agents().tools().mcp();
    McpServerMonitor.start(system, mcp, agents.openMcpServers(), runtime.catalog().mcpServers());
    CallDrain calls = new CallDrain(system, agents.permits(), agents.whenSettled());
    CoordinatedShutdown.get(system).addTask("settle-calls", "last-calls", calls::finishCalls);
    drain = Optional.of(calls);
    if (hasApiRole()) {
      backends.complete(apiBackends(node, agentSettings, agents, runtime, sharedServices, upgrade));
      var _ = Blocking.await(routes()); // The node must not start if two routes clash.
    }
    // This must come last, because clients send requests as soon as the node reports that it is
    // ready.
    health.modulesStarted(
        runtime.views(), runtime.continuingTenants(), settings.http().admission().viewLag());
  }

  private HttpDependencies apiBackends(
      ExtensionContext node,
      AgentsSettings agentSettings,
      AgentsModule.Services agents,
      RuntimeModule.Services runtime,
      SharedAgentServices sharedServices,
      ClusterUpgrade upgrade) {
    var missingCredentials = ToolSourceAssembly.missingCredentials(agentSettings.tools());
    var detectors = agents.detectors();
    var providers = settings.agents().models().providerNames();
    var directory = agents.connections();
    var builtIn =
        ResourceKindRegistry.builtIn(
            detectors, providers, directory, agents.models(), missingCredentials, agents.tools());
    ResourceKindRegistry resourceKinds = extensions.addKindsTo(builtIn, node, agents.connections());
    var sender = AgentsModule.notificationSender(system, agentSettings, runtime.channelGuard());
    Duration timeout = settings.http().askTimeout();
    var retention = new PostgresGatewayRetention(database, settings.runtime().retention());
    return new HttpDependencies(
        runtime.catalog(),
        runtime.events(),
        runtime.views(),
        runtime.access(),
        agents.mcp(),
        RuntimeModule.notifier(
            system, database, settings.runtime(), sharedServices.callLog(), sender, timeout),
        AgentsModule.slackResponder(agentSettings),
        runtime.audit(),
        node.blobs(),
        sharedServices,
        new SignOnServices(
            new JdbcTerminalLoginStore(database),
            new ClientDocumentFetcher(
                settings.agents().tools().http(), settings.agents().tools().egress())),
        missingCredentials,
        resourceKinds,
        directory,
        routes -> extensions.api(node, routes),
        agents.models(),
        runtime.directCalls(),
        upgrade,
        retention,
        new ConfiguredResources(
            agents.connections(),
            settings.runtime().tokens().issuers(),
            settings.agents().guardrails().credentials().keySet()),
        JournalLatency.of(system)::delay,
        health::areViewsBehind,
        unsafeStates(node, retention));
  }

  private Supplier<List<UnsafeState>> unsafeStates(
      ExtensionContext node, GatewayRetention retention) {
    List<UnsafeState> atStart =
        NodeSafetyCheck.find(
            node.config(),
            ContentKeyStore.of(system.classicSystem()).isEnabled(),
            Runtime.version(),
            ManagementFactory.getRuntimeMXBean().getInputArguments());
    return () ->
        Stream.of(
                atStart.stream(),
                NodeSafetyCheck.findOutdatedPrices(NodeClock.now()).stream(),
                NodeSafetyCheck.findUnboundedDatabase(retention.measure()).stream())
            .flatMap(it -> it)
            .toList();
  }

  /**
   * Refuses to start if this database has runs or schedules of a tenant whose home is another
   * cluster. They would continue here, where the tenant's data must no longer be.
   */
  private void rejectForeignTenants() throws SQLException {
    List<String> foreignTenants =
        database.callBlocking(c -> ForeignTenantFinder.find(c, this::isHomedElsewhere));
    if (!foreignTenants.isEmpty()) {
      throw new IllegalStateException(
          "signalbox.http.home-clusters: These tenants have another home cluster but still have runs or"
              + " schedules in this database: "
              + String.join(", ", foreignTenants)
              + ". End them before the tenant moves (docs/operations/scaling.md).");
    }
  }

  private boolean isHomedElsewhere(String tenant) {
    return settings.http().homeClusters().findRemoteHome(tenant).isPresent();
  }

  private boolean hasApiRole() {
    return Cluster.get(system).selfMember().hasRole(NodeRole.API.text());
  }

  CompletionStage<List<HttpEndpoint>> routes() {
    return api.thenCompose(HttpModule::routes);
  }

  /** Reports the node as not ready while it continues to serve requests. */
  void markNotReady() {
    var _ = api.thenAccept(HttpModule::markNotReady);
  }

  /** Stops accepting requests. Requests in progress continue. */
  void stopAcceptingRequests() {
    var _ = api.thenAccept(HttpModule::stopServing);
  }

  /** Waits for the model requests in progress, and leaves part of the timeout for the rest. */
  void finishRequests(Duration stopTimeout) {
    drain.ifPresent(it -> it.finishRequests(stopTimeout));
  }

  /** Completes when the node is first ready, or fails if it never can be. */
  CompletionStage<Done> ready() {
    return ready;
  }

  void fail(Throwable cause) {
    ready.completeExceptionally(cause);
  }

  @Override
  public void close() {
    health.close();
  }

  private static String urlHost(String host) {
    if (host.equals("0.0.0.0") || host.equals("::")) {
      return "localhost";
    }
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /**
   * The providers, secrets and roles that this node's settings define.
   *
   * @param issuers the single sign-on issuers, whose claims are mapped to roles
   * @param judgeCredentials the credentials in the settings that a judge can name in place of a
   *     secret
   */
  private record ConfiguredResources(
      ConnectionDirectory connections, List<OidcIssuer> issuers, Set<String> judgeCredentials)
      implements ExternalResources {

    @Override
    public Set<String> names(String tenant, String kind) {
      Stream<String> names =
          switch (kind) {
            case ResourceId.SECRET -> connections.configuredSecrets().stream();
            case ResourceId.PROVIDER -> usableProviders();
            case ResourceId.ROLE ->
                issuers.stream()
                    .filter(it -> it.tenant().map(tenant::equals).orElse(true))
                    .flatMap(it -> it.roles().values().values().stream())
                    .flatMap(Set::stream);
            default -> Stream.empty();
          };
      return names.collect(Collectors.toSet());
    }

    /** A built-in provider that needs no key works without any setting. */
    private Stream<String> usableProviders() {
      var keyless = connections.kinds().stream().filter(it -> !it.requiresKey());
      return Stream.concat(
          connections.configuredProviders().stream()
              .map(ConnectionDirectory.ConfiguredProvider::name),
          keyless.map(ConnectionDirectory.Kind::kind));
    }

    /** The secret {@code shop-key} can come from the environment as {@code SHOP_KEY}. */
    @Override
    public boolean hasUnlisted(String tenant, ResourceId id) {
      return id.kind().equals(ResourceId.SECRET)
          && (connections.isConfiguredSecret(id.name()) || judgeCredentials.contains(id.name()));
    }
  }
}
