package io.signalbox.agents.session;

import com.google.common.collect.Comparators;
import com.google.common.collect.EvictingQueue;
import io.signalbox.agents.session.SessionEffectExecutor.PendingWithdrawals;
import io.signalbox.agents.tool.RunCommandSender;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.ResidentSessionOwners;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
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
 * The event-sourced entity of one agent session. It journals the decisions of {@link
 * SessionDecider} and then calls the model, requests tools from the run, or replies to the sender.
 * Work that was in flight when it stopped is repeated when it starts.
 */
public final class SessionEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        SessionCommand, JournalRow<SessionEventBatch>, SessionState> {
  private static final SessionSnapshotSerializer SNAPSHOTS = new SessionSnapshotSerializer();
  private static final SessionCommand WAKE = new SessionCommand.Wake(Long.MAX_VALUE);

  /** A reader makes a session load its actions at the short interval only while it is active. */
  private static final Duration ACTIVE_TIME = Duration.ofMinutes(2);

  private static final Duration SHORT_INTERVAL = Duration.ofMillis(500);
  private static final Duration LONG_INTERVAL = Duration.ofSeconds(20);

  /** A command that finds this many others waiting for a load gets its own load at once. */
  private static final int MAX_AWAITING_LOAD = 1_000;

  private final ActorContext<SessionCommand> context;
  private final ActionLog actions;
  private final SessionId id;
  private final SessionSettings settings;
  private final SessionDecider decider;
  private final RunCommandSender runs;
  private final ActorRef<ShardCommand> shard;
  private final EntityEncryption cipher;
  private final RecoveryGuard<SessionEventBatch> recovery;
  private final SessionModelCaller models;
  private final SessionJournalWriter writer;
  private final SessionInputHandler inputs;
  private final ResidentSessionOwners residents;
  private final NoticeOrder notices = new NoticeOrder();

  /**
   * The commands that wait for the chat's actions, except reads. Only the first one has a load in
   * progress, so that the end of a call cannot overtake the notice that says how its wait ended.
   */
  private final Queue<SessionCommand> awaitingLoad = new ArrayDeque<>();

  /**
   * The request that waits until its turn's model call is in the call log. Until then the journal
   * shows the call as in flight, so that it is logged as lost if the node dies.
   */
  private Optional<SessionCommand.Abandon> abandonment = Optional.empty();

  /** When the last command other than a read waited for the chat's actions, and any command did. */
  private Instant activeAt = NodeClock.now();

  private Instant loadedAt = Instant.EPOCH;

  /** The chat's actions were loaded for this command. */
  private record ActionsLoaded(List<SessionEvent.WaitSettled> events, SessionCommand command)
      implements SessionCommand {}

  private enum Idle implements SessionCommand {
    IDLE
  }

  /** Creates the behaviour of the session with this id. */
  public static Behavior<SessionCommand> create(
      SessionId id, SessionDependencies dependencies, ActorRef<ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SessionEntity(context, timers, id, dependencies, shard)));
  }

  private SessionEntity(
      ActorContext<SessionCommand> context,
      TimerScheduler<SessionCommand> timers,
      SessionId id,
      SessionDependencies dependencies,
      ActorRef<ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId("session|" + id.text()),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(20), 0.2));
    this.context = context;
    this.actions = dependencies.services().actions();
    this.id = id;
    this.settings = dependencies.settings();
    this.decider = new SessionDecider(settings.maxQueue());
    this.runs = dependencies.runs();
    this.shard = shard;
    this.residents = ResidentSessionOwners.of(context.getSystem());
    this.cipher =
        new EntityEncryption(Adapter.toClassic(context.getSystem()), persistenceId().id());
    this.models = new SessionModelCaller(context, timers, dependencies);
    this.writer =
        new SessionJournalWriter(
            cipher,
            new SessionEffectExecutor(context, dependencies, models, new PendingWithdrawals()),
            () -> lastSequenceNumber(context));
    this.inputs = new SessionInputHandler(context, dependencies, writer, decider);
    this.recovery =
        new RecoveryGuard<>(
            Adapter.toClassic(context.getSystem()),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            new RecoveryGuard.BatchRules<>(
                batch -> batch.previous().isEmpty(),
                batch ->
                    batch.facts().stream().anyMatch(SessionEvent.SessionErased.class::isInstance),
                _ -> false));
  }

  @Override
  public SessionState emptyState() {
    return SessionState.empty(id);
  }

  @Override
  public CommandHandlerWithReply<SessionCommand, JournalRow<SessionEventBatch>, SessionState>
      commandHandler() {
    return (state, command) -> {
      try {
        return handle(state, command);
      } catch (StackOverflowError e) {
        return onStackOverflow(state, command, e);
      }
    };
  }

  /** Fails the one input that is nested too deeply, because an Error would end the node. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onStackOverflow(
      SessionState state, SessionCommand command, StackOverflowError error) {
    String reason = "A message or result is nested too deeply to be processed.";
    Outcome failure =
        new Outcome.Failed("runtime", 422, reason, Optional.empty())
            .withCode(ErrorCode.LIMIT_EXCEEDED);
    return switch (command) {
      case SessionCommand.Converse it -> {
        runs.tell(it.run(), new RunCommand.Performed(it.key(), it.attempt(), failure));
        yield Effect().noReply();
      }
      case ActionsLoaded it -> {
        loadForNext(state);
        yield onStackOverflow(state, it.command(), error);
      }
      case SessionInputHandler.InputChecked it -> onStackOverflow(state, it.request(), error);
      case SessionModelCaller.ModelCallCompleted it ->
          onStackOverflow(
              state, new SessionCommand.ModelReplied(it.key(), it.call(), it.answer()), error);
      case SessionCommand.ModelReplied it -> {
        var failed = new ModelAnswer.Failed(422, reason).withCode(ErrorCode.LIMIT_EXCEEDED);
        yield persistFailure(state, new SessionCommand.ModelReplied(it.key(), it.call(), failed));
      }
      case SessionCommand.ToolSettled it ->
          persistFailure(state, new SessionCommand.ToolSettled(it.key(), it.callId(), failure));
      default -> throw new IllegalStateException(reason, error);
    };
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> persistFailure(
      SessionState state, SessionCommand failure) {
    try {
      return dispatch(state, failure, NodeClock.now());
    } catch (StackOverflowError e) {
      throw new IllegalStateException("The session's state is nested too deeply.", e);
    }
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> handle(
      SessionState state, SessionCommand command) {
    Instant now = NodeClock.now();
    // Commands wait while a row is written, so this state is stored.
    residents.update(
        id, state.owner().filter(_ -> !state.erased() && recovery.refusal().isEmpty()));
    if (recovery.refusal().isPresent()
        && !(command instanceof SessionCommand.Erase && recovery.head().isPresent())) {
      UnreadableSessionCommands.refuse(command, recovery.refusal().get(), runs);
      return Effect().noReply();
    }
    if (recovery.refusal().isEmpty()
        && models.hasInheritedCall()
        && !(command instanceof SessionCommand.Wake)) {
      // The lost call is journalled first, because a command that ends its turn would hide it.
      return Effect().stash();
    }
    if (abandonment.isPresent() && !(command instanceof SessionModelCaller.ModelCallCompleted)) {
      return Effect().stash();
    }
    if (command instanceof ActionsLoaded it) {
      SessionDecider.Decision decision = new ChatActionLoader(state).decide(it.events(), now);
      if (!decision.events().isEmpty()) {
        return writer
            .decisionEffect(state, decision, now)
            .thenReply(context.getSelf(), _ -> new ActionsLoaded(List.of(), it.command()));
      }
      if (!(it.command() instanceof SessionCommand.Listen)) {
        loadForNext(state);
      }
      return dispatch(state, it.command(), now);
    }
    return awaitsLoad(state, command, now) ? Effect().noReply() : dispatch(state, command, now);
  }

  /** Defers a command that needs a load of the chat's actions, and returns whether it does. */
  private boolean awaitsLoad(SessionState state, SessionCommand command, Instant now) {
    var loader = new ChatActionLoader(state);
    boolean isRead = command instanceof SessionCommand.Listen;

    if ((isRead && now.isBefore(loadedAt.plus(loadInterval(now)))) || !loader.precedes(command)) {
      return false;
    }
    activeAt = isRead ? activeAt : now;
    loadedAt = isRead ? now : Instant.EPOCH;
    boolean isQueued = !isRead && awaitingLoad.size() < MAX_AWAITING_LOAD;
    if (isQueued) {
      awaitingLoad.add(command);
    }
    if (!isQueued || awaitingLoad.size() == 1) {
      load(state, command);
    }
    return true;
  }

  private Duration loadInterval(Instant now) {
    return now.isBefore(activeAt.plus(ACTIVE_TIME)) ? SHORT_INTERVAL : LONG_INTERVAL;
  }

  private void loadForNext(SessionState state) {
    awaitingLoad.poll();
    Optional.ofNullable(awaitingLoad.peek()).ifPresent(it -> load(state, it));
  }

  private void load(SessionState state, SessionCommand command) {
    // An edit must not drop turns whose actions are not known. Its run sends it again.
    writer.executor.offload(
        "load the actions of " + id.text(),
        () -> new ActionsLoaded(new ChatActionLoader(state).load(actions, command), command),
        new ActionsLoaded(List.of(), ChatActionLoader.isEdit(command) ? WAKE : command));
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> dispatch(
      SessionState state, SessionCommand command, Instant now) {
    return switch (command) {
      case SessionCommand.GetMailbox it ->
          Effect().reply(it.replyTo(), MailboxOperations.of(state));
      case SessionCommand.Listen it ->
          Effect().reply(it.replyTo(), models.live(lastSequenceNumber(context)));
      case SessionCommand.AwaitNews it -> {
        // No run reports a late outcome, so the reader must return when its next load is due.
        Duration due =
            new ChatActionLoader(state).precedesReads() ? loadInterval(now) : it.maxWait();
        long rows = lastSequenceNumber(context);
        models.followers.add(it, Comparators.min(due, it.maxWait()), () -> models.live(rows));
        yield Effect().noReply();
      }
      case SessionEffectExecutor.ReplyStored it -> onReplyStored(state, it, now);
      case SessionCommand.ModelReplied it ->
          writer.persistDecision(state, decider.modelReplied(state, it, now), now);
      case SessionCommand.ToolSettled it ->
          writer.persistDecision(state, decider.toolSettled(state, it, now), now);
      case SessionCommand.Abandon it when models.stopAttempt(it.key()) -> {
        abandonment = Optional.of(it);
        yield Effect().noReply();
      }
      case SessionCommand.Abandon it -> {
        notices.onAbandon(state, it.key());
        yield writer.persistDecision(state, decider.abandon(state, it, now), now);
      }
      case SessionCommand.Converse it when notices.takeAbandonment(it.key()) -> Effect().noReply();
      case SessionCommand.Waiting it when !notices.accept(state, it) -> Effect().noReply();
      case SessionCommand.Waiting it ->
          writer.persistDecision(state, new WaitDecider(state).onNotice(it, now), now);
      case SessionCommand.Withdraw it -> {
        writer.executor.withdraw(state, it);
        yield Effect().noReply();
      }
      case SessionCommand.Interrupt it ->
          writer.applyOperatorCommand(
              state,
              new WaitDecider(state).findInterruptRefusal(),
              () -> new WaitDecider(state).interrupt(it.by(), now),
              it.replyTo(),
              now);
      case SessionCommand.Get it ->
          Effect().reply(it.replyTo(), SessionTranscript.view(state, models.limitingRule()));
      case SessionCommand.Wake it -> wake(state, it, now);
      case SessionCommand.Erase it -> erase(state, it, now);
      case SessionModelCaller.ModelCallCompleted it -> onModelCallCompleted(state, it, now);
      case SessionModelCaller.RetryModelCall it -> {
        models.retry(state, it);
        yield Effect().noReply();
      }
      case Idle _ -> onIdle();
      default -> inputs.handle(state, command, now);
    };
  }

  /** A reply that could not be stored is retried at the next wake-up, until its run abandons it. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onReplyStored(
      SessionState state, SessionEffectExecutor.ReplyStored it, Instant now) {
    var decision =
        it.outcome().map(outcome -> SessionDecider.replyStored(state, it.key(), outcome, now));
    return writer.persistDecision(state, decision.orElse(SessionDecider.Decision.NOTHING), now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onModelCallCompleted(
      SessionState state, SessionModelCaller.ModelCallCompleted completed, Instant now) {
    Optional<ModelAnswer> answer = models.accept(completed);
    if (answer.isEmpty()) {
      return Effect().noReply();
    }
    if (abandonment.isPresent()) {
      SessionDecider.Decision decision = decider.abandon(state, abandonment.get(), now);
      abandonment = Optional.empty();
      return writer.persistDecision(state, decision, now).thenUnstashAll();
    }
    if (state.active().isPresent()) {
      var run = state.active().get().received().run();
      SessionGuardrails.findingsCommand(completed.key(), completed.answer())
          .ifPresent(it -> runs.tell(run, it));
    }
    var reply = new SessionCommand.ModelReplied(completed.key(), completed.call(), answer.get());
    return writer.persistDecision(state, decider.modelReplied(state, reply, now), now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> wake(
      SessionState state, SessionCommand.Wake wake, Instant now) {
    if (models.takeInheritedCall()) {
      return writer
          .persistDecision(state, SessionDecider.recovered(state, now), now)
          .thenUnstashAll();
    }
    if (lastSequenceNumber(context) <= wake.seenAt()) {
      writer.executor.execute(state, SessionEffectPlanner.inFlight(state));
    }
    return Effect().noReply();
  }

  /** Storing the erasure row deletes the encryption key, and the session is then passivated. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> erase(
      SessionState state, SessionCommand.Erase it, Instant now) {
    Optional<String> unreadableHead = recovery.head();
    Optional<String> refusal =
        it.lastRow()
            .filter(row -> row != lastSequenceNumber(context))
            .map(_ -> "The session has just received a message. Send the request again.")
            .or(() -> SessionDecider.findRefusal(state).filter(_ -> unreadableHead.isEmpty()));
    if (refusal.isPresent() || (state.erased() && it.deletion().isEmpty())) {
      return Effect().reply(it.replyTo(), new SessionCommand.Erased(refusal));
    }
    unlist();
    // An erased or unreadable session may have no key with which it could start again.
    boolean isFinal = state.erased() || unreadableHead.isPresent();
    var deletion = it.deletion().map(kind -> isFinal ? JournalDeletion.FINAL : kind);
    SessionEvent ended = new SessionEvent.SessionErased(it.by(), it.reason(), deletion);
    var batch =
        new SessionEventBatch(now, unreadableHead.orElse(state.digest()), List.of(ended), false);
    return Effect()
        .persist(cipher.encrypt(batch, false))
        .thenRun(_ -> recovery.onHistoryDiscarded())
        .thenRun(_ -> shard.tell(new Passivate<>(context.getSelf())))
        .thenReply(it.replyTo(), _ -> new SessionCommand.Erased(Optional.empty()));
  }

  /**
   * Passivates the session unless a model call is in flight. Waiting for a tool needs no memory,
   * because the run's answer wakes the session.
   */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onIdle() {
    if (models.isIdle()) {
      shard.tell(new Passivate<>(context.getSelf()));
    }
    return Effect().noReply();
  }

  @Override
  public EventHandler<SessionState, JournalRow<SessionEventBatch>> eventHandler() {
    return (state, row) -> {
      // The session answers the reads that follow only when the row is stored.
      models.followers.announce();
      return recovery.apply(state, row, () -> writer.stateAfter(state, row));
    };
  }

  @Override
  public SnapshotAdapter<SessionState> snapshotAdapter() {
    return recovery.snapshots(
        emptyState(),
        state -> cipher.encrypt(state, SNAPSHOTS),
        stored -> (SessionState) cipher.decrypt(stored, SNAPSHOTS));
  }

  @Override
  public SignalHandler<SessionState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(
            PreRestart.instance(),
            _ -> {
              unlist();
              recovery.onRestart();
            })
        .onSignal(
            PostStop.instance(),
            _ -> {
              unlist();
              models.stop();
            })
        .build();
  }

  private void unlist() {
    residents.update(id, Optional.empty());
  }

  private void onRecovered(SessionState state) {
    ActorRef<SessionCommand> self = context.getSelf();
    recovery.onRecovered(() -> shard.tell(new Passivate<>(self)));
    context.setReceiveTimeout(settings.passivateAfter(), Idle.IDLE);
    models.onRecovered(state);
    abandonment = Optional.empty();
    // A failed write may have lost the first command that waited for a load.
    loadForNext(state);
    if (state.inProgress().findAny().isPresent()) {
      context.getSelf().tell(WAKE);
    }
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }

  /**
   * Remembers the newest notice of each run for the open turns, and early abandonments. The journal
   * has only the versions of notices that changed something. It runs on the actor's thread.
   */
  static final class NoticeOrder {
    private static final int MAX_ABANDONED = 64;

    private final Map<String, Map<String, Long>> versionsByTurn = new HashMap<>();
    private final Queue<String> abandoned = EvictingQueue.create(MAX_ABANDONED);

    /** Remembers an abandonment that has overtaken its message. */
    void onAbandon(SessionState state, String key) {
      if (state.open(key).isEmpty() && state.answered(key).isEmpty()) {
        abandoned.add(key);
      }
    }

    /** Returns whether the message was abandoned. A run that does need it sends it again. */
    boolean takeAbandonment(String key) {
      return abandoned.remove(key);
    }

    /** Returns false if a later notice of the same run has overtaken this one. */
    boolean accept(SessionState state, SessionCommand.Waiting notice) {
      versionsByTurn.keySet().removeIf(key -> state.open(key).isEmpty());
      long newest =
          versionsByTurn
              .computeIfAbsent(notice.key(), _ -> new HashMap<>())
              .merge(notice.run(), notice.version(), Math::max);
      return notice.version() == newest;
    }
  }

  /** Answers the commands of a session that is set aside. It can only be erased or deleted. */
  private static final class UnreadableSessionCommands {

    static void refuse(SessionCommand command, Refusal refusal, RunCommandSender runs) {
      switch (command) {
        case SessionCommand.Converse it -> {
          Outcome failed =
              SessionStepPlanner.conflict(ErrorCode.ENTITY_UNREADABLE, refusal.detail());
          runs.tell(it.run(), new RunCommand.Performed(it.key(), it.attempt(), failed));
        }
        case SessionCommand.Steer it -> it.replyTo().tell(heeded(refusal));
        case SessionCommand.Withdraw it -> it.replyTo().tell(heeded(refusal));
        case SessionCommand.Interrupt it -> it.replyTo().tell(heeded(refusal));
        case SessionCommand.Continue it -> it.replyTo().tell(heeded(refusal));
        case SessionCommand.Erase it ->
            it.replyTo().tell(new SessionCommand.Erased(Optional.of(refusal.detail())));
        case SessionCommand.Get it -> refuseQuery(it.replyTo(), refusal);
        case SessionCommand.GetMailbox it -> refuseQuery(it.replyTo(), refusal);
        case SessionCommand.Listen it -> refuseQuery(it.replyTo(), refusal);
        default -> {} // The other commands have no reply, and their senders repeat them.
      }
    }

    private static SessionCommand.Heeded heeded(Refusal refusal) {
      return new SessionCommand.Heeded(Optional.of(refusal));
    }

    /** The replies to queries have no field for a refusal, so it is sent in their place. */
    private static void refuseQuery(ActorRef<?> replyTo, Refusal refusal) {
      replyTo.<Object>unsafeUpcast().tell(refusal);
    }
  }
}
