package io.signalbox.runtime.audit;

import com.google.common.collect.EvictingQueue;
import io.signalbox.protocol.audit.AuditLogEvent;
import io.signalbox.protocol.audit.AuditLogEventBatch;
import io.signalbox.protocol.audit.AuditLogId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.GateCommand;
import io.signalbox.protocol.audit.GateReply;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.Passivate;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.ShardCommand;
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
 * Records actions outside runs in a hash chain like that of a run. Entries that arrive while a row
 * is being written form the next row.
 *
 * <p>If its last row is unreadable, the digest that the next row must carry is unknown. The entity
 * is then set aside, writes nothing, and passes its entries to its {@link AuditLogId#substitute
 * substitute}. Its chain is therefore whole again once the row is restored.
 */
public final class AuditLogEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        GateCommand, JournalRow<AuditLogEventBatch>, AuditLogState> {
  private static final int MAX_EVENTS_PER_ROW = 200;

  private final ActorContext<GateCommand> context;
  private final TimerScheduler<GateCommand> timers;
  private final ActorRef<ShardCommand> shard;
  private final InstantSource clock;
  private final AuditSettings.EntitySettings settings;
  private final AuditLogId id;
  private final RepeatedNoteAggregator repeats;
  private final RecoveryGuard<AuditLogEventBatch> recovery;
  // Both collections survive a restart after a failed write.
  private final Map<String, PendingNote> writing = new HashMap<>();
  private List<PendingNote> pending = new ArrayList<>();
  private boolean stopping;

  /** The ids of the latest stored entries, which the outbox sends again if it got no reply. */
  private final Queue<String> storedIds = EvictingQueue.create(1_000);

  private record PendingNote(
      AuditNote note, AuditLogEvent.Noted event, Optional<ActorRef<GateReply>> replyTo) {}

  /** The timer and lifecycle messages of this actor, which never leave the node. */
  private enum InternalCommand implements GateCommand {
    /** Arrives after all messages that were already in the mailbox, so that they form one row. */
    WRITE,
    COUNT,
    IDLE,
    STOP
  }

  /** Creates the behavior of the audit log entity with this id. */
  public static Behavior<GateCommand> create(
      AuditLogId id,
      InstantSource clock,
      AuditSettings.EntitySettings settings,
      ActorRef<ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new AuditLogEntity(context, timers, shard, clock, settings, id)));
  }

  private AuditLogEntity(
      ActorContext<GateCommand> context,
      TimerScheduler<GateCommand> timers,
      ActorRef<ShardCommand> shard,
      InstantSource clock,
      AuditSettings.EntitySettings settings,
      AuditLogId id) {
    super(
        PersistenceId.ofUniqueId("gate|" + id.text()),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.context = context;
    this.timers = timers;
    this.shard = shard;
    this.clock = clock;
    this.settings = settings;
    this.id = id;
    this.repeats =
        new RepeatedNoteAggregator(settings.aggregationWindow(), settings.refusalsPerMinute());
    // The state depends on the last row only, so every readable row ends an earlier failure.
    this.recovery =
        new RecoveryGuard<>(
            context.getSystem().classicSystem(),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            new RecoveryGuard.BatchRules<>(_ -> false, _ -> true, _ -> false));
  }

  /** Returns the message that stops the entity once everything is written. */
  public static GateCommand stop() {
    return InternalCommand.STOP;
  }

  @Override
  public AuditLogState emptyState() {
    return AuditLogState.EMPTY;
  }

  @Override
  public CommandHandlerWithReply<GateCommand, JournalRow<AuditLogEventBatch>, AuditLogState>
      commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> handle(
      AuditLogState state, GateCommand command) {
    return switch (command) {
      case GateCommand.Enter it -> onEnter(it);
      case InternalCommand.WRITE -> write(state);
      case InternalCommand.COUNT -> flushRepeats(false);
      case InternalCommand.IDLE -> passivate();
      case InternalCommand.STOP -> flushAndStop();
      default -> Effect().unhandled().thenNoReply();
    };
  }

  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> onEnter(GateCommand.Enter it) {
    if (recovery.refusal().isPresent()) {
      passToSubstitute(it);
      return Effect().noReply();
    }
    boolean isAwaited = it.replyTo().isPresent();
    if (isAwaited && storedIds.contains(it.id())) {
      return Effect().reply(it.replyTo().get(), new GateReply.Written());
    }
    if (isAwaited) {
      pending.removeIf(earlier -> earlier.event().id().equals(it.id()));
    }
    if (pending.size() >= settings.maxQueued()
        || !(isAwaited || repeats.isNew(it.note(), clock.instant()))) {
      if (pending.size() >= settings.maxQueued()) {
        context
            .getLog()
            .error(
                "Audit log {} has too many pending entries. This entry was not written: {}",
                id,
                it.note());
      }
      it.replyTo().ifPresent(to -> to.tell(new GateReply.Counted()));
      if (!timers.isTimerActive(InternalCommand.COUNT)) {
        timers.startSingleTimer(
            InternalCommand.COUNT, InternalCommand.COUNT, settings.aggregationWindow());
      }
      return Effect().noReply();
    }
    var event = AuditLogEvent.Noted.of(it.id(), it.note(), 1, Optional.empty());
    enqueue(new PendingNote(it.note(), event, it.replyTo()));
    return Effect().noReply();
  }

  private void enqueue(PendingNote note) {
    if (pending.isEmpty()) {
      context.getSelf().tell(InternalCommand.WRITE);
    }
    pending.add(note);
  }

  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> write(AuditLogState state) {
    if (recovery.refusal().isPresent()) {
      passPendingToSubstitute();
    }
    if (pending.isEmpty()) {
      return stopping ? Effect().none().thenStop().thenNoReply() : Effect().noReply();
    }
    List<PendingNote> row =
        List.copyOf(pending.subList(0, Math.min(MAX_EVENTS_PER_ROW, pending.size())));
    pending = new ArrayList<>(pending.subList(row.size(), pending.size()));
    row.forEach(note -> writing.put(note.event().id(), note));
    List<AuditLogEvent> events = row.stream().<AuditLogEvent>map(PendingNote::event).toList();
    var batch = JournalRow.of(new AuditLogEventBatch(clock.instant(), state.digest(), events));
    return Effect().persist(batch).thenRun(_ -> onWritten()).thenNoReply();
  }

  /** Passes on the entries that were queued before a restart found the last row unreadable. */
  private void passPendingToSubstitute() {
    for (PendingNote it : pending) {
      if (it.event().count() > 1) {
        context
            .getLog()
            .error(
                "Audit log {} is set aside. This entry is stored without its count: {}",
                id,
                it.event());
      }
      passToSubstitute(new GateCommand.Enter(it.event().id(), it.note(), it.replyTo()));
    }
    pending = new ArrayList<>();
  }

  private void passToSubstitute(GateCommand.Enter entry) {
    ClusterSharding.get(context.getSystem())
        .entityRefFor(GateCommand.KEY, id.substitute().text())
        .tell(entry);
  }

  private void onWritten() {
    writing
        .values()
        .forEach(note -> note.replyTo().ifPresent(to -> to.tell(new GateReply.Written())));
    writing.clear();
    if (!pending.isEmpty() || stopping) {
      context.getSelf().tell(InternalCommand.WRITE);
    }
  }

  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> flushRepeats(boolean all) {
    for (RepeatedNoteAggregator.Repetitions counted : repeats.drainDue(clock.instant(), all)) {
      AuditNote note = counted.note();
      String noteId = UUID.randomUUID().toString();
      var event =
          AuditLogEvent.Noted.of(noteId, note, counted.count(), Optional.of(counted.since()));
      enqueue(new PendingNote(note, event, Optional.empty()));
    }
    if (!repeats.isEmpty()) {
      timers.startSingleTimer(
          InternalCommand.COUNT, InternalCommand.COUNT, settings.aggregationWindow());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> passivate() {
    shard.tell(new Passivate<>(context.getSelf()));
    return Effect().noReply();
  }

  /** Writes all repetition counts, whether or not they are due, and then stops. */
  private ReplyEffect<JournalRow<AuditLogEventBatch>, AuditLogState> flushAndStop() {
    stopping = true;
    flushRepeats(true);
    context.getSelf().tell(InternalCommand.WRITE);
    return Effect().noReply();
  }

  @Override
  public EventHandler<AuditLogState, JournalRow<AuditLogEventBatch>> eventHandler() {
    return (state, row) -> {
      if (!row.isReadable()) {
        // A damaged row before the last one does not set the entity aside, so it is reported here.
        var _ = UnreadableRows.read("event_journal", persistenceId().id(), row::batch);
      }
      AuditLogState next = recovery.apply(state, row, () -> state.apply(row));
      storedIds.addAll(next.last());
      return next;
    };
  }

  @Override
  public SignalHandler<AuditLogState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(
            PreRestart.instance(),
            _ -> {
              // A new database server may lack the rows.
              storedIds.clear();
              recovery.onRestart();
            })
        .build();
  }

  /** After a failed write, queues again the entries that are not in the last stored row. */
  private void onRecovered(AuditLogState state) {
    ActorRef<GateCommand> self = context.getSelf();
    storedIds.addAll(state.last());
    recovery.onRecovered(() -> self.tell(InternalCommand.IDLE));
    context.setReceiveTimeout(settings.idleTimeout(), InternalCommand.IDLE);
    var unwritten =
        writing.values().stream().filter(note -> !state.last().contains(note.event().id()));
    pending = new ArrayList<>(Stream.concat(unwritten, pending.stream()).toList());
    writing.values().stream()
        .filter(note -> state.last().contains(note.event().id()))
        .forEach(note -> note.replyTo().ifPresent(to -> to.tell(new GateReply.Written())));
    writing.clear();
    if (!pending.isEmpty()) {
      context.getSelf().tell(InternalCommand.WRITE);
    }
  }

  @Override
  public SnapshotAdapter<AuditLogState> snapshotAdapter() {
    return recovery.snapshots(emptyState(), state -> state, AuditLogState.class::cast);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(settings.snapshotEvery(), 1);
  }
}
