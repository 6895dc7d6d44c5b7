package io.signalbox.runtime;

import io.signalbox.engine.definition.DefinitionPermissions;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.tenant.GuardedTools;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.dryrun.DryRunExecutor;
import io.signalbox.engine.run.interpreter.RunInterpreter;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.AuditLogId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.GateCommand;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.calllog.CallJournal;
import io.signalbox.protocol.calllog.DirectModelCalls;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.definition.SettingsType;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.notify.ApprovalLinkService;
import io.signalbox.protocol.notify.ChannelGuard;
import io.signalbox.protocol.notify.NotificationSender;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.QuotaPrefetcher;
import io.signalbox.protocol.run.QuotaRequester;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.CpuScheduler;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.LostCallPricer;
import io.signalbox.protocol.thread.ModelCallRecorder;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.access.AccessAssembly;
import io.signalbox.runtime.access.AdminCredential;
import io.signalbox.runtime.access.CredentialVerifier;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.audit.AuditLogEntity;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.audit.JdbcAuditArchive;
import io.signalbox.runtime.catalog.CatalogChangeAnnouncer;
import io.signalbox.runtime.catalog.NodeCatalog;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.pseudonym.PostgresPseudonymStore;
import io.signalbox.runtime.erasure.ContentEraser;
import io.signalbox.runtime.erasure.ExtensionEraser;
import io.signalbox.runtime.erasure.JournalRemover;
import io.signalbox.runtime.erasure.retention.PostgresCallRetention;
import io.signalbox.runtime.erasure.retention.QuotaRowRetention;
import io.signalbox.runtime.erasure.retention.RetentionService;
import io.signalbox.runtime.event.EventRouter;
import io.signalbox.runtime.event.lifecycle.LifecyclePublisher;
import io.signalbox.runtime.event.schedule.WorkflowScheduler;
import io.signalbox.runtime.modelcall.standalone.DirectCallService;
import io.signalbox.runtime.modelcall.taint.CachingTranscriptAnalyzer;
import io.signalbox.runtime.quota.BudgetLeaseService;
import io.signalbox.runtime.quota.QuotaEntity;
import io.signalbox.runtime.run.claim.ActionStore;
import io.signalbox.runtime.run.entity.CrashLoopDetector;
import io.signalbox.runtime.run.entity.ReleasePreview;
import io.signalbox.runtime.run.entity.RunDependencies;
import io.signalbox.runtime.run.entity.RunEntity;
import io.signalbox.runtime.run.entity.SlowDecisionExecutor;
import io.signalbox.runtime.run.failover.AffectedRunMonitor;
import io.signalbox.runtime.run.journal.RunJournalReader;
import io.signalbox.runtime.run.lock.RunLockTable;
import io.signalbox.runtime.run.notification.ApprovalNotifier;
import io.signalbox.runtime.run.recording.PostgresReplayStore;
import io.signalbox.runtime.run.timer.WakeService;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.UnreadableEntityTable;
import io.signalbox.runtime.storage.blob.JdbcBlobStore;
import io.signalbox.runtime.view.JournalReader;
import io.signalbox.runtime.view.PostgresViews;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;

/** Starts the runtime module on a node. */
public final class RuntimeModule {
  /**
   * Restarts with a backoff, because an actor that fails again immediately would otherwise overflow
   * the stack.
   */
  private static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private RuntimeModule() {}

  /**
   * The entry points of the module.
   *
   * @param modelCallRules a tenant's limits and model routes, as this node knows them
   */
  public record Services(
      Catalog catalog,
      ActorRef<EventCommand> events,
      Views views,
      AccessServices access,
      AuditArchive audit,
      Function<String, CompletionStage<ModelCallRules>> modelCallRules,
      TenantConnectionSource connections,
      DirectModelCalls directCalls,
      Supplier<Set<String>> continuingTenants,
      TranscriptAnalyzer transcripts,
      ChannelGuard channelGuard) {}

  /** Creates this node's store for large values, which needs only the database. */
  public static BlobStore blobs(
      ActorSystem<?> system, Database database, RuntimeSettings settings) {
    return new JdbcBlobStore(
        database, settings.blobs(), ContentKeyStore.of(Adapter.toClassic(system)));
  }

  /** Creates the database-backed mapping from pseudonyms to their values. */
  public static PseudonymStore pseudonyms(ActorSystem<?> system, Database database) {
    return new PostgresPseudonymStore(database, ContentKeyStore.of(Adapter.toClassic(system)));
  }

  /**
   * Starts all parts of the module. The database must already be migrated.
   *
   * @param builtins the tools that exist without being deployed
   * @param processes the kinds of process that {@code run} may start
   * @param secrets tests whether a named secret exists
   * @param inlineExecutor executes calls that complete immediately, and returns nothing for all
   *     others
   * @param quotaReserver reserves quota for calls while their event batch is being written
   * @param dispatcher executes external calls
   * @param modelCalls executes the model calls that have no run
   * @param blobs stores large values
   * @param administrator the admin key, if there is one
   * @param isHomedElsewhere tests whether a tenant's home is another cluster
   * @param accessTimeout the longest time for which a request waits for an access service
   */
  public static Services start(
      ActorSystem<?> system,
      Database database,
      RuntimeSettings settings,
      List<ToolDefinition> builtins,
      Set<String> processes,
      Predicate<String> secrets,
      Function<Perform, Optional<Outcome>> inlineExecutor,
      QuotaPrefetcher quotaReserver,
      QuotaRequester quotaRequester,
      ActorRef<Perform> dispatcher,
      BiFunction<Perform, ModelCallRecorder, RunCommand.Performed> modelCalls,
      LostCallPricer lostCalls,
      CallJournal callJournal,
      BlobStore blobs,
      Optional<AdminCredential> administrator,
      Predicate<String> isHomedElsewhere,
      Duration accessTimeout,
      ExtensionEraser extensions,
      List<SettingsType> settingsTypes) {
    InstantSource clock = NodeClock.SOURCE;
    ContentKeyStore keys = ContentKeyStore.of(Adapter.toClassic(system));
    database.poller().start(system, database.pool());
    UnreadableEntityTable.start(system, database);
    Expressions.setLimits(settings.expressions());
    var permissions = new DefinitionPermissions(Optional.of(processes), settings.catalogs());
    var catalog =
        new NodeCatalog(
            database,
            builtins,
            new DefinitionReader(
                settings.definitions(), settings.schemas().load(), permissions, settingsTypes),
            DryRunExecutor.withBounds(settings.limits()),
            keys,
            secrets,
            settings.catalogRefresh());
    catalog.startRefreshing(system);
    CatalogChangeAnnouncer.start(system, catalog);
    var router = EventRouter.create(database, catalog.definitions(), blobs, settings.events());
    ActorRef<EventCommand> events = spawn(system, router, "events");
    RunDependencies parts =
        new RunDependencies(
            new RunInterpreter(settings.limits(), secrets).atLevel(FormatLevel.of(system)::current),
            catalog.definitions(),
            catalog.tenantRules(),
            inlineExecutor,
            quotaReserver,
            dispatcher,
            events,
            blobs,
            clock,
            new RunJournalReader(database, keys),
            new PostgresReplayStore(database, keys),
            new ActionStore(database, keys),
            new RunLockTable(database),
            new PostgresPseudonymStore(database, keys),
            new SlowDecisionExecutor(CpuScheduler.of(system.classicSystem())),
            CrashLoopDetector.watch(system, database),
            settings.memory().newAccounting(),
            settings.memory().newDecisionLimiter(),
            settings.runs());
    CopyFreeze.of(system).previewWith(new ReleasePreview(parts)::findNextSteps);
    var runs =
        Entity.of(
            RunCommand.KEY,
            context -> RunEntity.create(context.getEntityId(), parts, context.getShard()));
    initSharding(system, runs.withStopMessage(RunEntity.stop()));
    var quotas =
        Entity.of(
            QuotaCommand.KEY,
            context ->
                QuotaEntity.create(
                    context.getEntityId(),
                    catalog.tenantRules(),
                    database,
                    settings.quota(),
                    new QuotaRowRetention(settings.retention()),
                    clock,
                    context.getShard()));
    initSharding(system, quotas.withStopMessage(QuotaEntity.stop()));
    var auditLogs =
        Entity.of(
            GateCommand.KEY,
            context ->
                AuditLogEntity.create(
                    AuditLogId.parse(context.getEntityId()),
                    clock,
                    settings.audit().log(),
                    context.getShard()));
    initSharding(system, auditLogs.withStopMessage(AuditLogEntity.stop()));
    String node = Cluster.get(system).selfMember().uniqueAddress().toString();
    AuditOutbox outbox = new AuditOutbox(database, AuditTrail.of(system), node);
    AuditTrail.of(system).use(outbox);
    AffectedRunMonitor.start(system, database);
    CopyFreeze.of(system)
        .whenLifted(
            () ->
                SharedServicesModule.scheduleWhenDue(
                    system,
                    database,
                    "erasure hooks",
                    extensions::cleanBatch,
                    extensions.dueQuery()));
    boolean executesCalls = Cluster.get(system).selfMember().hasRole(NodeRole.RUNTIME.text());
    if (executesCalls) {
      outbox.start(new BackgroundLoops(system));
      startBackgroundWork(system, database, settings, lostCalls, clock);
    }
    var tenantRules = catalog.tenantRules();
    var views = PostgresViews.create(database, keys, settings.views());
    var tokens = new OidcAuthenticator(settings.tokens(), clock);
    var verifier =
        new CredentialVerifier(
            database, administrator, tokens, isHomedElsewhere, settings.sessions());
    var access =
        new AccessAssembly(verifier, tenantRules, keys, node, accessTimeout, clock)
            .start(system, "signalbox-access");
    return new Services(
        catalog.client(),
        events,
        views,
        access,
        new JdbcAuditArchive(
            database,
            settings.audit(),
            keys,
            new ContentEraser(system, database, keys, extensions)::erase,
            new JournalRemover(system, database, keys)::delete,
            new PostgresCallRetention(database, settings.retention())),
        tenant ->
            tenantRules
                .load(tenant)
                .thenApply(
                    it ->
                        it.forModelCalls(settings.isMetadataOnly(tenant))
                            .withGatewayTools(
                                (caller, name) -> LocalTarget.locate(name, it, caller))),
        tenantRules.connections(),
        executesCalls
            ? new DirectCallService(
                parts,
                callJournal,
                BudgetLeaseService.start(system, tenantRules, quotaRequester, clock),
                modelCalls,
                LiveExchanges.of(system),
                DatabaseOutage.of(system))
            : DirectModelCalls.NONE,
        executesCalls
            ? () -> tenantRules.continuingTenants(DatabaseOutage.of(system).settings())
            : Set::of,
        new CachingTranscriptAnalyzer(tenantRules::load),
        (tenant, team, address) ->
            Optional.of(Blocking.await(tenantRules.loadRecent(tenant, 0)))
                .filter(TenantRules::hasSafeDefaults)
                .flatMap(it -> GuardedTools.of(it).checkChannel(team, address)));
  }

  private static void initSharding(ActorSystem<?> system, Entity<?, ?> entity) {
    var settings = withoutAutoPassivation(system);
    ClusterSharding.get(system)
        .init(entity.withRole(NodeRole.RUNTIME.text()).withSettings(settings));
  }

  /** Starts the background work of nodes that host runs. */
  private static void startBackgroundWork(
      ActorSystem<?> system,
      Database database,
      RuntimeSettings settings,
      LostCallPricer lostCalls,
      InstantSource clock) {
    CheckpointSigner ledger = new CheckpointSigner(settings.audit(), clock);
    AuditTrail trail = AuditTrail.of(system);
    BackgroundLoops loops = new BackgroundLoops(system);
    new JournalReader(
            system,
            database,
            settings.views(),
            ledger,
            lostCalls,
            it -> trail.record(tamperingNote(it)))
        .start(loops);
    RetentionService.start(system, database, settings.retention(), settings.blobs(), ledger);
    var waker = WakeService.start(system, database, settings.views(), settings.runs().lookAgain());
    CopyFreeze copy = CopyFreeze.of(system);
    if (copy.isFrozen()) {
      copy.whenLifted(() -> waker.tell(new WakeService.SweepAll()));
    }
    var scheduler =
        new WorkflowScheduler(
            database,
            settings.schedules(),
            ClusterSharding.get(system),
            RefusalQueue.of(system),
            copy);
    copy.whenLifted(() -> scheduler.start(loops));
    copy.whenLifted(() -> LifecyclePublisher.start(system, database, settings.lifecycle()));
  }

  /**
   * Starts notifying approvers. The module must already be running.
   *
   * @param sender delivers the messages
   * @param timeout the longest time for which a request waits for the state of a link
   * @return the service for the approval links in the messages
   */
  public static ApprovalLinkService notifier(
      ActorSystem<?> system,
      Database database,
      RuntimeSettings settings,
      CallLog callLog,
      NotificationSender sender,
      Duration timeout) {
    var notifications = settings.notifications();
    var notifier =
        new ApprovalNotifier(
            database, notifications, NodeClock.SOURCE, callLog::withUserRequest, sender, timeout);
    CopyFreeze.of(system).whenLifted(() -> notifier.start(new BackgroundLoops(system)));
    return notifier;
  }

  /** Creates the audit entry for a journal change that did not come from the gateway. */
  private static AuditNote tamperingNote(String description) {
    return AuditNote.failed(
        AuditNote.NO_TENANT, "system:ledger", "journal.check", "journal", description);
  }

  /**
   * Disables automatic passivation. Entities passivate themselves, and never while they have a call
   * in flight.
   */
  private static ClusterShardingSettings withoutAutoPassivation(ActorSystem<?> system) {
    return ClusterShardingSettings.create(system)
        .withPassivationStrategy(
            ClusterShardingSettings.PassivationStrategySettings$.MODULE$.disabled());
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> system, Behavior<T> behavior, String name) {
    var supervised = Behaviors.supervise(behavior).onFailure(Exception.class, RESTART);
    return system.systemActorOf(supervised, "signalbox-" + name, Props.empty());
  }
}
