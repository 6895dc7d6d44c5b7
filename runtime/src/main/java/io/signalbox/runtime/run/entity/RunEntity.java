package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.cluster.FreshEntityIds;
import io.signalbox.protocol.support.cluster.LocalShards;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.run.effect.RunEffectDeriver;
import io.signalbox.runtime.run.entity.BatchProcessor.DecidedBatch;
import io.signalbox.runtime.run.entity.BatchProcessor.PendingInput;
import io.signalbox.runtime.run.interpreter.FreezeRules;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
 * <p>One batch is in progress at a time, and it goes through these steps:
 *
 * <ol>
 *   <li>Each command is queued as a {@link RunInput}. A message to itself ({@link
 *       InternalRunCommand.Flush}) closes the batch.
 *   <li>The entity loads the definition and the tenant's rules ({@link InternalRunCommand.Ready}),
 *       and any blobs ({@link InternalRunCommand.Fetched}).
 *   <li>The interpreter, a pure function, turns the state and the inputs into events.
 *   <li>Large values are stored as blobs ({@link InternalRunCommand.Stored}), and then the row that
 *       refers to them.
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
  private static final String DUE = "due";
  private static final String STORE = "store";
  private static final String IDLE = "idle";
  private static final String THAW = "thaw";
  private static final String EVICT = "evict";
  private static final String LEAVE = "leave";

  /** Pekko's scheduler accepts at most 248 days, so a later timer is set in several steps. */
  private static final Duration MAX_TIMER_DELAY = Duration.ofDays(1);

  /** How often, and how many times, a stopping run checks whether all replies have been sent. */
  private static final Duration STOP_POLL_INTERVAL = Duration.ofMillis(20);

  private static final int MAX_STOP_POLLS = 100;

  /** This is twice as often as the rules are refreshed. */
  private static final Duration THAW_POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * The state and the digest of the last stored row.
   *
   * @param claimed whether the run ever had a value stored as a blob; its state then holds blob
   *     references
   */
  public record PersistedRun(RunState state, String head, boolean claimed) {}

  /**
   * A row that is being written and the state that it leads to, so that it is not applied twice.
   */
  private record AppliedRow(JournalRow<RunEventBatch> row, RunState state) {}

  private static final RunSnapshotSerializer SNAPSHOTS = new RunSnapshotSerializer();

  private final RunId run;
  private final RunDependencies dependencies;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final EffectDispatcher dispatcher;
  private final RunResponder responder;
  private final RunHistoryReader historyReader;
  private final CallFollowers followers;
  private final RecentRowCache recent;
  private final RunBlobCache blobCache;
  private final RunMemoryMonitor memoryMonitor;
  private final DecisionMemoryLimiter.Permit memoryPermit;
  private final BatchProcessor batchProcessor;
  private final EntityEncryption cipher;
  private final UnjournalledCalls.RunCalls unjournalled;
  private final List<PendingInput> queue = new ArrayList<>();
  private Optional<WorkflowDefinition> definition = Optional.empty();
  private Optional<DecidedBatch> storing = Optional.empty();
  private boolean flushing;
  private final SlowDecisionExecutor.CpuUsage cpuUsage = new SlowDecisionExecutor.CpuUsage();
  private boolean deciding;
  private boolean receivedMessage;
  private boolean frozen;
  private boolean loading;
  private boolean effectsRepeated = true;
  private boolean passivating;
  private int stopPolls;
  private Optional<AppliedRow> applied = Optional.empty();
  private Optional<Instant> timerDue = Optional.empty();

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
    this.shard = shard;
    registerShard();
    this.unjournalled = UnjournalledCalls.of(Adapter.toClassic(context.getSystem())).open(run);
    this.dispatcher = new EffectDispatcher(run, dependencies, context, timers, unjournalled);
    this.historyReader = new RunHistoryReader(run, dependencies);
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
    return (persisted, stored) -> {
      JournalRow<RunEventBatch> row = cipher.decrypt(stored, RunEventBatch.class);
      return new PersistedRun(
          appliedState(row).orElseGet(() -> persisted.state().after(row.batch())),
          row.digest(),
          persisted.claimed() || row.batch().claims().isPresent());
    };
  }

  private Optional<RunState> appliedState(JournalRow<RunEventBatch> row) {
    return applied.filter(f -> f.row() == row).map(AppliedRow::state);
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
        return ((RunSnapshot) cipher.decrypt(from, SNAPSHOTS)).toPersistedRun();
      }
    };
  }

  @Override
  public SignalHandler<PersistedRun> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            persisted -> {
              startIdleTimer(dependencies.settings().idle());
              memoryMonitor.measure(
                  persisted.state()); // This also counts an ended run that is only being read.
              if (isActive(persisted.state())) {
                effectsRepeated = false;
                if (dependencies.crashLoopDetector().isSuspect(run)) {
                  dependencies.crashLoopDetector().forget(run);
                  enqueue(suspendAfterCrashes(), Optional.empty());
                }
                unjournalled.outcomes().forEach(it -> enqueue(performed(it), Optional.empty()));
                enqueue(new RunInput.Recovered(unjournalled.inFlight()), Optional.empty());
              }
            })
        .onSignal(PreRestart.instance(), _ -> release())
        .onSignal(
            PostStop.instance(),
            _ -> {
              release();
              unjournalled.close();
            })
        .build();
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

  private static RunInput performed(RunCommand.Performed c) {
    return new RunInput.Performed(c.key(), c.attempt(), c.outcome(), c.guarded());
  }

  private static boolean isActive(RunState state) {
    return state.phase() instanceof RunPhase.Running
        || state.phase() instanceof RunPhase.Suspended
        || state.phase() instanceof RunPhase.Frozen
        || state.census().children() > 0;
  }

  @Override
  public CommandHandlerWithReply<RunCommand, JournalRow<RunEventBatch>, PersistedRun>
      commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> handle(
      PersistedRun persisted, RunCommand command) {
    receivedMessage |= !(command instanceof InternalRunCommand.Idle);
    return switch (command) {
      case RunCommand.Start c -> {
        if (c.settled()) {
          responder.deferUntilSettled(c.replyTo());
        }
        yield submit(
            persisted,
            new RunInput.Start(c.order(), SecretTagGenerator.generate()),
            Optional.of(c.replyTo()));
      }
      case RunCommand.Control c ->
          submit(
              persisted,
              new RunInput.Control(c.verb(), c.by(), c.reason(), c.task()),
              Optional.of(c.replyTo()));
      case RunCommand.Resolve c ->
          submit(
              persisted,
              new RunInput.Resolved(
                  c.task(), c.call(), c.outcome(), c.result(), c.reason(), c.by()),
              Optional.of(c.replyTo()));
      case RunCommand.Decide c ->
          submit(
              persisted,
              new RunInput.Decided(
                  c.approvalId(),
                  c.decision(),
                  c.by(),
                  c.reason(),
                  c.arguments(),
                  c.argumentsHash(),
                  c.via()),
              Optional.of(c.replyTo()));
      case RunCommand.Handle c ->
          submit(
              persisted,
              new RunInput.Handled(c.approvalId(), c.how(), c.by(), c.to(), c.reason()),
              Optional.of(c.replyTo()));
      case RunCommand.Deliver c -> deliver(persisted, c);
      case RunCommand.Performed c -> submit(persisted, performed(c), Optional.empty());
      case RunCommand.Noticed c ->
          submit(persisted, new RunInput.GuardrailFindings(c.key(), c.guarded()), Optional.empty());
      case RunCommand.RequestTool c -> onToolRequest(persisted, c);
      case RunCommand.Drive c ->
          submit(
              persisted,
              new RunInput.JobRequested(c.wish(), c.by(), c.process(), c.ticket()),
              Optional.of(c.replyTo()));
      case RunCommand.Follow c -> {
        followers.follow(c, persisted.state());
        yield Effect().noReply();
      }
      case RunCommand.Said c -> {
        followers.onModelOutput(c, persisted.state());
        yield Effect().noReply();
      }
      case RunCommand.Get c -> Effect().reply(c.replyTo(), responder.viewReply(persisted.state()));
      case RunCommand.Shares c ->
          Effect()
              .reply(
                  c.replyTo(),
                  ConversationProgress.share(run, persisted.state(), c.conversation()));
      case RunCommand.GetApproval c ->
          Effect().reply(c.replyTo(), responder.approval(persisted.state(), c.approvalId()));
      case RunCommand.Await c -> await(persisted.state(), c.replyTo());
      case RunCommand.Wake c -> wake(persisted.state(), c.seenAt());
      case RunCommand.GoOn c -> proceed(c);
      case RunCommand.Migrate c -> migrate(persisted.state(), c);
      case RunCommand.Fork c -> fork(persisted.state(), c);
      case InternalRunCommand.Checked c -> onMigrationChecked(persisted, c);
      case InternalRunCommand.Unchecked c -> onReadFailed(c.order().replyTo(), c.why());
      case InternalRunCommand.Copied c -> onForkSourceRead(persisted, c);
      case InternalRunCommand.CopiedWhole c -> {
        blobCache.cache(c.values());
        yield onForkSourceRead(persisted, c.copied());
      }
      case InternalRunCommand.Copy c -> persistFork(persisted, c);
      case InternalRunCommand.Uncopied c -> onReadFailed(c.order().replyTo(), c.why());
      case InternalRunCommand.Due _ -> onTimer(persisted);
      case InternalRunCommand.Flush _ -> flush(persisted);
      case InternalRunCommand.Ready c -> onLoaded(persisted, c);
      case InternalRunCommand.NotReady c -> onLoadFailed(c.why());
      case InternalRunCommand.Fetched c -> onBlobsFetched(persisted, c);
      case InternalRunCommand.Reached c -> onDecided(persisted, c.decided());
      case InternalRunCommand.Broken c -> onDecisionFailed(c.why());
      case InternalRunCommand.Stored c -> onBlobsStored(persisted, c.failure());
      case InternalRunCommand.StoreAgain _ -> storeBlobs();
      case InternalRunCommand.Act c -> execute(c);
      case InternalRunCommand.ActLater c -> executeLater(c);
      case InternalRunCommand.Again c -> retryEffect(persisted.state(), c.effect());
      case InternalRunCommand.AgainLater c -> {
        timers.startSingleTimer(c.key(), new InternalRunCommand.Again(c.effect()), c.pause());
        yield Effect().noReply();
      }
      case InternalRunCommand.Subscribed c -> onSubscribed(persisted.state(), c);
      case InternalRunCommand.ChildFound c ->
          submit(
              persisted,
              new RunInput.ChildFound(
                  c.key(),
                  c.workflow().map(DefinitionCache.ResolvedVersion::ref),
                  c.workflow().map(DefinitionCache.ResolvedVersion::digest).orElse("")),
              Optional.empty());
      case InternalRunCommand.ChildGone c ->
          submit(persisted, new RunInput.ChildStopped(c.key(), c.how()), Optional.empty());
      case InternalRunCommand.Noted _ -> Effect().noReply();
      case InternalRunCommand.Evicted c -> onEvicted(persisted.state(), c.why());
      case InternalRunCommand.Idle _ -> onIdle(persisted.state());
      case InternalRunCommand.Stop _ -> leave(persisted.state());
      default -> throw new IllegalArgumentException("Unknown run command: " + command.getClass());
    };
  }

  // Receiving inputs

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> submit(
      PersistedRun persisted, RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    if (queue.isEmpty()
        && !flushing
        && !isBatchInProgress()
        && persisted.state().census().awaitsAtMostOneAnswer()) {
      queue.add(new PendingInput(input, replyTo));
      return flush(persisted);
    }
    enqueue(input, replyTo);
    return Effect().noReply();
  }

  /**
   * Queues an input. Inputs that arrive before the flush are decided in one batch, and later ones
   * form the next.
   */
  private void enqueue(RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    if (replyTo.isPresent() && queue.size() >= dependencies.settings().maxArrived()) {
      // Only requests that can be retried are refused. Call outcomes are bounded by the calls in
      // flight.
      replyTo
          .get()
          .tell(
              new RunReply.Refused(
                  new Refusal.TooBusy(
                          "The run has too many pending requests. Retry shortly.",
                          Duration.ofSeconds(1))
                      .withCode(ErrorCode.OVERLOADED)));
      return;
    }
    queue.add(new PendingInput(input, replyTo));
    if (!flushing) {
      flushing = true;
      context.getSelf().tell(new InternalRunCommand.Flush());
    }
  }

  /**
   * Delivers an event. If another node has written to the journal, the subscription may be newer
   * than this state.
   */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> deliver(
      PersistedRun persisted, RunCommand.Deliver c) {
    if (ListenEventApplier.isAhead(c.subscription(), persisted.state())) {
      passivate();
      return Effect()
          .reply(
              c.replyTo(),
              new RunReply.Refused(
                  new Refusal.TooBusy(
                      "The run is reloading its journal. Retry shortly.", Duration.ofSeconds(1))));
    }
    return submit(
        persisted, new RunInput.Delivered(c.subscription(), c.event()), Optional.of(c.replyTo()));
  }

  /** A tool call that is already settled is answered at once, without an event batch. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onToolRequest(
      PersistedRun persisted, RunCommand.RequestTool c) {
    RunEffectDeriver.abandonOrphan(persisted.state(), c.session(), c.agentKey())
        .ifPresent(dispatcher::execute);
    persisted.state().live().values().stream()
        .filter(
            execution ->
                execution
                    .asked()
                    .map(q -> q.callId().equals(c.callId()) && q.session().equals(c.session()))
                    .orElse(false))
        .flatMap(
            execution ->
                RunEffectDeriver.answerAgent(
                    run,
                    dependencies.rulebooks().current(run.tenant()),
                    execution.id(),
                    persisted.state())
                    .stream())
        .forEach(dispatcher::execute);
    return submit(
        persisted,
        new RunInput.ToolRequested(
            c.session(), c.agentKey(), c.callId(), c.tool(), c.arguments(), c.memory()),
        Optional.empty());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> wake(RunState state, long seenAt) {
    boolean stale = lastSequenceNumber(context) > seenAt;
    if (!stale && isActive(state)) {
      definition.ifPresent(_ -> repeatPendingEffects(state));
      enqueue(new RunInput.Tick(), Optional.empty());
    }
    return Effect().noReply();
  }

  /** Applies a handover before the in-flight calls are decided. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> proceed(RunCommand.GoOn c) {
    c.underWay().forEach(unjournalled::markSent);
    queue.replaceAll(
        pending ->
            pending.input() instanceof RunInput.Recovered
                ? new PendingInput(new RunInput.Recovered(c.underWay()), pending.replyTo())
                : pending);
    return Effect().noReply();
  }

  /** Returns whether a caller waits for the result of a batch in progress. */
  private boolean hasPendingReplies() {
    return queue.stream().anyMatch(pending -> pending.replyTo().isPresent())
        || storing.filter(decided -> !decided.owed().isEmpty()).isPresent();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> leave(RunState state) {
    if (hasPendingReplies() && stopPolls < MAX_STOP_POLLS) {
      stopPolls++;
      timers.startSingleTimer(LEAVE, new InternalRunCommand.Stop(), STOP_POLL_INTERVAL);
      return Effect().noReply();
    }
    List<RunCommand.Performed> remaining = unjournalled.close();
    if (!passivating
        && isActive(state)
        && (hasTimerSoon(state) || isBusy(state) || !remaining.isEmpty())) {
      Set<String> inFlight =
          queue.stream()
              .flatMap(
                  pending ->
                      pending.input() instanceof RunInput.Recovered r
                          ? Stream.of(r.underWay())
                          : Stream.empty())
              .findFirst()
              .orElseGet(() -> RunHandover.inFlightKeys(state, dependencies.clock().instant()));
      RunHandover.continueElsewhere(context.getSystem(), run, inFlight, remaining);
    }
    return Effect().stop().thenNoReply();
  }

  private void repeatPendingEffects(RunState state) {
    RunEffectDeriver.pending(run, dependencies.rulebooks().current(run.tenant()), state)
        .forEach(dispatcher::execute);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> retryEffect(
      RunState state, RunEffect effect) {
    if (RunEffectDeriver.pending(run, dependencies.rulebooks().current(run.tenant()), state)
        .contains(effect)) {
      dispatcher.execute(effect);
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onSubscribed(
      RunState state, InternalRunCommand.Subscribed s) {
    dispatcher.onSubscribed(s);
    responder.notifyWaiters(state);
    return Effect().noReply();
  }

  // Deciding

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> flush(PersistedRun persisted) {
    flushing = false;
    if (isBatchInProgress()) {
      return Effect().noReply(); // The inputs are decided after the previous batch is stored.
    }
    Optional<String> digest = digest(persisted.state());
    if (digest.isEmpty()) {
      answerAll(
          new RunReply.Refused(
              new Refusal.NotFound("There is no run " + run.id() + ".")
                  .withCode(ErrorCode.RUN_NOT_FOUND)));
      queue.clear();
      return Effect().noReply();
    }
    if (definition.isPresent()) {
      return decideBatch(persisted, definition.get());
    }
    return loading ? Effect().noReply() : load(persisted, digest.get());
  }

  /** Returns whether a batch is in progress that is not yet in the journal. */
  private boolean isBatchInProgress() {
    return deciding || storing.isPresent();
  }

  private Optional<String> digest(RunState state) {
    return state
        .begun()
        .map(RunStartInfo::digest)
        .or(
            () ->
                queue.stream()
                    .flatMap(
                        pending ->
                            pending.input() instanceof RunInput.Start s
                                ? Optional.of(s.order().digest()).stream()
                                : Optional.<String>empty().stream())
                    .findFirst());
  }

  /** A new run must see everything that was deployed before it started, on any node. */
  private long requiredCatalogVersion() {
    return queue.stream()
        .flatMap(
            pending ->
                pending.input() instanceof RunInput.Start s
                    ? s.order().catalog().stream()
                    : Optional.<Long>empty().stream())
        .findFirst()
        .orElse(0L);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> load(
      PersistedRun persisted, String digest) {
    CompletableFuture<InternalRunCommand.Ready> needed =
        dependencies
            .definitions()
            .byDigest(run.tenant(), digest)
            .thenCombine(
                dependencies.rulebooks().load(run.tenant(), requiredCatalogVersion()),
                InternalRunCommand.Ready::new)
            .toCompletableFuture();
    if (needed.state() == Future.State.SUCCESS) {
      return onLoaded(
          persisted, needed.resultNow()); // The node has it cached, which is the usual case.
    }
    loading = true;
    context.pipeToSelf(
        needed,
        (ready, failure) -> failure == null ? ready : new InternalRunCommand.NotReady(failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onLoaded(
      PersistedRun persisted, InternalRunCommand.Ready ready) {
    loading = false;
    if (!digest(persisted.state()).equals(Optional.of(ready.definition().digest()))) {
      return flush(persisted); // The run has migrated to another definition in the meantime.
    }
    definition = Optional.of(ready.definition());
    return decideBatch(persisted, ready.definition());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onLoadFailed(Throwable reason) {
    loading = false;
    memoryPermit.release();
    context.getLog().warn("Run {} could not load its definition, rules or blobs.", run, reason);
    answerAll(
        new RunReply.Refused(
            new Refusal.TooBusy(
                "The run's definition, rules or blobs are unavailable. Retry shortly.",
                Duration.ofSeconds(2))));
    // Inputs without a waiting caller stay queued, such as results and the recovery of calls.
    wakeAt(dependencies.clock().instant().plusSeconds(2));
    return Effect().noReply();
  }

  private void answerAll(RunReply reply) {
    queue.forEach(pending -> pending.replyTo().ifPresent(to -> to.tell(reply)));
    queue.removeIf(pending -> pending.replyTo().isPresent());
  }

  /** Fetches the blobs that a decision needs. They arrive as {@link InternalRunCommand.Fetched}. */
  private void fetch(Set<BlobReference> missing) {
    if (!loading) {
      loading = true;
      context.pipeToSelf(
          blobCache.fetch(missing),
          (values, failure) ->
              failure == null
                  ? new InternalRunCommand.Fetched(values)
                  : new InternalRunCommand.NotReady(failure));
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsFetched(
      PersistedRun persisted, InternalRunCommand.Fetched fetched) {
    loading = false;
    blobCache.cache(fetched.values());
    return flush(persisted);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> decideBatch(
      PersistedRun persisted, WorkflowDefinition pinned) {
    List<RunInput> inputs = queue.stream().map(PendingInput::input).toList();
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
    List<PendingInput> next = List.copyOf(queue.subList(0, max));
    Supplier<DecidedBatch> decide = () -> batchProcessor.decide(persisted, pinned, next);
    if (!dependencies.slowDecisions().shouldOffload(pinned.digest(), cpuUsage)) {
      return onDecided(
          persisted, dependencies.slowDecisions().runInline(pinned.digest(), cpuUsage, decide));
    }
    deciding = true;
    context.pipeToSelf(
        dependencies.slowDecisions().decide(run.tenant(), pinned.digest(), cpuUsage, decide),
        (decided, failure) ->
            failure == null
                ? new InternalRunCommand.Reached(decided)
                : new InternalRunCommand.Broken(failure));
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
    deciding = false;
    queue.subList(0, decided.heeded().size()).clear();
    if (decided.written().isEmpty()) {
      markJournalled(decided.heeded());
      return Effect()
          .none()
          .thenRun(
              (PersistedRun updated) -> {
                afterBatch(persisted, updated, decided.rules(), List.of(), decided.owed());
                proceed(decided.goOn());
              })
          .thenNoReply();
    }
    RunBlobCache.PreparedRow written = decided.written().get();
    if (!persisted.claimed() && written.row().batch().claims().isEmpty()) {
      // Without blobs, the decided state is exactly what the row leads to.
      applied = Optional.of(new AppliedRow(written.row(), decided.state()));
    }
    if (written.keep().isEmpty()) {
      return persist(persisted, decided, written);
    }
    storing = Optional.of(decided);
    return storeBlobs();
  }

  /** Starts the next batch for unfinished work or for inputs that arrived in the meantime. */
  private void proceed(boolean unfinished) {
    blobCache.trim();
    memoryPermit.release();
    if (unfinished) {
      enqueue(new RunInput.Tick(), Optional.empty());
    } else if (!queue.isEmpty() && !flushing) {
      flushing = true;
      context.getSelf().tell(new InternalRunCommand.Flush());
    }
  }

  /** Stores the blobs before the batch that refers to them. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> storeBlobs() {
    storing
        .flatMap(DecidedBatch::written)
        .ifPresent(
            written ->
                context.pipeToSelf(
                    blobCache.store(written.keep()),
                    (_, failure) -> new InternalRunCommand.Stored(Optional.ofNullable(failure))));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onBlobsStored(
      PersistedRun persisted, Optional<Throwable> failure) {
    if (failure.isPresent()) {
      context.getLog().warn("Run {} could not store a blob and will retry.", run, failure.get());
      timers.startSingleTimer(STORE, new InternalRunCommand.StoreAgain(), Duration.ofSeconds(2));
      return Effect().noReply();
    }
    DecidedBatch decided = storing.orElseThrow();
    storing = Optional.empty();
    RunBlobCache.PreparedRow written = decided.written().orElseThrow();
    blobCache.onBlobsStored(written.keep());
    return persist(persisted, decided, written);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persist(
      PersistedRun persisted, DecidedBatch decided, RunBlobCache.PreparedRow written) {
    List<RunEvent> events = written.row().batch().facts();
    TenantRules rules = decided.rules();
    recent.add(persistenceId().id(), lastSequenceNumber(context) + 1, written.row());
    Optional<List<RunEffect>> derivedEffects =
        appliedState(written.row())
            .map(after -> RunEffectDeriver.of(run, rules, events, persisted.state(), after));
    derivedEffects.ifPresent(effects -> dispatcher.prefetchQuota(effects, rules));
    return Effect()
        .persist(written.row())
        .thenRun(
            (PersistedRun updated) -> {
              dispatcher.onBatchWritten();
              markJournalled(decided.heeded());
              blobCache.onBatchStored(
                  updated, decided.state(), RunViews.status(decided.state()) != RunStatus.RUNNING);
              derivedEffects
                  .orElseGet(
                      () ->
                          RunEffectDeriver.of(
                              run, rules, events, persisted.state(), updated.state()))
                  .forEach(effect -> execute(effect, updated.claimed()));
              afterBatch(persisted, updated, rules, events, decided.owed());
              RunTelemetry.record(run, persisted.state(), written.row().batch(), updated.state());
              memoryMonitor
                  .afterBatch(decided.state(), updated.state(), decided.weight())
                  .ifPresent(reason -> enqueue(reason, Optional.empty()));
              proceed(decided.goOn());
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

  // Migration and forks

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> migrate(
      RunState state, RunCommand.Migrate request) {
    Optional<Refusal> refusal = RunHistoryReader.checkMigratable(state, run);
    if (refusal.isPresent()) {
      return refuse(request.replyTo(), refusal.get());
    }
    context.pipeToSelf(
        historyReader.checkMigration(state, request),
        (checked, failure) ->
            failure == null ? checked : new InternalRunCommand.Unchecked(request, failure));
    return Effect().noReply();
  }

  /**
   * Migrates only after the whole journal was checked. Rows written in the meantime are checked
   * first.
   */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onMigrationChecked(
      PersistedRun persisted, InternalRunCommand.Checked c) {
    Optional<Refusal> refusal = RunHistoryReader.checkMigratable(persisted.state(), run);
    if (refusal.isPresent()) {
      return refuse(c.order().replyTo(), refusal.get());
    }
    boolean behind = c.replay().state().nextSeq() != persisted.state().nextSeq();
    if ((behind || isBatchInProgress()) && c.replay().firstMismatch().isEmpty()) {
      if (RunHistoryReader.exceededRounds(c)) {
        return refuse(c.order().replyTo(), RunHistoryReader.cannotCatchUp());
      }
      context.pipeToSelf(
          historyReader.continueCheck(c),
          (checked, failure) ->
              failure == null ? checked : new InternalRunCommand.Unchecked(c.order(), failure));
      return Effect().noReply();
    }
    Optional<Refusal> mismatch = RunHistoryReader.mismatch(c.replay());
    if (mismatch.isPresent()) {
      return refuse(c.order().replyTo(), mismatch.get());
    }
    RunStartInfo startInfo = persisted.state().startInfo();
    if (c.order().dryRun() || startInfo.digest().equals(c.order().digest())) {
      return Effect().reply(c.order().replyTo(), responder.viewReply(persisted.state()));
    }
    RunEvent migrated =
        new RunEvent.RunMigrated(
            c.order().by(),
            startInfo.workflow(),
            startInfo.digest(),
            c.order().workflow(),
            c.order().digest());
    Instant now = dependencies.clock().instant();
    RunState state = persisted.state().after(migrated, now);
    return Effect()
        .persist(
            cipher.encrypt(
                batchProcessor.newBatch(persisted, List.of(migrated), state, now), false))
        .thenRun((PersistedRun _) -> definition = Optional.of(c.replay().definition()))
        .thenReply(
            c.order().replyTo(), (PersistedRun updated) -> responder.viewReply(updated.state()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> fork(
      RunState state, RunCommand.Fork request) {
    if (state.begun().isPresent() || !queue.isEmpty()) {
      return refuse(request.replyTo(), idConflict());
    }
    context.pipeToSelf(
        historyReader.readForkSource(request),
        (copied, failure) ->
            failure == null ? copied : new InternalRunCommand.Uncopied(request, failure));
    return Effect().noReply();
  }

  private static Refusal idConflict() {
    return new Refusal.Conflict("A run with this id was started before.")
        .withCode(ErrorCode.RUN_ALREADY_EXISTS);
  }

  /** The copied rows and the fork's first own row are one write, so a fork is never partial. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onForkSourceRead(
      PersistedRun persisted, InternalRunCommand.Copied c) {
    if (persisted.state().begun().isPresent() || !queue.isEmpty()) {
      return refuse(c.order().replyTo(), idConflict());
    }
    if (c.refusal().isPresent() || c.definition().isEmpty()) {
      return refuse(c.order().replyTo(), c.refusal().orElseGet(RunEntity::idConflict));
    }
    WorkflowDefinition forkDefinition = c.definition().get();
    TenantRules rules = dependencies.rulebooks().current(run.tenant());
    Instant now = dependencies.clock().instant();
    List<JournalRow<RunEventBatch>> rows = new ArrayList<>();
    PersistedRun copy = persisted;
    for (RunEventBatch batch : c.prefix()) {
      RunEventBatch own = RunHistoryReader.copyOf(batch, c.order(), copy.head());
      JournalRow<RunEventBatch> row = cipher.encrypt(own, rows.isEmpty());
      rows.add(row);
      boolean claimed = copy.claimed() || batch.claims().isPresent();
      copy = new PersistedRun(copy.state().after(batch), row.digest(), claimed);
    }
    RunInput forked =
        new RunInput.Forked(
            c.order().order(), c.prefix().getLast().at(), RunHistoryReader.emitted(c.prefix()));
    Set<BlobReference> missing = blobCache.missing(copy, List.of(forked));
    if (!missing.isEmpty()) {
      context.pipeToSelf(
          blobCache.fetch(missing),
          (values, failure) ->
              failure == null
                  ? new InternalRunCommand.CopiedWhole(c, values)
                  : new InternalRunCommand.Uncopied(c.order(), failure));
      return Effect().noReply();
    }
    RunState whole = blobCache.resolve(copy);
    var decision =
        dependencies
            .interpreter()
            .decide(run, forkDefinition, rules, whole, blobCache.resolve(forked), now);
    if (decision.refusal().isPresent()) {
      return refuse(c.order().replyTo(), decision.refusal().get());
    }
    RunState state = whole;
    for (RunEvent event : decision.events()) {
      state = state.after(event, now);
    }
    RunBlobCache.PreparedRow last =
        blobCache.prepareRow(batchProcessor.newBatch(copy, decision.events(), state, now));
    rows.add(last.row());
    InternalRunCommand.Copy ready =
        new InternalRunCommand.Copy(
            c.order(), forkDefinition, rows, decision.events(), decision.unfinished(), last.keep());
    if (last.keep().isEmpty()) {
      return persistFork(persisted, ready);
    }
    // Blobs are stored before the batch that refers to them.
    context.pipeToSelf(
        blobCache.store(last.keep()),
        (_, failure) ->
            failure == null ? ready : new InternalRunCommand.Uncopied(c.order(), failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> persistFork(
      PersistedRun persisted, InternalRunCommand.Copy copy) {
    if (persisted.state().begun().isPresent() || !queue.isEmpty()) {
      return refuse(copy.order().replyTo(), idConflict());
    }
    TenantRules rules = dependencies.rulebooks().current(run.tenant());
    return Effect()
        .persist(copy.rows())
        .thenRun(
            (PersistedRun updated) -> {
              definition = Optional.of(copy.definition());
              blobCache.clear();
              // Start from an empty state, so that no work of the source run is cancelled.
              RunEffectDeriver.of(run, rules, copy.facts(), RunState.UNSTARTED, updated.state())
                  .forEach(dispatcher::execute);
              afterBatch(persisted, updated, rules, List.of(), List.of());
              if (copy.unfinished()) {
                enqueue(new RunInput.Tick(), Optional.empty());
              }
            })
        .thenReply(
            copy.order().replyTo(), (PersistedRun updated) -> responder.viewReply(updated.state()));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> refuse(
      ActorRef<RunReply> replyTo, Refusal reason) {
    return Effect().reply(replyTo, new RunReply.Refused(reason));
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onReadFailed(
      ActorRef<RunReply> replyTo, Throwable reason) {
    context.getLog().warn("Run {} could not read a journal or a definition.", run, reason);
    return refuse(
        replyTo,
        new Refusal.TooBusy(
            "The run's journal or definition is unavailable. Retry shortly.",
            Duration.ofSeconds(2)));
  }

  private void execute(RunEffect effect, boolean claimed) {
    if (claimed) {
      dispatcher.execute(effect);
    } else {
      dispatcher.execute(effect, effect); // The run has no blobs to resolve.
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> execute(InternalRunCommand.Act c) {
    if (c.whole().equals(c.effect())) {
      dispatcher.execute(c.effect());
    } else {
      dispatcher.execute(c.whole(), c.effect());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> executeLater(
      InternalRunCommand.ActLater c) {
    dispatcher.executeLater(c.effect());
    return Effect().noReply();
  }

  private void afterBatch(
      PersistedRun before,
      PersistedRun persisted,
      TenantRules rules,
      List<RunEvent> events,
      List<RunResponder.PendingReply> replies) {
    if (!effectsRepeated) {
      effectsRepeated = true;
      RunEffectDeriver.pending(run, rules, persisted.state()).forEach(dispatcher::execute);
    }
    responder.replyToBatch(replies, before.state(), events, persisted.state());
    followers.notifyOf(persisted.state());
    pollForThaw(rules, persisted.state());
    DueTimes.nextDueTime(persisted.state()).ifPresent(this::wakeAt);
    if (!events.isEmpty() && !isActive(persisted.state()) && queue.isEmpty()) {
      // The run has ended. A later reader recovers it from its journal.
      blobCache.clear();
      passivate();
    }
  }

  private void passivate() {
    passivating = true;
    shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
  }

  /** Polls for the end of a freeze, which sends no message. */
  private void pollForThaw(TenantRules rules, RunState state) {
    if (FreezeRules.waitsForThaw(rules, state)) {
      frozen = true;
      timers.startSingleTimer(THAW, new InternalRunCommand.Due(), THAW_POLL_INTERVAL);
    } else if (frozen) {
      frozen = false;
      RunEffectDeriver.pending(run, rules, state).forEach(dispatcher::execute);
    }
  }

  /**
   * An earlier timer is kept. It costs one extra wake-up, whereas resetting it would cost every
   * batch.
   */
  private void wakeAt(Instant at) {
    if (timerDue.filter(set -> !set.isAfter(at)).isEmpty()) {
      timerDue = Optional.of(at);
      Duration whole = Duration.between(dependencies.clock().instant(), at);
      Duration left = whole.compareTo(MAX_TIMER_DELAY) > 0 ? MAX_TIMER_DELAY : whole;
      timers.startSingleTimer(
          DUE,
          new InternalRunCommand.Due(),
          left.isNegative() ? Duration.ZERO : left.plusMillis(1));
    }
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onTimer(PersistedRun persisted) {
    timerDue = Optional.empty();
    return submit(persisted, new RunInput.Tick(), Optional.empty());
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> await(
      RunState state, ActorRef<RunReply> replyTo) {
    if ((state.begun().isEmpty() && queue.isEmpty() && !isBatchInProgress())
        || responder.isSettled(state)) {
      return Effect().reply(replyTo, responder.viewReply(state));
    }
    responder.await(replyTo);
    return Effect().noReply();
  }

  /** Uses one timer, because a receive timeout would be reset by every message. */
  private void startIdleTimer(Duration idle) {
    receivedMessage = false;
    timers.startSingleTimer(IDLE, new InternalRunCommand.Idle(), idle);
  }

  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onIdle(RunState state) {
    boolean quiet = !receivedMessage;
    startIdleTimer(dependencies.settings().idle());
    if (!quiet || isBatchInProgress()) {
      return Effect().noReply();
    }
    blobCache.clear();
    if (queue.isEmpty() && !hasTimerSoon(state) && !isBusy(state)) {
      passivate();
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
        enqueue(reason, Optional.empty());
      }
    } else if (isBatchInProgress() || !queue.isEmpty()) {
      timers.startSingleTimer(
          EVICT,
          new InternalRunCommand.Evicted(reason),
          THAW_POLL_INTERVAL); // The batch in progress determines which case applies.
    } else {
      passivate();
    }
    return Effect().noReply();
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
