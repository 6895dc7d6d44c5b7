package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.RunDoor;
import io.signalbox.agents.model.Utterance;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.blob.Checking;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.journal.EntitySeal;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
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
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The event-sourced entity of one agent session. It journals the decisions of {@link SessionLoop}
 * and then calls the model, requests tools from the run, or replies to the sender. Work that was in
 * flight when it stopped is repeated when it starts.
 *
 * <p>Longer than 300 lines because every command of a session is handled here.
 */
public final class SessionEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        SessionCommand, JournalRow<SessionTurn>, SessionState> {
  private static final SessionSnapshots SNAPSHOTS = new SessionSnapshots();
  private static final SessionCommand LOOK = new SessionCommand.Wake(Long.MAX_VALUE);

  private final ActorContext<SessionCommand> context;
  private final TimerScheduler<SessionCommand> timers;
  private final SessionId id;
  private final SessionSettings settings;
  private final SessionLoop loop;
  private final ModelDesk desk;
  private final RunDoor runs;
  private final GuardedTalk talk;
  private final SessionParts parts;
  private final ActorRef<ShardCommand> shard;
  private final EntitySeal seal;
  private Optional<Asking> asking = Optional.empty();
  private Optional<String> heldBy = Optional.empty();
  private String life = "";
  private Utterance utterance = new Utterance();

  /** Whether the journal contains a model call that an earlier incarnation started. */
  private boolean inherited;

  /** The model call that this incarnation has in flight or is waiting to retry. */
  private record Asking(String key, int call, int tries, CompletableFuture<ModelAnswer> answer) {
    boolean is(String otherKey, int otherCall) {
      return key.equals(otherKey) && call == otherCall;
    }
  }

  private record Said(String key, int call, int tries, ModelAnswer answer)
      implements SessionCommand {}

  private record AskAgain(String key, int call, int tries) implements SessionCommand {}

  /** The input guardrails have checked a message. {@code heard} is empty if the check failed. */
  private record Looked(SessionCommand.Converse asked, Optional<GuardedTalk.Heard> heard)
      implements SessionCommand {}

  /** An attempt to store a reply has ended. {@code outcome} is empty if it must be retried. */
  private record Kept(String key, Optional<Outcome> outcome) implements SessionCommand {}

  /** The checkpoint from which a session in a forked run starts has been looked up. */
  private record Seeded(SessionCommand.Converse message, Optional<JsonNode> past)
      implements SessionCommand {}

  private record Replayed(SessionCommand.Continue order, Optional<JsonNode> past)
      implements SessionCommand {}

  private enum Idle implements SessionCommand {
    IDLE
  }

  /** Creates the behaviour of the session with this id. */
  public static Behavior<SessionCommand> create(
      SessionId id, SessionParts parts, ActorRef<ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new SessionEntity(context, timers, id, parts, shard)));
  }

  private SessionEntity(
      ActorContext<SessionCommand> context,
      TimerScheduler<SessionCommand> timers,
      SessionId id,
      SessionParts parts,
      ActorRef<ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId("session|" + id.text()),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(20), 0.2));
    this.context = context;
    this.timers = timers;
    this.id = id;
    this.parts = parts;
    this.settings = parts.settings();
    this.loop = new SessionLoop(settings.maxQueue());
    this.desk = new ModelDesk(parts.model(), parts.accounts(), settings);
    this.runs = parts.runs();
    this.talk = new GuardedTalk(parts.watch(), parts.blobs());

    this.shard = shard;
    this.seal = new EntitySeal(Adapter.toClassic(context.getSystem()), persistenceId().id());
  }

  @Override
  public SessionState emptyState() {
    return SessionState.empty(id);
  }

  @Override
  public CommandHandlerWithReply<SessionCommand, JournalRow<SessionTurn>, SessionState>
      commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> handle(
      SessionState state, SessionCommand command) {
    Instant now = Instant.now();
    return switch (command) {
      case SessionCommand.Converse it
          when state.earlier().isEmpty()
              && !state.erased()
              && it.brief().flatMap(Brief::seed).isPresent() ->
          replay(it.brief().flatMap(Brief::seed).orElseThrow(), past -> new Seeded(it, past));
      case Seeded it -> seeded(state, it, now);
      case SessionCommand.Continue it -> replay(it.from(), past -> new Replayed(it, past));
      case Replayed it -> replayed(state, it, now);
      case SessionCommand.GetMailbox it -> Effect().reply(it.replyTo(), Mailboxes.of(state));
      case SessionCommand.Steer it ->
          heed(
              state,
              Mailboxes.objection(state, it.act()),
              () -> Mailboxes.steer(state, it.act(), now),
              it.replyTo(),
              now);
      case SessionCommand.Listen it ->
          Effect()
              .reply(
                  it.replyTo(),
                  new SessionCommand.Live(
                      lastSequenceNumber(context),
                      asking.map(_ -> utterance.words()).orElse(""),
                      asking.map(_ -> utterance.thoughts()).orElse("")));
      case Kept it -> kept(state, it, now);
      case SessionCommand.Converse it when unheard(state, it) -> look(it);
      case Looked it -> looked(state, it, now);
      case SessionCommand.Converse it -> store(state, loop.converse(state, it, now), now);
      case SessionCommand.ModelReplied it -> store(state, loop.modelReplied(state, it, now), now);
      case SessionCommand.ToolSettled it -> store(state, loop.toolSettled(state, it, now), now);
      case SessionCommand.Abandon it -> store(state, loop.abandon(state, it, now), now);
      case SessionCommand.Get it -> Effect().reply(it.replyTo(), view(state));
      case SessionCommand.Wake it -> wake(state, it, now);
      case SessionCommand.Erase it -> erase(state, it, now);
      case Said it -> said(state, it, now);
      case AskAgain it -> askAgain(state, it);
      case Idle _ -> idle();
      default -> Effect().unhandled().thenNoReply();
    };
  }

  /** A message that the session already knows was checked when it first arrived. */
  private static boolean unheard(SessionState state, SessionCommand.Converse message) {
    return GuardedTalk.watched(message)
        && state.answered(message.key()).isEmpty()
        && state.open(message.key()).isEmpty();
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> look(SessionCommand.Converse it) {
    context.pipeToSelf(
        talk.hear(it),
        (heard, failure) -> {
          if (failure != null) {
            context
                .getSystem()
                .log()
                .error("The guardrails failed while checking message {}.", it.key(), failure);
          }
          return new Looked(it, Optional.ofNullable(heard));
        });
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> looked(
      SessionState state, Looked looked, Instant now) {
    if (looked.heard().isEmpty()) {
      var broken =
          new Outcome.Failed(
              "runtime",
              500,
              "The guardrails could not check the message. See the gateway's log for the cause.",
              Optional.empty());
      runs.tell(
          looked.asked().run(),
          new RunCommand.Performed(looked.asked().key(), looked.asked().attempt(), broken));
      return Effect().noReply();
    }
    looked.heard().get().told().ifPresent(told -> runs.tell(looked.asked().run(), told));
    return looked
        .heard()
        .get()
        .message()
        .map(message -> store(state, loop.converse(state, message, now), now))
        .orElseGet(() -> Effect().noReply());
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> store(
      SessionState state, SessionLoop.Decision decision, Instant now) {
    return stored(state, decision, now).thenNoReply();
  }

  private EffectBuilder<JournalRow<SessionTurn>, SessionState> stored(
      SessionState state, SessionLoop.Decision decision, Instant now) {
    if (decision.facts().isEmpty()) {
      decision.effects().forEach(effect -> carryOut(state, effect));
      return Effect().none();
    }
    SessionState after = state;
    for (var fact : decision.facts()) {
      after = after.after(fact, now);
    }
    var claims = Checking.claims(decision.facts()).stream().map(Claim::digest).sorted().toList();
    var row =
        seal.close(
            new SessionTurn(
                now,
                state.digest(),
                decision.facts(),
                after.active().isPresent(),
                claims.isEmpty() ? Optional.empty() : Optional.of(claims),
                after.halted()),
            state.digest().isEmpty());
    return Effect()
        .persist(row)
        .thenRun(stored -> decision.effects().forEach(effect -> carryOut(stored, effect)));
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> heed(
      SessionState state,
      Optional<Refusal> no,
      Supplier<SessionLoop.Decision> decision,
      ActorRef<SessionCommand.Heeded> replyTo,
      Instant now) {
    return stored(state, no.isPresent() ? SessionLoop.Decision.NOTHING : decision.get(), now)
        .thenReply(replyTo, _ -> new SessionCommand.Heeded(no));
  }

  /**
   * Loads a checkpoint from the journal. If the journal cannot be read, the sender repeats its
   * request.
   */
  private ReplyEffect<JournalRow<SessionTurn>, SessionState> replay(
      Brief.Point point, Function<Optional<JsonNode>, SessionCommand> then) {
    context.pipeToSelf(
        Patiently.run(() -> Past.at(parts.commons().journals(), point)),
        (past, failure) -> failure == null ? then.apply(past) : LOOK);
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> seeded(
      SessionState state, Seeded it, Instant now) {
    Brief.Point from = it.message().brief().flatMap(Brief::seed).orElseThrow();
    var fact =
        new SessionFact.Continued(
            from.session(),
            from.key(),
            "run:" + it.message().run().id(),
            it.past().orElseGet(Json::object));
    return stored(
            state,
            state.earlier().isPresent()
                ? SessionLoop.Decision.NOTHING
                : SessionLoop.goOn(state, now, fact),
            now)
        .thenReply(context.getSelf(), _ -> it.message());
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> replayed(
      SessionState state, Replayed it, Instant now) {
    Brief.Point from = it.order().from();
    return heed(
        state,
        it.past().isEmpty()
            ? Optional.of(new Refusal.NotFound("The session has answered no such message."))
            : Mailboxes.objection(state, from.session()),
        () ->
            SessionLoop.goOn(
                state,
                now,
                new SessionFact.Continued(
                    from.session(), from.key(), it.order().by(), it.past().orElseThrow())),
        it.order().replyTo(),
        now);
  }

  /** A reply that could not be stored is retried at the next wake-up, until its run abandons it. */
  private ReplyEffect<JournalRow<SessionTurn>, SessionState> kept(
      SessionState state, Kept it, Instant now) {
    return store(
        state,
        it.outcome()
            .map(outcome -> SessionLoop.kept(state, it.key(), outcome, now))
            .orElse(SessionLoop.Decision.NOTHING),
        now);
  }

  /**
   * Requests a tool call. The run evaluates its policies against everything that the agent has
   * read.
   */
  private void request(SessionState state, SessionEffect.RequestTool it) {
    Exchange exchange = state.open(it.key()).orElseThrow();
    var heard =
        Listening.needed(exchange)
            ? Patiently.run(() -> parts.listening().to(exchange))
            : CompletableFuture.completedFuture(Overheard.NOTHING);
    // If the context cannot be loaded, the tool is requested again at the next wake-up.
    var _ =
        heard.thenAccept(
            more ->
                runs.tell(
                    it.run(),
                    new RunCommand.RequestTool(
                        id,
                        it.key(),
                        it.call().id(),
                        it.call().tool(),
                        it.call().arguments(),
                        Optional.of(
                                Stream.concat(state.recalled().stream(), more.recalled()).toList())
                            .filter(all -> !all.isEmpty()))));
  }

  private void carryOut(SessionState state, SessionEffect effect) {
    switch (effect) {
      case SessionEffect.AskModel ask
          when asking.filter(it -> it.is(ask.key(), ask.call())).isPresent() -> {}
      case SessionEffect.AskModel ask -> askModel(state, ask.key(), ask.call(), 1);
      case SessionEffect.RequestTool it -> request(state, it);
      case SessionEffect.Keep(String key) ->
          context.pipeToSelf(
              Patiently.run(() -> parts.keeping().keep(id, state.open(key).orElseThrow())),
              (outcome, failure) -> {
                if (failure != null) {
                  context
                      .getSystem()
                      .log()
                      .warn("Could not store the reply to {}. It will be retried.", key, failure);
                }
                return new Kept(key, Optional.ofNullable(outcome));
              });
      case SessionEffect.Answer it -> runs.tell(it.run(), GuardedTalk.answer(it));
      case SessionEffect.GiveUp gone -> giveUp(gone.key());
    }
  }

  private void askModel(SessionState state, String key, int call, int tries) {
    state
        .active()
        .ifPresent(
            exchange -> {
              CompletableFuture<ModelAnswer> answer = consult(state, exchange, tries);
              asking = Optional.of(new Asking(key, call, tries, answer));
              context.pipeToSelf(
                  answer,
                  (said, failure) ->
                      new Said(key, call, tries, failure == null ? said : desk.failure(failure)));
            });
  }

  /**
   * Calls the model. Values that are stored as blobs are loaded first, so that the prompt is
   * complete.
   */
  private CompletableFuture<ModelAnswer> consult(SessionState state, Exchange exchange, int tries) {
    String bill = "%s/%d/%d/%s".formatted(exchange.key(), exchange.asked(), tries, life);
    inherited = false;
    utterance = new Utterance();
    // Output is not streamed if a guardrail must check it first.
    Optional<Utterance> live =
        Optional.of(utterance)
            .filter(
                _ ->
                    exchange.received().agent().abilities().stream()
                        && exchange
                            .received()
                            .guards()
                            .filter(it -> it.watch(Stage.OUTPUT))
                            .isEmpty());
    return talk.listening(
        exchange,
        desk.ask(
            bill,
            exchange.received(),
            () ->
                Prompt.of(
                    state,
                    Patiently.get(parts.blobs().checkOut(id.tenant(), exchange)).spelt(),
                    Listening.needed(exchange)
                        ? parts.listening().guarded(exchange, parts.listening().to(exchange))
                        : Overheard.NOTHING,
                    live)));
  }

  private void giveUp(String key) {
    asking
        .filter(it -> it.key().equals(key))
        .ifPresent(
            it -> {
              timers.cancel(key);
              it.answer().cancel(false);
              asking = Optional.empty();
            });
  }

  /** Ignores the answers of calls that were cancelled or that an earlier incarnation made. */
  private ReplyEffect<JournalRow<SessionTurn>, SessionState> said(
      SessionState state, Said said, Instant now) {
    if (asking
        .filter(it -> it.is(said.key(), said.call()) && it.tries() == said.tries())
        .isEmpty()) {
      return Effect().noReply();
    }
    heldBy = Optional.empty();
    Optional<Duration> held = ModelDesk.held(said.answer());
    if (held.isPresent()) {
      heldBy = ((ModelAnswer.Failed) said.answer()).limited().map(Limited::rule);
      timers.startSingleTimer(
          said.key(), new AskAgain(said.key(), said.call(), said.tries()), held.get());
      return Effect().noReply();
    }
    if (desk.triesAgain(said.answer(), said.tries())) {
      context
          .getLog()
          .info(
              "Model call {} of message {} failed and will be retried: {}",
              said.call(),
              said.key(),
              said.answer());
      timers.startSingleTimer(
          said.key(),
          new AskAgain(said.key(), said.call(), said.tries() + 1),
          desk.pause(said.answer(), said.tries()));
      return Effect().noReply();
    }
    asking = Optional.empty();
    state
        .active()
        .ifPresent(
            it ->
                GuardedTalk.noticed(said.key(), said.answer())
                    .ifPresent(told -> runs.tell(it.received().run(), told)));
    var reply = new SessionCommand.ModelReplied(said.key(), said.call(), said.answer());
    return store(state, loop.modelReplied(state, reply, now), now);
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> askAgain(
      SessionState state, AskAgain again) {
    if (asking.filter(it -> it.is(again.key(), again.call())).isPresent()) {
      askModel(state, again.key(), again.call(), again.tries());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionTurn>, SessionState> wake(
      SessionState state, SessionCommand.Wake wake, Instant now) {
    if (inherited && asking.isEmpty()) {
      inherited = false;
      return store(state, SessionLoop.recovered(state, now), now);
    }
    if (lastSequenceNumber(context) <= wake.seenAt()) {
      Effects.inFlight(state).forEach(effect -> carryOut(state, effect));
    }
    return Effect().noReply();
  }

  /** Storing the erasure row deletes the encryption key, and the session is then passivated. */
  private ReplyEffect<JournalRow<SessionTurn>, SessionState> erase(
      SessionState state, SessionCommand.Erase it, Instant now) {
    Optional<String> no = SessionLoop.objection(state);
    if (no.isPresent() || state.erased()) {
      return Effect().reply(it.replyTo(), new SessionCommand.Erased(no));
    }
    SessionFact gone = new SessionFact.SessionErased(it.by(), it.reason());
    return Effect()
        .persist(seal.close(new SessionTurn(now, state.digest(), List.of(gone), false), false))
        .thenRun(_ -> shard.tell(new Passivate<>(context.getSelf())))
        .thenReply(it.replyTo(), _ -> new SessionCommand.Erased(Optional.empty()));
  }

  /**
   * Passivates the session unless a model call is in flight. Waiting for a tool needs no memory,
   * because the run's answer wakes the session.
   */
  private ReplyEffect<JournalRow<SessionTurn>, SessionState> idle() {
    if (asking.isEmpty()) {
      shard.tell(new Passivate<>(context.getSelf()));
    }
    return Effect().noReply();
  }

  private SessionView view(SessionState state) {
    return new SessionView(
        id.agent(),
        id.session(),
        state.busy() ? "busy" : "idle",
        Transcript.shown(state.transcript()),
        state.usage(),
        heldBy.filter(_ -> asking.isPresent()));
  }

  @Override
  public EventHandler<SessionState, JournalRow<SessionTurn>> eventHandler() {
    return (state, row) -> state.after(seal.open(row, SessionTurn.class));
  }

  @Override
  public SnapshotAdapter<SessionState> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(SessionState state) {
        return seal.close(state, SNAPSHOTS);
      }

      @Override
      public SessionState fromJournal(Object from) {
        return (SessionState) seal.open(from, SNAPSHOTS);
      }
    };
  }

  @Override
  public SignalHandler<SessionState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::recovered)
        .onSignal(PostStop.instance(), _ -> asking.ifPresent(it -> it.answer().cancel(false)))
        .build();
  }

  private void recovered(SessionState state) {
    context.setReceiveTimeout(settings.passivateAfter(), Idle.IDLE);
    timers.cancelAll();
    life = UUID.randomUUID().toString();
    asking.ifPresent(it -> it.answer().cancel(false));
    asking = Optional.empty();
    inherited = state.active().isPresent();
    if (inherited) {
      context.getSelf().tell(LOOK);
    }
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
