package io.signalbox.runtime.conversation;

import io.signalbox.protocol.Sent;
import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.conversation.Share;
import io.signalbox.protocol.journal.EntitySeal;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.policy.Policy.Effect;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/** Assigns each remark of a conversation its position, exactly once. */
public final class ConversationEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        ConversationEntity.Append, JournalRow<ConversationTurn>, ConversationState> {
  public static final EntityTypeKey<Append> KEY =
      EntityTypeKey.create(Append.class, "conversation");

  /** The entity has no snapshots, so this limit bounds its recovery. */
  private static final int MOST = 10_000;

  private final EntitySeal seal;

  /** Appends an event. {@code share} is required with the first event and ignored afterwards. */
  public record Append(
      ConversationTurn.Fact fact, Optional<Share> share, ActorRef<Appended> replyTo)
      implements Sent {}

  /**
   * The result of an append. Both fields are empty if the share is required, or if the event was
   * not a remark.
   */
  public record Appended(Optional<Conversations.Placed> placed, Optional<String> refused)
      implements Sent {}

  public static Behavior<Append> create(String id) {
    return Behaviors.setup(context -> new ConversationEntity(context.getSystem(), id));
  }

  private ConversationEntity(ActorSystem<?> system, String id) {
    super(
        PersistenceId.ofUniqueId(KEY.name() + "|" + id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(20), 0.2));
    this.seal = new EntitySeal(system.classicSystem(), persistenceId().id());
  }

  @Override
  public ConversationState emptyState() {
    return ConversationState.EMPTY;
  }

  @Override
  public EventHandler<ConversationState, JournalRow<ConversationTurn>> eventHandler() {
    return (state, row) -> state.after(seal.open(row, ConversationTurn.class).turn(), row.digest());
  }

  @Override
  public CommandHandlerWithReply<Append, JournalRow<ConversationTurn>, ConversationState>
      commandHandler() {
    return this::append;
  }

  private ReplyEffect<JournalRow<ConversationTurn>, ConversationState> append(
      ConversationState state, Append it) {
    boolean first = state.digest().isEmpty();
    Appended known = told(state, it);
    if (known.placed().isPresent() || (first && it.share().isEmpty())) {
      return Effect().reply(it.replyTo(), known);
    }
    if (state.erased()
        || (state.placed().size() >= MOST && it.fact() instanceof ConversationTurn.Said)) {
      return Effect()
          .reply(
              it.replyTo(),
              new Appended(
                  Optional.empty(),
                  Optional.of(
                      state.erased()
                          ? "The conversation was erased."
                          : "A conversation holds " + MOST + " remarks at most.")));
    }
    var turn =
        new ConversationTurn(
            Instant.now(),
            state.digest(),
            first ? it.share().orElseThrow() : state.share(),
            List.of(it.fact()));
    return Effect()
        .persist(seal.close(turn, first))
        .thenReply(it.replyTo(), after -> told(after, it));
  }

  private static Appended told(ConversationState state, Append it) {
    return new Appended(
        it.fact() instanceof ConversationTurn.Said said
            ? Optional.ofNullable(state.placed().get(said.remark().key()))
            : Optional.empty(),
        Optional.empty());
  }
}
