package io.signalbox.runtime;

import io.signalbox.protocol.Aside;
import io.signalbox.protocol.Role;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.audit.Archive;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.GateCommand;
import io.signalbox.protocol.audit.GateId;
import io.signalbox.protocol.audit.Trail;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.guard.Pseudonyms;
import io.signalbox.protocol.notify.Errand;
import io.signalbox.protocol.notify.LinkCommand;
import io.signalbox.protocol.quota.Curbs;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.run.Expected;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.runtime.access.AccessActor;
import io.signalbox.runtime.audit.GateEntity;
import io.signalbox.runtime.audit.Ledger;
import io.signalbox.runtime.audit.Records;
import io.signalbox.runtime.blob.BlobStore;
import io.signalbox.runtime.catalog.Catalog;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.definition.Allowed;
import io.signalbox.runtime.definition.DefinitionReader;
import io.signalbox.runtime.erasure.Eraser;
import io.signalbox.runtime.event.EventRouter;
import io.signalbox.runtime.expression.Expressions;
import io.signalbox.runtime.guard.PseudonymTable;
import io.signalbox.runtime.lifecycle.LifecyclePublisher;
import io.signalbox.runtime.notify.Notifier;
import io.signalbox.runtime.quota.QuotaEntity;
import io.signalbox.runtime.rehearsal.Rehearsal;
import io.signalbox.runtime.retention.Housekeeper;
import io.signalbox.runtime.run.Interpreter;
import io.signalbox.runtime.run.entity.LongTurns;
import io.signalbox.runtime.run.entity.RunEntity;
import io.signalbox.runtime.run.entity.RunParts;
import io.signalbox.runtime.run.entity.SlowLane;
import io.signalbox.runtime.schedule.Scheduler;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.RunTurns;
import io.signalbox.runtime.tokens.Tokens;
import io.signalbox.runtime.view.JournalReader;
import io.signalbox.runtime.view.ViewActor;
import io.signalbox.runtime.wake.Waker;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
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
public final class RuntimeRoom {
  /**
   * Restarts with a backoff, because an actor that fails again immediately would otherwise overflow
   * the stack.
   */
  private static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private RuntimeRoom() {}

  /**
   * The entry points of the module.
   *
   * @param curbs a tenant's limits, as this node knows them
   */
  public record Doors(
      ActorRef<CatalogCommand> catalog,
      ActorRef<EventCommand> events,
      ActorRef<ViewQuery> views,
      ActorRef<AccessCommand> access,
      Archive audit,
      Function<String, CompletionStage<Curbs>> curbs) {}

  /** Creates this node's store for large values, which needs only the database. */
  public static Blobs blobs(ActorSystem<?> system, Database database, RuntimeSettings settings) {
    return new BlobStore(database, settings.blobs(), ContentKeys.of(Adapter.toClassic(system)));
  }

  /** Creates the database-backed mapping from pseudonyms to their values. */
  public static Pseudonyms pseudonyms(ActorSystem<?> system, Database database) {
    return new PseudonymTable(database, ContentKeys.of(Adapter.toClassic(system)));
  }

  /**
   * Starts all parts of the module. The database must already be migrated.
   *
   * @param builtins the tools that exist without being deployed
   * @param processes the kinds of process that {@code run} may start
   * @param secrets tests whether a named secret exists
   * @param atOnce executes calls that complete immediately, and returns nothing for all others
   * @param expected reserves quota for calls while their event batch is being written
   * @param hands executes external calls
   * @param blobs stores large values
   * @param administrator the admin key, if there is one
   * @param elsewhere tests whether a tenant's home is another cluster
   */
  public static Doors start(
      ActorSystem<?> system,
      Database database,
      RuntimeSettings settings,
      List<ToolDefinition> builtins,
      Set<String> processes,
      Predicate<String> secrets,
      Function<Perform, Optional<Outcome>> atOnce,
      Expected expected,
      ActorRef<Perform> hands,
      Blobs blobs,
      Optional<AccessActor.Administrator> administrator,
      Predicate<String> elsewhere) {
    InstantSource clock = InstantSource.system();
    ContentKeys keys = ContentKeys.of(Adapter.toClassic(system));
    Expressions.bound(settings.expressions());
    Catalog catalog =
        Catalog.open(
            database,
            builtins,
            new DefinitionReader(
                settings.definitions(),
                settings.schemas().load(),
                new Allowed(Optional.of(processes), settings.catalogs())),
            Rehearsal.within(settings.bounds()));
    ActorRef<CatalogCommand> desk = spawn(system, catalog.actor(), "catalog");
    ActorRef<EventCommand> events =
        spawn(
            system,
            EventRouter.create(database, catalog.definitions(), blobs, settings.events()),
            "events");
    RunParts parts =
        new RunParts(
            new Interpreter(settings.bounds(), secrets),
            catalog.definitions(),
            catalog.rulebooks(),
            atOnce,
            expected,
            hands,
            events,
            blobs,
            clock,
            new RunTurns(database, keys),
            new SlowLane(Aside.of(system.classicSystem())),
            LongTurns.watch(system, database),
            settings.memory().holdings(),
            settings.memory().turnMemory(),
            settings.runs());
    ClusterSharding.get(system)
        .init(
            Entity.of(
                    RunCommand.KEY,
                    context -> RunEntity.create(context.getEntityId(), parts, context.getShard()))
                .withStopMessage(RunEntity.stop())
                .withRole(Role.RUNTIME.text())
                .withSettings(byThemselves(system)));
    ClusterSharding.get(system)
        .init(
            Entity.of(
                    QuotaCommand.KEY,
                    context ->
                        QuotaEntity.create(
                            context.getEntityId(),
                            catalog.rulebooks(),
                            settings.quota(),
                            clock,
                            context.getShard()))
                .withStopMessage(QuotaEntity.stop())
                .withRole(Role.RUNTIME.text())
                .withSettings(byThemselves(system)));
    ClusterSharding.get(system)
        .init(
            Entity.of(
                    GateCommand.KEY,
                    context ->
                        GateEntity.create(
                            GateId.parse(context.getEntityId()),
                            clock,
                            settings.audit().gates(),
                            context.getShard()))
                .withStopMessage(GateEntity.stop())
                .withRole(Role.RUNTIME.text())
                .withSettings(byThemselves(system)));
    if (Cluster.get(system).selfMember().hasRole(Role.RUNTIME.text())) {
      keep(system, database, settings, clock);
    }
    return new Doors(
        desk,
        events,
        spawn(system, ViewActor.create(database, settings.views()), "views"),
        spawn(
            system,
            AccessActor.create(
                database,
                Cluster.get(system).selfMember().uniqueAddress().toString(),
                administrator,
                Optional.of(catalog.rulebooks()),
                Optional.of(new Tokens(settings.tokens(), clock)),
                elsewhere,
                settings.sessions(),
                new SecureRandom(),
                clock),
            "access"),
        new Records(database, settings.audit(), keys, new Eraser(system, database, keys)::erase),
        tenant -> catalog.rulebooks().load(tenant).thenApply(Rulebook::curbs));
  }

  /** Starts the background work of nodes that host runs. */
  private static void keep(
      ActorSystem<?> system, Database database, RuntimeSettings settings, InstantSource clock) {
    Ledger ledger = new Ledger(settings.audit(), clock);
    Trail trail = Trail.of(system);
    spawn(
        system,
        JournalReader.create(
            database, settings.views(), ledger, what -> trail.tell(tampered(what))),
        "journal-reader");
    spawn(
        system,
        Housekeeper.create(database, settings.retention(), settings.blobs(), ledger),
        "housekeeper");
    Waker.start(system, database, settings.views());
    spawn(system, Scheduler.create(database, settings.schedules()), "scheduler");
    spawn(system, LifecyclePublisher.create(database, settings.lifecycle()), "lifecycle-events");
  }

  /**
   * Starts notifying approvers. The module must already be running.
   *
   * @param courier delivers the messages
   * @return the actor that manages the approval links in the messages
   */
  public static ActorRef<LinkCommand> notifier(
      ActorSystem<?> system,
      Database database,
      RuntimeSettings settings,
      ActorRef<Errand> courier) {
    return spawn(
        system,
        Notifier.create(database, settings.notifications(), InstantSource.system(), courier),
        "notifier");
  }

  /** Creates the audit entry for a journal change that did not come from the gateway. */
  private static AuditNote tampered(String what) {
    return AuditNote.failed(AuditNote.NOBODY, "system:ledger", "journal.check", "journal", what);
  }

  /**
   * Disables automatic passivation. Entities passivate themselves, and never while they have a call
   * in flight.
   */
  private static ClusterShardingSettings byThemselves(ActorSystem<?> system) {
    return ClusterShardingSettings.create(system)
        .withPassivationStrategy(
            ClusterShardingSettings.PassivationStrategySettings$.MODULE$.disabled());
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> system, Behavior<T> behavior, String name) {
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(Exception.class, RESTART),
        "signalbox-" + name,
        Props.empty());
  }
}
