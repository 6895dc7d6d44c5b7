package io.signalbox.runtime;

import io.signalbox.engine.policy.condition.CallViewLinter;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.agent.ResidentSessionOwners;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.memory.MemoryServices;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.access.JdbcPersonDirectory;
import io.signalbox.runtime.access.account.JdbcUserConnectionStore;
import io.signalbox.runtime.conversation.ConversationEntity;
import io.signalbox.runtime.conversation.ConversationService;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.log.PostgresCallJournal;
import io.signalbox.runtime.modelcall.store.PostgresCallLog;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.run.claim.ActionCorrector;
import io.signalbox.runtime.run.claim.ActionStore;
import io.signalbox.runtime.run.claim.McpRequestRecorder;
import io.signalbox.runtime.run.claim.McpRequestTable;
import io.signalbox.runtime.run.recording.PostgresReplayStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.view.JdbcActionLog;
import io.signalbox.runtime.view.JdbcSessionJournals;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;

/**
 * Starts the services that agents and people share: conversations, memory, knowledge and threads.
 * They need only the database, so they start before the agents module.
 */
public final class SharedServicesModule {
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(2);
  private static final String FAILED = "Maintenance of %s failed and will be retried";

  private SharedServicesModule() {}

  /** Starts the services. */
  public static SharedAgentServices start(
      ActorSystem<?> system,
      Database database,
      Supplier<MemoryServices> startMemory,
      CallLog.Pricing pricing,
      ConnectionService connections) {
    ContentKeyStore keys = ContentKeyStore.of(system.classicSystem());
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(
        Entity.of(
                ConversationEntity.KEY,
                it -> ConversationEntity.create(it.getEntityId(), it.getShard()))
            .withRole(NodeRole.RUNTIME.text()));
    PostgresThreadStore threads =
        new PostgresThreadStore(database, keys, system.executionContext());
    MemoryServices memory = startMemory.get();

    scheduleMaintenance(system, "threads", threads::runMaintenance);
    scheduleWhenDue(
        system,
        database,
        "lost calls of judges and memory",
        threads::logLostStarts,
        PostgresThreadStore.LOST_STARTS + " limit 1");
    PostgresCallJournal callJournal = PostgresCallJournal.start(system, database, threads);
    scheduleMaintenance(system, "the call log", callJournal::reportMetrics);
    CallLog callLog = new PostgresCallLog(database, keys, pricing);
    ActionStore actions = new ActionStore(database, keys);
    scheduleWhenDue(
        system, database, "the record of actions", actions::sweep, ActionStore.ANY_OVERDUE);
    scheduleWhenDue(
        system,
        database,
        "compensated actions",
        new ActionCorrector(database, keys)::applyCompensations,
        "select min(id) from action_reversal_due");
    var mcpRequests =
        new McpRequestRecorder(McpRequestTable.open(database, keys, actions), NodeClock.SOURCE);
    SessionJournalReader journals =
        JdbcSessionJournals.create(
            database, keys, ResidentSessionOwners.of(system), system.executionContext());
    return new SharedAgentServices(
        new ConversationService(sharding, database, keys),
        journals,
        memory.memories(),
        memory.knowledge(),
        threads,
        callLog,
        callJournal,
        new CallViewLinter(),
        new PostgresReplayStore(database, keys),
        new JdbcPersonDirectory(system, database, connections::revoke),
        connections,
        new JdbcActionLog(database, keys, mcpRequests));
  }

  /** Creates the store of the principals' own credentials. */
  public static UserConnectionStore userConnections(
      ActorSystem<?> system, Database database, RuntimeSettings settings) {
    return new JdbcUserConnectionStore(
        database, ContentKeyStore.of(system.classicSystem()), settings.notifications().publicUrl());
  }

  /** Runs the work on the elected node, every two seconds while the query finds a value. */
  public static void scheduleWhenDue(
      ActorSystem<?> system, Database database, String name, Runnable work, String query) {
    PolledQuery due = database.poller().register(name, MAINTENANCE_INTERVAL, query);
    BackgroundLoops.PacedRound round =
        () -> {
          work.run();
          return MAINTENANCE_INTERVAL;
        };
    new BackgroundLoops(system)
        .repeat(
            MAINTENANCE_INTERVAL, MAINTENANCE_INTERVAL, FAILED.formatted(name), due.whenDue(round));
  }

  /** Runs the work every two seconds on a virtual thread. */
  public static void scheduleMaintenance(ActorSystem<?> system, String name, Runnable work) {

    new BackgroundLoops(system).every(MAINTENANCE_INTERVAL, FAILED.formatted(name), work::run);
  }
}
