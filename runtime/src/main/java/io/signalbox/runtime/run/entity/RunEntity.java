package io.signalbox.runtime.run.entity;

import com.google.common.collect.Sets;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.cluster.FreshEntityIds;
import io.signalbox.protocol.support.cluster.LocalShards;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.failover.LostCommitDetector;
import io.signalbox.runtime.run.effect.RunEffectDeriver;
import io.signalbox.runtime.run.entity.BatchProcessor.DecidedBatch;
import io.signalbox.runtime.run.entity.BatchProcessor.PendingInput;
import io.signalbox.runtime.run.interpreter.RunInput;
import io.signalbox.runtime.run.state.ConversationProgress;
import io.signalbox.runtime.run.state.DueTimes;
import io.signalbox.runtime.run.state.ListenEventApplier;
import io.signalbox.runtime.run.state.RunEffect;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import io.signalbox.runtime.storage.RecentRowCache;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The actor of one run. It queues the inputs that arrive during a write, lets the interpreter
 * decide them as one event batch, journals the batch, and only then acts.
 *
 * <p>One batch is in progress at a time, and it goes through these steps (see {@link BatchPhase}):
 *
 * <ol>
 *   <li>Each command is queued as a {@link RunInput}. A message to itself ({@link
 *       InternalRunCommand.Flush}) closes the batch.
 *   <li>The entity loads the definition and the tenant's rules ({@link
 *       InternalRunCommand.DependenciesLoaded}), and any blobs ({@link
 *       InternalRunCommand.BlobsFetched}).
 *   <li>The interpreter, a pure function, turns the state and the inputs into events.
 *   <li>Large values are stored as blobs ({@link InternalRunCommand.BlobsStored}), and then the row
 *       that refers to them.
 *   <li>Only now does anything become visible. {@link EffectDispatcher} executes the effects that
 *       {@link RunEffectDeriver} derives, and {@link RunResponder} replies to the callers.
 * </ol>
 *
 * <p>A crash at any point loses only what was not journalled. The recovered entity begins with
 * {@link RunInput.Recovered}: the interpreter determines which calls have an unknown outcome, and
 * {@link RunEffectDeriver#pending} which effects to repeat. Every failure is retried or reported to
 * the waiting callers, and nothing here blocks.
 *
 * <p>Longer than 300 lines because it keeps everything that may write to a run's journal in one
 * place, in the order in which it happens.
 */
public final class RunEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        RunCommand, JournalRow<RunEventBatch>, RunEntity.PersistedRun> {
  private static final String STORE_TIMER = "store";
  private static final String EVICT_TIMER = "evict";
  private static final String HANDOVER_TIMER = "handover";
  private static final Duration EVICT_RETRY_INTERVAL = Duration.ofMillis(500);

  /**
   * The state and the digest of the last stored row.
   *
   * @param claimed whether the run ever had a value stored as a blob; its state then holds blob
   *     references
   */
  public record PersistedRun(RunState state, String head, boolean claimed) {}

  private static final RunSnapshotSerializer SNAPSHOTS = new RunSnapshotSerializer();

  private final RunId run;
  private final RunDependencies dependencies;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final EffectDispatcher dispatcher;
  private final RunResponder responder;
  private final RunMigrator migrator;
  private final RunForker forker;
  private final CallFollowers followers;
  private final ModelExecutorWatcher executors;
  private final RecentRowCache recent;
  private final RunBlobCache blobCache;
  private final RunMemoryMonitor memoryMonitor;
  private final DecisionMemoryLimiter.Permit memoryPermit;
  private final BatchProcessor batchProcessor;
  private final EntityEncryption cipher;
  private final RecoveryGuard<RunEventBatch> recoveryGuard;
  private final Runnable sendPassivate;
  private final UnjournalledCalls.RunCalls unjournalled;
  private final RunInputQueue queue;
  private final FailoverSuspender suspender;
  private final RunWakeUpTimer wakeUpTimer;
  private final RunPassivation passivation;
  private final PendingEffectRepeater effectRepeater;
  private final SlowDecisionExecutor.CpuUsage cpuUsage = new SlowDecisionExecutor.CpuUsage();

  private BatchPhase phase = new BatchPhase.Idle();
  private boolean handedOver;

  /** The run's definition. It is loaded for the first batch and kept for all later ones. */
  private Optional<WorkflowDefinition> definition = Optional.empty();

  /** Creates the entity of one run. It restarts with backoff when its journal fails. */
  public static Behavior<RunCommand> create(
      String entityId, RunDependencies dependencies, ActorRef<ClusterSharding.ShardCommand> shard) {
    Behavior<RunCommand> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new RunEntity(
                            RunId.parse(entityId), dependencies, context, timers, shard)));
    return Behaviors.supervise(behavior)
        .onFailure(
            RuntimeException.class,
            SupervisorStrategy.restartWithBackoff(
                dependencies.settings().minBackoff(), dependencies.settings().maxBackoff(), 0.2));
  }

  /** Returns the message with which the shard stops the entity. */
  public static RunCommand stop() {
    return new InternalRunCommand.Stop();
  }

  private RunEntity(
      RunId run,
      RunDependencies dependencies,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId(RunCommand.KEY.name() + "|" + run.text()),
        SupervisorStrategy.restartWithBackoff(
            dependencies.settings().minBackoff(), dependencies.settings().maxBackoff(), 0.2));
    this.run = run;
    this.dependencies = dependencies;
    this.context = context;
    this.timers = timers;
    registerShard();
    this.unjournalled = UnjournalledCalls.of(Adapter.toClassic(context.getSystem())).open(run);
    this.dispatcher = new EffectDispatcher(run, dependencies, context, timers, unjournalled);
    this.migrator = new RunMigrator(run, dependencies);
    this.executors = new ModelExecutorWatcher(context, dependencies.callDispatcher());
    this.followers = new CallFollowers(run);
    this.responder =
        new RunResponder(
            run,
            dispatcher,
            dependencies.settings().maxWaiters(),
            dependencies.interpreter().bounds().limits().maxListedItems());
    this.recent = RecentRowCache.of(Adapter.toClassic(context.getSystem()));
    this.cipher =
        new EntityEncryption(Adapter.toClassic(context.getSystem()), persistenceId().id());
    ActorRef<RunCommand> self = context.getSelf();
    this.sendPassivate = () -> shard.tell(new ClusterSharding.Passivate<>(self));
    this.recoveryGuard =
        new RecoveryGuard<>(
            Adapter.toClassic(context.getSystem()),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            UnreadableRunCommands::isDeletion);
    this.memoryMonitor =
        new RunMemoryMonitor(
            run,
            dependencies.interpreter().bounds().limits().maxDataBytes(),
            dependencies.memoryAccounting(),
            reason -> self.tell(new InternalRunCommand.Evicted(reason)));
    this.memoryPermit =
        dependencies
            .decisionMemory()
            .newPermit(run.tenant(), () -> self.tell(new InternalRunCommand.Flush()));
    this.blobCache =
        new RunBlobCache(
            run.tenant(),
            dependencies.blobs(),
            batch -> cipher.encrypt(batch, batch.previous().isEmpty()));
    this.batchProcessor = new BatchProcessor(run, dependencies, blobCache);
    this.forker = new RunForker(run, dependencies, blobCache, batchProcessor, cipher);
    this.queue =
        new RunInputQueue(
            dependencies.settings().maxArrived(), () -> self.tell(new InternalRunCommand.Flush()));
    this.suspender =
        new FailoverSuspender(
            run,
            LostCommitDetector.of(Adapter.toClassic(context.getSystem())).suspensions(),
            queue);
    this.wakeUpTimer = new RunWakeUpTimer(dependencies.clock(), timers);
    this.passivation = new RunPassivation(dependencies.settings().idle(), timers, sendPassivate);
    this.effectRepeater = new PendingEffectRepeater(run, dispatcher, timers);
  }

  /** Records that this run's shard is hosted on this node. */
  private void registerShard() {
    ActorRef<?> shardActor = Adapter.toTyped(Adapter.toClassic(context).parent());
    LocalShards.of(Adapter.toClassic(context.getSystem())).register(run, shardActor);
    FreshEntityIds.of(Adapter.toClassic(context.getSystem()))
        .recordStart(persistenceId().id(), shardActor);
  }

  @Override
  public PersistedRun emptyState() {
    return new PersistedRun(RunState.UNSTARTED, "", false);
  }

  @Override
  public EventHandler<PersistedRun, JournalRow<RunEventBatch>> eventHandler() {
    return (persisted, stored) ->
        recoveryGuard.apply(persisted, stored, () -> apply(persisted, stored));
  }

  private PersistedRun apply(PersistedRun persisted, JournalRow<RunEventBatch> stored) {
    JournalRow<RunEventBatch> row = cipher.decrypt(stored, RunEventBatch.class);
    FailoverSuspender.requireNoGap(run, persisted.state(), row.batch());
    return new PersistedRun(
        phase.stateAfter(row).orElseGet(() -> persisted.state().after(row.batch())),
        row.digest(),
        persisted.claimed() || row.batch().claims().isPresent());
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(dependencies.settings().snapshotEvery(), 2);
  }

  @Override
  public SnapshotAdapter<PersistedRun> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(PersistedRun persisted) {
        return cipher.encrypt(RunSnapshot.of(persisted), SNAPSHOTS);
      }

      @Override
      public PersistedRun fromJournal(Object from) {
        return recoveryGuard.restore(
            emptyState(), () -> ((RunSnapshot) cipher.decrypt(from, SNAPSHOTS)).toPersistedRun());
      }
    };
  }

  @Override
  public SignalHandler<PersistedRun> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            persisted -> {
              // This object survives the restart that follows a failed write.
              phase = phase.writeEnded();
              recoveryGuard.onRecovered(sendPassivate);
              if (recoveryGuard.refusal().isPresent()) {
                return;
              }
              passivation.startIdleTimer();
              suspender.onRecovered();
              // This also counts an ended run that is only being read.
              memoryMonitor.measure(persisted.state());
              if (isActive(persisted.state())) {
                effectRepeater.onRecovered();
                if (dependencies.crashLoopDetector().isSuspect(run)) {
                  dependencies.crashLoopDetector().forget(run);
                  queue.add(suspendAfterCrashes());
                }
                unjournalled.outcomes().forEach(it -> queue.add(performed(it)));
                awaitHandover(persisted.state());
                queue.add(recovery(persisted.state()));
              }
            })
        .onSignal(PreRestart.instance(), _ -> release())
        .onSignal(PostStop.instance(), persisted -> onStopped(persisted.state()))
        .build();
  }

  private void awaitHandover(RunState state) {
    if (RunHandover.isPossible(context.getSystem())) {
      executors.awaitHandover(state, unjournalled.inFlight());
    }
    if (!executors.awaitedKeys(state).isEmpty()) {
      timers.startSingleTimer(
          HANDOVER_TIMER, new InternalRunCommand.HandoverOverdue(), RunHandover.MAX_DELAY);
    }
  }

  /** Returns the input that settles every call except those in flight, answered or awaited. */
  private RunInput.Recovered recovery(RunState state) {
    Set<String> keys = new HashSet<>(unjournalled.inFlight());
    keys.addAll(RunHandover.answeredKeys(state, unjournalled.outcomes()));
    keys.addAll(executors.awaitedKeys(state));
    return new RunInput.Recovered(keys);
  }

  /** Records the unknown outcome, so that a handover cannot name the call as still in flight. */
  private void onCallLost(RunCommand.Performed unknown) {
    unjournalled.recordIfUnanswered(unknown);
    queue.add(performed(unknown));
  }

  private void release() {
    dispatcher.releasePrefetchedQuota();
    memoryPermit.release();
    memoryMonitor.release();
  }

  private static RunInput suspendAfterCrashes() {
    return new RunInput.Control(
        Verb.SUSPEND,
        "system:runs",
        Optional.of(
            "Twice the node that hosted this run stopped while the run was deciding its next step,"
                + " so the run may be the cause. Resume it to try again, or cancel it."),
        Optional.empty());
  }

  private static RunInput performed(RunCommand.Performed performed) {
    return new RunInput.Performed(
        performed.key(), performed.attempt(), performed.outcome(), performed.guarded());
  }

  private static boolean isActive(RunState state) {
    return state.phase() instanceof RunPhase.Running
        || state.phase() instanceof RunPhase.Suspended
        || state.phase() instanceof RunPhase.Frozen
        || state.index().children() > 0;
  }

  @Override
  public CommandHandlerWithReply<RunCommand, JournalRow<RunEventBatch>, PersistedRun>
      commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> handle(
      PersistedRun persisted, RunCommand command) {
    passivation.onCommand(command);
    if (recoveryGuard.refusal().isPresent()) {
      return handleWhileSetAside(persisted, command, recoveryGuard.refusal().get());
    }
    return switch (command) {
      case RunCommand.Start request
          when request.order().replaces().isPresent() && persisted.state().begun().isEmpty() ->
          readPredecessor(request);
      case RunCommand.Start request -> start(persisted, request, Optional.empty());
      // "Not found" would tell a cancelling parent that this run will never start.
      case RunCommand.Control request
          when responder.isReadInProgress() && persisted.state().begun().isEmpty() ->
          refuse(
              request.replyTo(),
              new Refusal.TooBusy("The run is starting. Retry shortly.", Duration.ofSeconds(1)));
      case RunCommand.Control request ->
          submit(
              persisted,
              new RunInput.Control(request.verb(), request.by(), request.reason(), request.task()),
              Optional.of(request.replyTo()));
      case RunCommand.Resolve request ->
          submit(
              persisted,
              new RunInput.Resolved(
                  request.task(),
                  request.call(),
                  request.outcome(),
                  request.result(),
                  request.reason(),
                  request.by()),
              Optional.of(request.replyTo()));
      case RunCommand.Decide request ->
          submit(
              persisted,
              new RunInput.Decided(
                  request.approvalId(),
                  request.decision(),
                  request.by(),
                  request.reason(),
                  request.arguments(),
                  request.argumentsHash(),
                  request.via()),
              Optional.of(request.replyTo()));
      case RunCommand.Handle request ->
          submit(
              persisted,
              new RunInput.Handled(
                  request.approvalId(),
                  request.how(),
                  request.by(),
                  request.to(),
                  request.reason()),
              Optional.of(request.replyTo()));
      case RunCommand.Deliver request -> deliver(persisted, request);
      case RunCommand.Performed performed -> {
        // An executor on another node cannot record its outcome here, and the run may move again.
        unjournalled.record(performed);
        if (queue.find(RunInput.Recovered.class).isPresent()) {
          queue.replaceRecovery(recovery(persisted.state()));
        }
        yield submit(persisted, performed(performed), Optional.empty());
      }
      case RunCommand.Noticed findings ->
          submit(
              persisted,
              new RunInput.GuardrailFindings(findings.key(), findings.guarded()),
              Optional.empty());
      case RunCommand.RequestTool request -> onToolRequest(persisted, request);
      case RunCommand.Drive request ->
          submit(
              persisted,
              new RunInput.JobRequested(
                  request.wish(),
                  request.by(),
                  request.process(),
                  request.ticket(),
                  request.caller()),
              Optional.of(request.replyTo()));
      case RunCommand.Follow request -> {
        followers.follow(request, persisted.state());
        yield Effect().noReply();
      }
      case RunCommand.Said _ -> Effect().noReply();
      case RunCommand.Get request ->
          Effect().reply(request.replyTo(), responder.viewReply(persisted.state()));
      case RunCommand.Shares request ->
          Effect()
              .reply(
                  request.replyTo(),
                  ConversationProgress.share(run, persisted.state(), request.conversation()));
      case RunCommand.GetApproval request ->
          Effect()
              .reply(
                  request.replyTo(), responder.approval(persisted.state(), request.approvalId()));
      case RunCommand.Await request -> await(persisted.state(), request.replyTo());
      case RunCommand.Wake request -> wake(persisted.state(), request.seenAt());
      case RunCommand.GoOn handover -> onHandover(persisted.state(), handover);
      case InternalRunCommand.HandoverOverdue _ -> {
        executors.onHandoverOverdue(persisted.state()).forEach(this::onCallLost);
        yield Effect().noReply();
      }
      case InternalRunCommand.ExecutorLost lost -> {
        executors.onLost(persisted.state(), lost.executor()).forEach(this::onCallLost);
        yield Effect().noReply();
      }
      case RunCommand.Migrate request ->
          migrate(persisted, request, migrator.begin(persisted.state(), request));
      case InternalRunCommand.MigrationChecked checked ->
          migrate(
              persisted,
              checked.command(),
              migrator.onChecked(persisted.state(), checked, phase.isBatchInProgress()));
      case InternalRunCommand.MigrationCheckFailed failed ->
          onReadFailed(failed.command().replyTo(), failed.cause());
      case RunCommand.Fork request -> fork(persisted, request, () -> forker.begin(request));
      case InternalRunCommand.PredecessorRead read -> onPredecessorRead(persisted, read);
      case InternalRunCommand.ForkSourceRead source -> onForkSourceRead(persisted, source);
      case InternalRunCommand.ForkBlobsFetched fetched -> {
        blobCache.cache(fetched.values());
        yield onForkSourceRead(persisted, fetched.copied());
      }
      case InternalRunCommand.WriteFork copy ->
          fork(persisted, copy.command(), () -> new RunForker.Step.Write(copy));
      case InternalRunCommand.ForkSourceFailed failed ->
          onReadFailed(failed.command().replyTo(), failed.cause());
      case InternalRunCommand.TimerDue _ -> onTimer(persisted);
      case InternalRunCommand.Flush _ -> flush(persisted);
      case InternalRunCommand.DependenciesLoaded ready -> onLoaded(persisted, ready);
      case InternalRunCommand.LoadFailed failed -> onLoadFailed(failed.cause());
      case InternalRunCommand.BlobsFetched fetched -> onBlobsFetched(persisted, fetched);
      case InternalRunCommand.BatchDecided reached -> onDecided(persisted, reached.decided());
      case InternalRunCommand.DecisionFailed failed -> onDecisionFailed(failed.cause());
      case InternalRunCommand.BlobsStored stored -> onBlobsStored(persisted, stored.failure());
      case InternalRunCommand.RetryBlobStore _ -> storeBlobs();
      case InternalRunCommand.ExecuteEffect act -> execute(act);
      case InternalRunCommand.EffectBlobsUnavailable act -> executeLater(act);
      case InternalRunCommand.RetryEffect retry -> retryEffect(persisted.state(), retry.effect());
      case InternalRunCommand.ScheduleEffectRetry retry -> {
        timers.startSingleTimer(
            retry.key(), new InternalRunCommand.RetryEffect(retry.effect()), retry.delay());
        yield Effect().noReply();
      }
      case InternalRunCommand.Subscribed subscribed -> onSubscribed(persisted.state(), subscribed);
      case InternalRunCommand.ChildFound found ->
          submit(
              persisted,
              new RunInput.ChildFound(
                  found.key(),
                  found.workflow().map(DefinitionCache.ResolvedVersion::ref),
                  found.workflow().map(DefinitionCache.ResolvedVersion::digest).orElse(""),
                  found.hasAgents()),
              Optional.empty());
      case InternalRunCommand.ChildStopped stopped ->
          submit(
              persisted, new RunInput.ChildStopped(stopped.key(), stopped.how()), Optional.empty());
      case InternalRunCommand.IgnoredReply _ -> Effect().noReply();
      case InternalRunCommand.Evicted evicted -> onEvicted(persisted.state(), evicted.cause());
      case InternalRunCommand.Idle _ -> onIdle(persisted.state());
      case InternalRunCommand.Stop _ -> onStop(persisted.state());
      default -> throw new IllegalArgumentException("Unknown run command: " + command.getClass());
    };
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> handleWhileSetAside(
      PersistedRun persisted, RunCommand command, Refusal refusal) {
    if (command instanceof InternalRunCommand.Stop) {
      return Effect().stop().thenNoReply();
    }
    Optional<String> head = recoveryGuard.head();
    if (command instanceof RunCommand.Control request
        && request.verb() == Verb.DELETE
        && head.isPresent()) {
      return Effect()
          .persist(
              JournalRow.of(
                  UnreadableRunCommands.deletion(
                      persisted.state(), head.get(), request, dependencies.clock().instant())))
          .thenRun((PersistedRun _) -> recoveryGuard.onHistoryDiscarded())
          .thenReply(request.replyTo(), (PersistedRun _) -> new RunReply.Done());
    }
    UnreadableRunCommands.refuse(command, refusal);
    return Effect().noReply();
  }

  // Receiving inputs

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> submit(
      PersistedRun persisted, RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    if (queue.isIdle()
        && !phase.isBatchInProgress()
        && persisted.state().index().awaitsAtMostOneAnswer()) {
      queue.addWithoutFlush(input, replyTo);
      return flush(persisted);
    }
    queue.add(input, replyTo);
    return Effect().noReply();
  }

  /**
   * Delivers an event. If another node has written to the journal, the subscription may be newer
   * than this state.
   */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> deliver(
      PersistedRun persisted, RunCommand.Deliver request) {
    if (ListenEventApplier.isAhead(request.subscription(), persisted.state())) {
      passivation.request();
      return Effect()
          .reply(
              request.replyTo(),
              new RunReply.Refused(
                  new Refusal.TooBusy(
                      "The run is reloading its journal. Retry shortly.", Duration.ofSeconds(1))));
    }
    return submit(
        persisted,
        new RunInput.Delivered(request.subscription(), request.event()),
        Optional.of(request.replyTo()));
  }

  /** A tool call that is already settled is answered at once, without an event batch. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onToolRequest(
      PersistedRun persisted, RunCommand.RequestTool request) {
    RunEffectDeriver.abandonOrphan(persisted.state(), request.session(), request.agentKey())
        .ifPresent(dispatcher::execute);
    persisted.state().live().values().stream()
        .filter(
            execution ->
                execution
                    .asked()
                    .map(
                        origin ->
                            origin.callId().equals(request.callId())
                                && origin.session().equals(request.session()))
                    .orElse(false))
        .flatMap(
            execution ->
                RunEffectDeriver.answerAgent(run, currentRules(), execution.id(), persisted.state())
                    .stream())
        .forEach(dispatcher::execute);
    return submit(
        persisted,
        new RunInput.ToolRequested(
            request.session(),
            request.agentKey(),
            request.callId(),
            request.tool(),
            request.arguments(),
            request.memory()),
        Optional.empty());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> wake(RunState state, long seenAt) {
    suspender.onWake(state);
    boolean stale = lastSequenceNumber(context) > seenAt;
    if (!stale && isActive(state)) {
      definition.ifPresent(_ -> effectRepeater.repeatAll(currentRules(), state));
      queue.add(new RunInput.Tick());
    }
    return Effect().noReply();
  }

  /** Applies a handover before the in-flight calls are decided. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onHandover(
      RunState state, RunCommand.GoOn handover) {
    executors.onHandover(handover);
    handover.underWay().forEach(unjournalled::markSent);
    queue.replaceRecovery(recovery(state));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onStop(RunState state) {
    boolean owesReplies =
        queue.hasWaitingCallers() || phase.hasPendingReplies() || responder.isReadInProgress();
    if (owesReplies && passivation.tryPostponeStop()) {
      return Effect().noReply();
    }
    responder.abandonReads();
    handedOver = true;
    List<RunCommand.Performed> remaining = unjournalled.close();
    // A request may have started a call, or retried the run, after the entity asked to be
    // passivated.
    boolean mustContinue =
        passivation.wasRequested()
            ? passivation.runHadEnded() || !callsSentFromHere(state).isEmpty()
            : hasTimerSoon(state) || isBusy(state) || !remaining.isEmpty();
    if (isActive(state) && mustContinue) {
      Set<String> inFlight =
          passivation.wasRequested() || queue.find(RunInput.Recovered.class).isPresent()
              ? callsSentFromHere(state)
              : RunHandover.inFlightKeys(state, dependencies.clock().instant());
      handOver(state, Sets.difference(inFlight, executors.awaitedKeys(state)), remaining);
    }
    return Effect().stop().thenNoReply();
  }

  /**
   * A moving shard stops its entities by force after a few seconds. An entity that is waiting for
   * the journal has not seen its stop command by then, so it hands over its calls here.
   */
  private void onStopped(RunState state) {
    release();
    List<RunCommand.Performed> remaining = unjournalled.close();
    if (!handedOver && !callsSentFromHere(state).isEmpty()) {
      // The write in progress may begin another attempt at an answered call, which is never sent.
      Set<String> unanswered = new HashSet<>(callsSentFromHere(state));
      remaining.forEach(it -> unanswered.remove(it.key()));
      handOver(state, unanswered, remaining);
    }
  }

  /** Returns the keys of the calls in flight that this entity has sent or has been handed. */
  private Set<String> callsSentFromHere(RunState state) {
    Set<String> sent = unjournalled.inFlight();
    return sent.isEmpty()
        ? sent
        : Sets.intersection(sent, RunHandover.inFlightKeys(state, dependencies.clock().instant()));
  }

  private void handOver(RunState state, Set<String> inFlight, List<RunCommand.Performed> outcomes) {
    RunHandover.continueElsewhere(
        context.getSystem(),
        run,
        new RunCommand.GoOn(inFlight, Optional.of(executors.executing(state, inFlight))),
        outcomes);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> retryEffect(
      RunState state, RunEffect effect) {
    effectRepeater.retry(effect, currentRules(), state);
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onSubscribed(
      RunState state, InternalRunCommand.Subscribed subscribed) {
    dispatcher.onSubscribed(subscribed);
    responder.notifyWaiters(state);
    return Effect().noReply();
  }

  // Deciding

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> flush(PersistedRun persisted) {
    queue.onFlush();
    if (phase.isBatchInProgress()) {
      return Effect().noReply(); // The inputs are decided after the previous batch is stored.
    }
    Optional<String> digest = digest(persisted.state());
    if (digest.isEmpty()) {
      queue.refuseCallers(
          new Refusal.NotFound("There is no run " + run.id() + ".")
              .withCode(ErrorCode.RUN_NOT_FOUND));
      queue.clear();
      return Effect().noReply();
    }
    if (definition.isPresent()) {
      return decideBatch(persisted, definition.get());
    }
    return phase.isLoadInProgress() ? Effect().noReply() : load(persisted, digest.get());
  }

  private Optional<String> digest(RunState state) {
    return state
        .begun()
        .map(RunStartInfo::digest)
        .or(() -> queue.find(RunInput.Start.class).map(start -> start.command().digest()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> load(
      PersistedRun persisted, String digest) {
    // A new run must see everything that was deployed before it started, on any node.
    CompletableFuture<InternalRunCommand.DependenciesLoaded> needed =
        dependencies
            .definitions()
            .byDigest(run.tenant(), digest)
            .thenCombine(
                dependencies.tenantRules().load(run.tenant(), queue.requiredCatalogVersion()),
                InternalRunCommand.DependenciesLoaded::new)
            .toCompletableFuture();
    if (needed.state() == Future.State.SUCCESS) {
      // The node has it cached, which is the usual case.
      return onLoaded(persisted, needed.resultNow());
    }
    phase = phase.loadStarted();
    context.pipeToSelf(
        needed,
        (ready, failure) -> failure == null ? ready : new InternalRunCommand.LoadFailed(failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onLoaded(
      PersistedRun persisted, InternalRunCommand.DependenciesLoaded ready) {
    phase = phase.loadEnded();
    if (!digest(persisted.state()).equals(Optional.of(ready.definition().digest()))) {
      return flush(persisted); // The run has migrated to another definition in the meantime.
    }
    definition = Optional.of(ready.definition());
    if (phase.isBatchInProgress()) {
      return Effect().noReply(); // A batch overtook this load and starts the next batch itself.
    }
    return decideBatch(persisted, ready.definition());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onLoadFailed(Throwable reason) {
    phase = phase.loadEnded();
    memoryPermit.release();
    context.getLog().warn("Run {} could not load its definition, rules or blobs.", run, reason);
    queue.refuseCallers(
        new Refusal.TooBusy(
            "The run's definition, rules or blobs are unavailable. Retry shortly.",
            Duration.ofSeconds(2)));
    // Inputs without a waiting caller stay queued, such as results and the recovery of calls.
    wakeUpTimer.wakeAt(dependencies.clock().instant().plusSeconds(2));
    return Effect().noReply();
  }

  /**
   * Fetches the blobs that a decision needs. They arrive as {@link
   * InternalRunCommand.BlobsFetched}.
   */
  private void fetch(Set<BlobReference> missing) {
    if (!phase.isLoadInProgress()) {
      phase = phase.loadStarted();
      context.pipeToSelf(
          blobCache.fetch(missing),
          (values, failure) ->
              failure == null
                  ? new InternalRunCommand.BlobsFetched(values)
                  : new InternalRunCommand.LoadFailed(failure));
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsFetched(
      PersistedRun persisted, InternalRunCommand.BlobsFetched fetched) {
    phase = phase.loadEnded();
    blobCache.cache(fetched.values());
    return flush(persisted);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> decideBatch(
      PersistedRun persisted, WorkflowDefinition pinned) {
    suspender.apply(persisted.state());
    List<RunInput> inputs = queue.inputs();
    int max = blobCache.batchSize(inputs);
    Set<BlobReference> missing = blobCache.missing(persisted, inputs.subList(0, max));
    long producedBytes =
        dependencies.slowDecisions().isKnownHeavy(pinned.digest(), cpuUsage)
            ? dependencies.interpreter().bounds().limits().maxBatchBytes()
            : 0;
    if (!memoryPermit.tryAcquire(
        producedBytes + missing.stream().mapToLong(BlobReference::bytes).sum())) {
      return Effect().noReply(); // The entity is flushed again once memory is available.
    }
    if (!missing.isEmpty()) {
      fetch(missing);
      return Effect().noReply();
    }
    List<PendingInput> next = queue.first(max);
    Supplier<DecidedBatch> decide = () -> batchProcessor.decide(persisted, pinned, next);
    if (!dependencies.slowDecisions().shouldOffload(pinned.digest(), cpuUsage)) {
      return onDecided(
          persisted, dependencies.slowDecisions().runInline(pinned.digest(), cpuUsage, decide));
    }
    phase = phase.decisionStarted();
    context.pipeToSelf(
        dependencies.slowDecisions().decide(run.tenant(), pinned.digest(), cpuUsage, decide),
        (decided, failure) ->
            failure == null
                ? new InternalRunCommand.BatchDecided(decided)
                : new InternalRunCommand.DecisionFailed(failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onDecisionFailed(Throwable reason) {
    if (reason instanceof Error error) {
      throw error; // This ends the process, as it would have on the actor's own thread.
    }
    throw new IllegalStateException("An event batch could not be decided.", reason);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onDecided(
      PersistedRun persisted, DecidedBatch decided) {
    phase = phase.decisionEnded();
    queue.removeFirst(decided.handled().size());
    if (decided.written().isEmpty()) {
      markJournalled(decided.handled());
      return Effect()
          .none()
          .thenRun(
              (PersistedRun updated) -> {
                afterBatch(persisted, updated, decided.rules(), List.of(), decided.replies());
                startNextBatch(decided.hasMoreWork());
              })
          .thenNoReply();
    }
    RunBlobCache.PreparedRow written = decided.written().get();
    if (written.newBlobs().isEmpty()) {
      return persist(persisted, decided, written);
    }
    phase = phase.storeStarted(decided);
    return storeBlobs();
  }

  /** Starts the next batch for unfinished work or for inputs that arrived in the meantime. */
  private void startNextBatch(boolean unfinished) {
    blobCache.trim();
    memoryPermit.release();
    if (unfinished) {
      queue.add(new RunInput.Tick());
    } else {
      queue.requestFlush();
    }
  }

  /** Stores the blobs before the batch that refers to them. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> storeBlobs() {
    if (phase instanceof BatchPhase.Storing storing) {
      context.pipeToSelf(
          blobCache.store(storing.batch().written().orElseThrow().newBlobs()),
          (_, failure) -> new InternalRunCommand.BlobsStored(Optional.ofNullable(failure)));
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsStored(
      PersistedRun persisted, Optional<Throwable> failure) {
    if (failure.isPresent()) {
      context.getLog().warn("Run {} could not store a blob and will retry.", run, failure.get());
      timers.startSingleTimer(
          STORE_TIMER, new InternalRunCommand.RetryBlobStore(), Duration.ofSeconds(2));
      return Effect().noReply();
    }
    if (!(phase instanceof BatchPhase.Storing storing)) {
      throw new IllegalStateException("Blobs were stored, but no event batch waits for them.");
    }
    DecidedBatch decided = storing.batch();
    RunBlobCache.PreparedRow written = decided.written().orElseThrow();
    blobCache.onBlobsStored(written.newBlobs());
    return persist(persisted, decided, written);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persist(
      PersistedRun persisted, DecidedBatch decided, RunBlobCache.PreparedRow written) {
    List<RunEvent> events = written.row().batch().facts();
    TenantRules rules = decided.rules();
    recent.add(persistenceId().id(), lastSequenceNumber(context) + 1, written.row());
    // Without blobs, the decided state is exactly the state after the row.
    Optional<RunState> result =
        !persisted.claimed() && written.row().batch().claims().isEmpty()
            ? Optional.of(decided.state())
            : Optional.empty();
    phase = phase.writeStarted(written.row(), result);
    Optional<List<RunEffect>> derivedEffects =
        result.map(after -> RunEffectDeriver.of(run, rules, events, persisted.state(), after));
    derivedEffects.ifPresent(effects -> dispatcher.prefetchQuota(effects, rules));
    return Effect()
        .persist(written.row())
        .thenRun(
            (PersistedRun updated) -> {
              phase = phase.writeEnded();
              dispatcher.onBatchWritten();
              markJournalled(decided.handled());
              blobCache.onBatchStored(
                  updated, decided.state(), RunViews.status(decided.state()) != RunStatus.RUNNING);
              derivedEffects
                  .orElseGet(
                      () ->
                          RunEffectDeriver.of(
                              run, rules, events, persisted.state(), updated.state()))
                  .forEach(effect -> execute(effect, updated.claimed()));
              afterBatch(persisted, updated, rules, events, decided.replies());
              RunTelemetry.record(run, persisted.state(), written.row().batch(), updated.state());
              memoryMonitor
                  .afterBatch(decided.state(), updated.state(), decided.weight())
                  .ifPresent(reason -> queue.add(reason));
              startNextBatch(decided.hasMoreWork());
            })
        .thenNoReply();
  }

  private void markJournalled(List<RunInput> handled) {
    for (RunInput input : handled) {
      if (input instanceof RunInput.Performed pending) {
        unjournalled.markJournalled(pending.key(), pending.attempt());
      }
    }
  }

  // Starting

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> start(
      PersistedRun persisted, RunCommand.Start request, Optional<InheritedCalls> inherited) {
    if (request.settled()) {
      responder.deferUntilSettled(request.replyTo());
    }
    return submit(
        persisted,
        new RunInput.Start(
            request.order(), SecretTagGenerator.generate(), Optional.empty(), inherited),
        Optional.of(request.replyTo()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> readPredecessor(
      RunCommand.Start request) {
    responder.onReadStarted(request.replyTo());
    context.pipeToSelf(
        new ReplacedChildReader(run, dependencies).read(request.order()),
        (found, failure) ->
            new InternalRunCommand.PredecessorRead(
                request, Optional.ofNullable(found), Optional.ofNullable(failure)));
    return Effect().noReply();
  }

  /**
   * Starts the run once the child that it replaces has ended. Until then, its parent asks again.
   */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onPredecessorRead(
      PersistedRun persisted, InternalRunCommand.PredecessorRead read) {
    ActorRef<RunReply> replyTo = read.command().replyTo();
    if (read.failure().isPresent()) {
      return onReadFailed(replyTo, read.failure().get());
    }
    responder.onReadEnded(replyTo);
    ReplacedChildReader.Predecessor found = read.found().orElseThrow();
    return found.ended()
        ? start(persisted, read.command(), found.calls())
        : refuse(
            replyTo,
            new Refusal.TooBusy(
                "The run that this run replaces has not ended. Retry shortly.",
                Duration.ofSeconds(2)));
  }

  // Migration and forks

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> migrate(
      PersistedRun persisted, RunCommand.Migrate request, RunMigrator.Step step) {
    responder.onReadEnded(request.replyTo());
    return switch (step) {
      case RunMigrator.Step.Refuse(Refusal refusal) -> refuse(request.replyTo(), refusal);
      case RunMigrator.Step.Await await -> {
        responder.onReadStarted(request.replyTo());
        context.pipeToSelf(
            await.check(),
            (checked, failure) ->
                failure == null
                    ? checked
                    : new InternalRunCommand.MigrationCheckFailed(request, failure));
        yield Effect().noReply();
      }
      case RunMigrator.Step.KeepDefinition _ ->
          Effect().reply(request.replyTo(), responder.viewReply(persisted.state()));
      case RunMigrator.Step.Write write -> persistMigration(persisted, write, request.replyTo());
    };
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persistMigration(
      PersistedRun persisted, RunMigrator.Step.Write write, ActorRef<RunReply> replyTo) {
    Instant now = dependencies.clock().instant();
    RunState state = persisted.state().after(write.event(), now);
    return Effect()
        .persist(
            cipher.encrypt(
                batchProcessor.newBatch(persisted, List.of(write.event()), state, now), false))
        .thenRun((PersistedRun _) -> definition = Optional.of(write.definition()))
        .thenReply(replyTo, (PersistedRun updated) -> responder.viewReply(updated.state()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onForkSourceRead(
      PersistedRun persisted, InternalRunCommand.ForkSourceRead source) {
    return fork(persisted, source.command(), () -> forker.onSourceRead(persisted, source));
  }

  /** Takes the next step of a fork. Another request can take the run's id between any two steps. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> fork(
      PersistedRun persisted, RunCommand.Fork request, Supplier<RunForker.Step> nextStep) {
    responder.onReadEnded(request.replyTo());
    if (persisted.state().begun().isPresent() || !queue.isEmpty() || suspender.isPending()) {
      return refuse(request.replyTo(), RunForker.idConflict());
    }
    return switch (nextStep.get()) {
      case RunForker.Step.Refuse(Refusal refusal) -> refuse(request.replyTo(), refusal);
      case RunForker.Step.Await await -> {
        responder.onReadStarted(request.replyTo());
        context.pipeToSelf(
            await.result(),
            (result, failure) ->
                failure == null
                    ? result
                    : new InternalRunCommand.ForkSourceFailed(request, failure));
        yield Effect().noReply();
      }
      case RunForker.Step.Write write -> persistFork(persisted, write.copy());
    };
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persistFork(
      PersistedRun persisted, InternalRunCommand.WriteFork copy) {
    TenantRules rules = currentRules();
    return Effect()
        .persist(copy.rows())
        .thenRun(
            (PersistedRun updated) -> {
              definition = Optional.of(copy.definition());
              blobCache.clear();
              // Start from an empty state, so that no work of the source run is cancelled.
              RunEffectDeriver.of(run, rules, copy.events(), RunState.UNSTARTED, updated.state())
                  .forEach(dispatcher::execute);
              afterBatch(persisted, updated, rules, List.of(), List.of());
              if (copy.unfinished()) {
                queue.add(new RunInput.Tick());
              }
            })
        .thenReply(
            copy.command().replyTo(),
            (PersistedRun updated) -> responder.viewReply(updated.state()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> refuse(
      ActorRef<RunReply> replyTo, Refusal reason) {
    return Effect().reply(replyTo, new RunReply.Refused(reason));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onReadFailed(
      ActorRef<RunReply> replyTo, Throwable reason) {
    responder.onReadEnded(replyTo);
    context.getLog().warn("Run {} could not read a journal or a definition.", run, reason);
    return refuse(
        replyTo,
        new Refusal.TooBusy(
            "The run's journal or definition is unavailable. Retry shortly.",
            Duration.ofSeconds(2)));
  }

  // Effects, timers and passivation

  private void execute(RunEffect effect, boolean claimed) {
    if (claimed) {
      dispatcher.execute(effect);
    } else {
      dispatcher.execute(effect, effect); // The run has no blobs to resolve.
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> execute(
      InternalRunCommand.ExecuteEffect act) {
    if (act.resolved().equals(act.effect())) {
      dispatcher.execute(act.effect());
    } else {
      dispatcher.execute(act.resolved(), act.effect());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> executeLater(
      InternalRunCommand.EffectBlobsUnavailable act) {
    dispatcher.executeLater(act.effect());
    return Effect().noReply();
  }

  private void afterBatch(
      PersistedRun before,
      PersistedRun persisted,
      TenantRules rules,
      List<RunEvent> events,
      List<RunResponder.PendingReply> replies) {
    if (!suspender.onBatchEnded(events, persisted.state(), lastSequenceNumber(context))) {
      passivation.request();
    }
    effectRepeater.repeatIfRecovered(rules, persisted.state());
    responder.replyToBatch(replies, before.state(), events, persisted.state());
    followers.notifyOf(persisted.state());
    effectRepeater.pollForThaw(rules, persisted.state());
    DueTimes.nextDueTime(persisted.state()).ifPresent(wakeUpTimer::wakeAt);
    if (!events.isEmpty() && !isActive(persisted.state()) && queue.isEmpty()) {
      // The run has ended. A later reader recovers it from its journal.
      blobCache.clear();
      passivation.requestAfterEnd();
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onTimer(PersistedRun persisted) {
    wakeUpTimer.onFired();
    return submit(persisted, new RunInput.Tick(), Optional.empty());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> await(
      RunState state, ActorRef<RunReply> replyTo) {
    if ((state.begun().isEmpty() && queue.isEmpty() && !phase.isBatchInProgress())
        || responder.isSettled(state)) {
      return Effect().reply(replyTo, responder.viewReply(state));
    }
    responder.await(replyTo);
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onIdle(RunState state) {
    boolean quiet = passivation.isQuiet();
    passivation.startIdleTimer();
    if (!quiet || phase.isBatchInProgress() || responder.isReadInProgress()) {
      return Effect().noReply();
    }
    blobCache.clear();
    if (queue.isEmpty() && !hasTimerSoon(state) && !isBusy(state)) {
      passivation.request();
    }
    return Effect().noReply();
  }

  /**
   * Handles an eviction. A waiting run loses nothing by passivating, because its timers are also in
   * the database.
   */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onEvicted(
      RunState state, RunInput.MemoryExceeded reason) {
    if (!memoryMonitor.stillHolds(state, reason.bytes())) {
      return Effect().noReply();
    }
    if (isBusy(state)) {
      if (RunMemoryMonitor.canFault(state)) {
        queue.add(reason);
      }
    } else if (phase.isBatchInProgress() || !queue.isEmpty() || responder.isReadInProgress()) {
      // The work in progress determines which case applies.
      timers.startSingleTimer(
          EVICT_TIMER, new InternalRunCommand.Evicted(reason), EVICT_RETRY_INTERVAL);
    } else {
      passivation.request();
    }
    return Effect().noReply();
  }

  private TenantRules currentRules() {
    return dependencies.tenantRules().current(run.tenant());
  }

  private boolean hasTimerSoon(RunState state) {
    return DueTimes.nextDueTime(state)
        .map(
            at ->
                at.isBefore(
                    dependencies.clock().instant().plus(dependencies.settings().keepAwake())))
        .orElse(false);
  }

  /**
   * A suspended run with a call in flight is busy too, because passivation would make the outcome
   * unknown.
   */
  private boolean isBusy(RunState state) {
    return state.phase() instanceof RunPhase.Frozen
        || RunViews.status(state) == RunStatus.RUNNING
        || !RunHandover.inFlightKeys(state, dependencies.clock().instant()).isEmpty();
  }
}
