package io.signalbox.runtime.quota;

import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.quota.QuotaRequestHandler.PendingReply;
import io.signalbox.runtime.quota.QuotaRequestHandler.RunsEnded;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the quotas of one tenant. Requests that arrive during a write are decided as one batch,
 * journalled as one row and only then answered. A granted reservation therefore survives a move to
 * another node.
 */
public final class QuotaEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        QuotaCommand, JournalRow<QuotaEventBatch>, QuotaEntity.Kept> {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaEntity.class);
  private static final Duration SETTLE_DELAY = Duration.ofMillis(20);
  private static final Duration NOTICE_RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

  /** The state and the digest of the last stored row. */
  public record Kept(QuotaState state, String head) {}

  /** A write of notices has ended. The list is empty if it failed. */
  private record NoticesWritten(List<BudgetNoticeTracker.Entry> stored) implements QuotaCommand {}

  private record Ready() implements QuotaCommand {}

  private record NotReady(Throwable cause) implements QuotaCommand {}

  /** The timer and lifecycle messages of this actor, which never leave the node. */
  private enum InternalCommand implements QuotaCommand {
    FLUSH,
    TICK,
    IDLE,
    STOP
  }

  private final String tenant;
  private final TenantRulesCache rulebooks;
  private final QuotaSettings settings;
  private final InstantSource clock;
  private final ActorContext<QuotaCommand> context;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final List<QuotaCommand> queue = new ArrayList<>();
  private final BudgetNoticeTracker notices = new BudgetNoticeTracker();
  private final BudgetNoticeReporter reporter;
  private final RecoveryGuard<QuotaEventBatch> recovery;
  private final QuotaRequestHandler requests;
  private final QuotaCleaner cleaner;
  private final BudgetMetrics metrics;
  private final TimerScheduler<QuotaCommand> timers;
  private Instant lastRequestAt;
  private boolean ready;
  private boolean loading;
  private boolean flushing;
  private Instant sweepAt;

  /** Creates the quota entity of one tenant. */
  public static Behavior<QuotaCommand> create(
      String tenant,
      TenantRulesCache rulebooks,
      Database database,
      QuotaSettings settings,
      QuotaJournalRetention retention,
      InstantSource clock,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new QuotaEntity(
                        tenant, rulebooks, database, settings, retention, clock, context, timers,
                        shard)));
  }

  /** Returns the message with which the shard stops the entity. */
  public static QuotaCommand stop() {
    return InternalCommand.STOP;
  }

  private QuotaEntity(
      String tenant,
      TenantRulesCache rulebooks,
      Database database,
      QuotaSettings settings,
      QuotaJournalRetention retention,
      InstantSource clock,
      ActorContext<QuotaCommand> context,
      TimerScheduler<QuotaCommand> timers,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId(QuotaCommand.KEY.name() + "|" + tenant),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
    this.tenant = tenant;
    this.rulebooks = rulebooks;
    this.reporter = new BudgetNoticeReporter(tenant, database, notices);
    var holders = new ShareHolders(tenant, context.getSystem(), database);
    this.requests = new QuotaRequestHandler(holders, notices, reporter, context.getSelf());
    this.cleaner = new QuotaCleaner(tenant, database, settings, retention);
    this.metrics = new BudgetMetrics(tenant);
    this.timers = timers;
    this.lastRequestAt = clock.instant();
    this.settings = settings;
    this.clock = clock;
    this.context = context;
    this.shard = shard;
    this.recovery =
        new RecoveryGuard<>(
            context.getSystem().classicSystem(),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            // A quota cannot be deleted, so a row that ignored the earlier ones is added to them.
            new RecoveryGuard.BatchRules<>(
                _ -> false,
                _ -> false,
                batch ->
                    batch.facts().stream().anyMatch(QuotaEvent.CarriedOver.class::isInstance)));
    this.sweepAt = clock.instant().plus(settings.sweepEvery());
  }

  @Override
  public Kept emptyState() {
    return new Kept(QuotaState.EMPTY, "");
  }

  @Override
  public EventHandler<Kept, JournalRow<QuotaEventBatch>> eventHandler() {
    return (stored, row) ->
        recovery.apply(
            stored, row, () -> new Kept(stored.state().apply(row.batch()), row.digest()));
  }

  @Override
  public SnapshotAdapter<Kept> snapshotAdapter() {
    return recovery.snapshots(emptyState(), kept -> kept, Kept.class::cast);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(settings.snapshotEvery(), 2);
  }

  @Override
  public SignalHandler<Kept> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            _ -> {
              ActorRef<QuotaCommand> self = context.getSelf();
              recovery.onRecovered(() -> self.tell(InternalCommand.IDLE));
              timers.startSingleTimer(InternalCommand.TICK, Duration.ofSeconds(1));
            })
        .onSignal(PreRestart.instance(), _ -> recovery.onRestart())
        .onSignal(PostStop.instance(), _ -> metrics.clear())
        .build();
  }

  @Override
  public CommandHandlerWithReply<QuotaCommand, JournalRow<QuotaEventBatch>, Kept> commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> handle(Kept stored, QuotaCommand command) {
    return switch (command) {
      case QuotaCommand.Settle it -> enqueueSettle(it);
      case QuotaCommand.Request it -> enqueue(it, it.replyTo());
      case QuotaRequestHandler.Refreshed _, RunsEnded _ -> addToBatch(command);
      case InternalCommand.TICK -> tick(stored);
      case Ready _ -> {
        ready = true;
        loading = false;
        yield flush(stored);
      }
      case NotReady it -> onLoadFailed(it);
      case NoticesWritten it -> {
        reporter.writeEnded(it.stored());
        writeNotices();
        yield Effect().noReply();
      }
      case InternalCommand.FLUSH -> flush(stored);
      case InternalCommand.IDLE -> {
        if (!reporter.hasPending()) {
          shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
        }
        yield Effect().noReply();
      }
      case InternalCommand.STOP -> Effect().stop().thenNoReply();
      default -> throw new IllegalArgumentException("Unknown quota command: " + command.getClass());
    };
  }

  /**
   * Queues a request. Requests that arrive before the flush are decided together, and later ones
   * form the next batch.
   */
  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> enqueue(
      QuotaCommand command, ActorRef<QuotaReply> replyTo) {
    if (recovery.refusal().isPresent()) {
      return Effect()
          .reply(replyTo, new QuotaReply.Busy(Duration.ofSeconds(2), recovery.refusal()));
    }
    if (queue.size() >= settings.maxQueuedRequests()) {
      return Effect().reply(replyTo, new QuotaReply.Busy(Duration.ofSeconds(1)));
    }
    lastRequestAt = clock.instant();
    return addToBatch(command);
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> addToBatch(QuotaCommand command) {
    queue.add(command);
    if (!flushing) {
      flushing = true;
      context.getSelf().tell(InternalCommand.FLUSH);
    }
    return Effect().noReply();
  }

  /** Queues a settlement. No caller waits for it, so it can share a row with the next request. */
  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> enqueueSettle(
      QuotaCommand.Settle command) {
    if (recovery.refusal().isPresent() || queue.size() >= settings.maxQueuedRequests()) {
      return enqueue(command, command.replyTo());
    }
    if (queue.isEmpty() && !flushing) {
      // This replaces the timer of an earlier batch, which would give this settlement its own row.
      timers.startSingleTimer(InternalCommand.FLUSH, SETTLE_DELAY);
    }
    queue.add(command);
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> tick(Kept stored) {
    timers.startSingleTimer(InternalCommand.TICK, TICK_INTERVAL);
    Instant now = clock.instant();
    if (ready && recovery.refusal().isEmpty()) {
      metrics.publish(rulebooks.current(tenant).limits().budgets(), stored.state(), now);
      requests.checkNodes(stored.state());
    }
    if (!metrics.isPublishing() && lastRequestAt.plus(settings.idleTimeout()).isBefore(now)) {
      context.getSelf().tell(InternalCommand.IDLE);
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> flush(Kept stored) {
    if (recovery.refusal().isPresent()) {
      return refuseQueued(); // These requests were queued before a restart.
    }
    if (!ready) {
      if (!loading) {
        loading = true;
        context.pipeToSelf(
            rulebooks.load(tenant),
            (_, failure) -> failure == null ? new Ready() : new NotReady(failure));
      }
      return Effect().noReply();
    }
    flushing = false;
    Instant now = clock.instant();
    List<Budget> budgets = rulebooks.current(tenant).limits().budgets();
    var decider = new QuotaDecider(budgets, settings.bounds(), stored.state(), now);
    List<PendingReply> replies = new ArrayList<>(queue.size());
    for (QuotaCommand command : queue) {
      requests.handle(decider, command).ifPresent(replies::add);
    }
    queue.clear();
    if (NodeClock.SOURCE.hasJumped()) {
      sweepAt =
          now; // A period that a wrong time has ended must still have its counters afterwards.
    } else if (!now.isBefore(sweepAt) && !decider.events().isEmpty()) {
      decider.sweep();
      notices.retainCalls(decider.state());
      sweepAt = now.plus(settings.sweepEvery());
    }
    long row = lastSequenceNumber(context) + 1;
    boolean trims = !decider.events().isEmpty() && cleaner.trimsAt(row);
    if (trims) {
      decider.record(decider.state().carryOver());
    }
    Runnable afterWrite =
        () -> {
          replies.forEach(PendingReply::send);
          notices.checkThresholds(budgets, decider.state(), decider.settledCounters(), now);
          writeNotices();
          if (trims && !NodeClock.SOURCE.hasJumped()) {
            cleaner.trimJournal(persistenceId().id(), row, now);
          }
          cleaner
              .startRound(budgets, decider.state(), now)
              .ifPresent(it -> it.thenApply(RunsEnded::new).thenAccept(context.getSelf()::tell));
        };
    if (decider.events().isEmpty()) {
      afterWrite.run();
      return Effect().noReply();
    }
    var journalRow = JournalRow.of(new QuotaEventBatch(now, stored.head(), decider.events()));
    return Effect().persist(journalRow).thenRun((Kept _) -> afterWrite.run()).thenNoReply();
  }

  private void writeNotices() {
    reporter.startWrite().ifPresent(write -> write.whenComplete(this::onNoticesWritten));
  }

  /** Runs outside the actor, so it only sends a message. */
  private void onNoticesWritten(
      List<BudgetNoticeTracker.Entry> stored, @Nullable Throwable failure) {
    if (failure == null) {
      context.getSelf().tell(new NoticesWritten(stored));
    } else {
      LOG.warn("Could not store the budget notices of tenant {}. Retrying.", tenant, failure);
      context.scheduleOnce(NOTICE_RETRY_DELAY, context.getSelf(), new NoticesWritten(List.of()));
    }
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> onLoadFailed(NotReady it) {
    loading = false;
    context.getLog().warn("The quota entity could not load its tenant's budgets.", it.cause());
    return refuseQueued();
  }

  private ReplyEffect<JournalRow<QuotaEventBatch>, Kept> refuseQueued() {
    flushing = false;
    for (QuotaCommand command : queue) {
      if (command instanceof QuotaCommand.Request request) {
        request.replyTo().tell(QuotaRequestHandler.UNAVAILABLE);
      }
    }
    queue.clear();
    return Effect().noReply();
  }
}
