package io.signalbox.runtime.conversation;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.conversation.Share;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.policy.Policy.Effect;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** Assigns each remark of a conversation its position, exactly once. */
public final class ConversationEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        ConversationEntity.Append, JournalRow<ConversationEventBatch>, ConversationState> {
  public static final EntityTypeKey<Append> KEY =
      EntityTypeKey.create(Append.class, "conversation");

  /** The entity has no snapshots, so this limit bounds its recovery. */
  private static final int MAX_REMARKS = 10_000;

  private final EntityEncryption seal;
  private final RecoveryGuard<ConversationEventBatch> recovery;
  private final Runnable passivate;

  /** Appends an event. {@code share} is required with the first event and ignored afterwards. */
  public record Append(
      ConversationEventBatch.Event fact, Optional<Share> share, ActorRef<Appended> replyTo)
      implements Sent {}

  /**
   * The result of an append. Both fields are empty if the share is required, or if the event was
   * not a remark.
   */
  public record Appended(Optional<ConversationStore.AppendResult> placed, Optional<String> refused)
      implements Sent {}

  public static Behavior<Append> create(String id, ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(context -> new ConversationEntity(context, id, shard));
  }

  private ConversationEntity(
      ActorContext<Append> context, String id, ActorRef<ClusterSharding.ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId(KEY.name() + "|" + id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(20), 0.2));
    ActorSystem<?> system = context.getSystem();
    ActorRef<Append> self = context.getSelf();
    this.seal = new EntityEncryption(system.classicSystem(), persistenceId().id());
    Predicate<ConversationEventBatch> erases =
        batch -> batch.facts().stream().anyMatch(ConversationEventBatch.Erased.class::isInstance);
    this.recovery =
        new RecoveryGuard<>(
            system.classicSystem(),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            new RecoveryGuard.BatchRules<>(
                batch -> batch.previous().isEmpty(), erases, _ -> false));
    this.passivate = () -> shard.tell(new ClusterSharding.Passivate<>(self));
  }

  @Override
  public SignalHandler<ConversationState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), _ -> recovery.onRecovered(passivate))
        .onSignal(PreRestart.instance(), _ -> recovery.onRestart())
        .build();
  }

  @Override
  public ConversationState emptyState() {
    return ConversationState.EMPTY;
  }

  @Override
  public EventHandler<ConversationState, JournalRow<ConversationEventBatch>> eventHandler() {
    return (state, row) ->
        recovery.apply(
            state,
            row,
            () ->
                state.apply(seal.decrypt(row, ConversationEventBatch.class).batch(), row.digest()));
  }

  @Override
  public CommandHandlerWithReply<Append, JournalRow<ConversationEventBatch>, ConversationState>
      commandHandler() {
    return this::append;
  }

  private ReplyEffect<JournalRow<ConversationEventBatch>, ConversationState> append(
      ConversationState state, Append it) {
    if (recovery.refusal().isPresent() && it.fact() instanceof ConversationEventBatch.Said) {
      var refused = new Appended(Optional.empty(), recovery.refusal().map(Refusal::detail));
      return Effect().reply(it.replyTo(), refused);
    }
    String head = recovery.head().orElse(state.digest());
    boolean first = head.isEmpty();
    boolean deletes =
        it.fact() instanceof ConversationEventBatch.Erased erased && erased.deletion().isPresent();
    Appended existing = replyFor(state, it);
    if (existing.placed().isPresent() || (first && it.share().isEmpty())) {
      return Effect().reply(it.replyTo(), existing);
    }
    if ((state.erased() && !deletes)
        || (state.placed().size() >= MAX_REMARKS
            && it.fact() instanceof ConversationEventBatch.Said)) {
      String reason =
          state.erased()
              ? "The conversation was erased."
              : "A conversation holds " + MAX_REMARKS + " remarks at most.";
      return Effect().reply(it.replyTo(), new Appended(Optional.empty(), Optional.of(reason)));
    }
    var share = first ? it.share().orElseThrow() : state.share();
    var batch = new ConversationEventBatch(NodeClock.now(), head, share, List.of(it.fact()));
    return Effect()
        .persist(seal.encrypt(batch, first))
        .thenRun(
            (ConversationState after) -> {
              if (after.erased()) {
                recovery.onHistoryDiscarded();
              }
            })
        .thenReply(it.replyTo(), newState -> replyFor(newState, it));
  }

  private static Appended replyFor(ConversationState state, Append it) {
    return new Appended(
        it.fact() instanceof ConversationEventBatch.Said said
            ? Optional.ofNullable(state.placed().get(said.remark().key()))
            : Optional.empty(),
        Optional.empty());
  }
}
