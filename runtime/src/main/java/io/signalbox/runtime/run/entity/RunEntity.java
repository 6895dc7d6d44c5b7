package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.journal.EntitySeal;
import io.signalbox.protocol.journal.FreshIds;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.LocalShards;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.run.Unjournalled;
import io.signalbox.runtime.catalog.Definitions;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.run.Begun;
import io.signalbox.runtime.run.Effect;
import io.signalbox.runtime.run.Effects;
import io.signalbox.runtime.run.Freezing;
import io.signalbox.runtime.run.HearingFacts;
import io.signalbox.runtime.run.Phase;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Spoken;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Summaries;
import io.signalbox.runtime.run.Timers;
import io.signalbox.runtime.run.entity.Turning.Decided;
import io.signalbox.runtime.run.entity.Turning.Pending;
import io.signalbox.runtime.storage.RecentRows;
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
 *   <li>Each command is queued as a {@link Stimulus}. A message to itself ({@link Own.Flush})
 *       closes the batch.
 *   <li>The entity loads the definition and the tenant's rules ({@link Own.Ready}), and any blobs
 *       ({@link Own.Fetched}).
 *   <li>The interpreter, a pure function, turns the state and the inputs into events.
 *   <li>Large values are stored as blobs ({@link Own.Stored}), and then the row that refers to
 *       them.
 *   <li>Only now does anything become visible. {@link RunDoing} executes the effects that {@link
 *       Effects} derives, and {@link RunAnswers} replies to the callers.
 * </ol>
 *
 * <p>A crash at any point loses only what was not journalled. The recovered entity begins with
 * {@link Stimulus.Recovered}: the interpreter determines which calls have an unknown outcome, and
 * {@link Effects#standing} which effects to repeat. Every failure is retried or reported to the
 * waiting callers, and nothing here blocks.
 *
 * <p>Longer than 300 lines because it keeps everything that may write to a run's journal in one
 * place, in the order in which it happens.
 */
public final class RunEntity
    extends EventSourcedBehaviorWithEnforcedReplies<RunCommand, JournalRow<Turn>, RunEntity.Kept> {
  private static final String DUE = "due";
  private static final String STORE = "store";
  private static final String IDLE = "idle";
  private static final String THAW = "thaw";
  private static final String EVICT = "evict";
  private static final String LEAVE = "leave";

  /** Pekko's scheduler accepts at most 248 days, so a later timer is set in several steps. */
  private static final Duration LONGEST_ALARM = Duration.ofDays(1);

  /** How often, and how many times, a stopping run checks whether all replies have been sent. */
  private static final Duration LEAVE_EVERY = Duration.ofMillis(20);

  private static final int LEAVE_LOOKS = 100;

  /** This is twice as often as the rules are refreshed. */
  private static final Duration THAW_EVERY = Duration.ofMillis(500);

  /**
   * The state and the digest of the last stored row.
   *
   * @param claimed whether the run ever had a value stored as a blob; its state then holds blob
   *     references
   */
  public record Kept(RunState state, String head, boolean claimed) {}

  /**
   * A row that is being written and the state that it leads to, so that it is not applied twice.
   */
  private record Folded(JournalRow<Turn> row, RunState state) {}

  private static final SnapshotSerializer SNAPSHOTS = new SnapshotSerializer();

  private final RunId run;
  private final RunParts parts;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final RunDoing doing;
  private final RunAnswers answers;
  private final RunMoves moves;
  private final Followers followers;
  private final RecentRows recent;
  private final RunClaims claims;
  private final Growth growth;
  private final TurnMemory.Seat seat;
  private final Turning turning;
  private final EntitySeal seal;
  private final Unjournalled.News news;
  private final List<Pending> arrived = new ArrayList<>();
  private Optional<Definition> definition = Optional.empty();
  private Optional<Decided> storing = Optional.empty();
  private boolean flushing;
  private final SlowLane.Use use = new SlowLane.Use();
  private boolean deciding;
  private boolean heard;
  private boolean frozen;
  private boolean loading;
  private boolean revived = true;
  private boolean resting;
  private int leaving;
  private Optional<Folded> folded = Optional.empty();
  private Optional<Instant> alarm = Optional.empty();

  /** Creates the entity of one run. It restarts with backoff when its journal fails. */
  public static Behavior<RunCommand> create(
      String entityId, RunParts parts, ActorRef<ClusterSharding.ShardCommand> shard) {
    Behavior<RunCommand> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new RunEntity(RunId.parse(entityId), parts, context, timers, shard)));
    return Behaviors.supervise(behavior)
        .onFailure(
            RuntimeException.class,
            SupervisorStrategy.restartWithBackoff(
                parts.settings().minBackoff(), parts.settings().maxBackoff(), 0.2));
  }

  /** Returns the message with which the shard stops the entity. */
  public static RunCommand stop() {
    return new Own.Stop();
  }

  private RunEntity(
      RunId run,
      RunParts parts,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId(RunCommand.KEY.name() + "|" + run.text()),
        SupervisorStrategy.restartWithBackoff(
            parts.settings().minBackoff(), parts.settings().maxBackoff(), 0.2));
    this.run = run;
    this.parts = parts;
    this.context = context;
    this.timers = timers;
    this.shard = shard;
    settleIn();
    this.news = Unjournalled.of(Adapter.toClassic(context.getSystem())).open(run);
    this.doing = new RunDoing(run, parts, context, timers, news);
    this.moves = new RunMoves(run, parts);
    this.followers = new Followers(run);
    this.answers =
        new RunAnswers(
            run,
            doing,
            parts.settings().maxWaiters(),
            parts.interpreter().bounds().limits().listed());
    this.recent = RecentRows.of(Adapter.toClassic(context.getSystem()));
    this.seal = new EntitySeal(Adapter.toClassic(context.getSystem()), persistenceId().id());
    ActorRef<RunCommand> self = context.getSelf();
    this.growth =
        new Growth(
            run,
            parts.interpreter().bounds().limits().heldBytes(),
            parts.holdings(),
            why -> self.tell(new Own.Evicted(why)));
    this.seat = parts.turnMemory().seat(run.tenant(), () -> self.tell(new Own.Flush()));
    this.claims =
        new RunClaims(
            run.tenant(), parts.blobs(), turn -> seal.close(turn, turn.previous().isEmpty()));
    this.turning = new Turning(run, parts, claims);
  }

  /** Records that this run's shard is hosted on this node. */
  private void settleIn() {
    ActorRef<?> above = Adapter.toTyped(Adapter.toClassic(context).parent());
    LocalShards.of(Adapter.toClassic(context.getSystem())).note(run, above);
    FreshIds.of(Adapter.toClassic(context.getSystem())).wakes(persistenceId().id(), above);
  }

  @Override
  public Kept emptyState() {
    return new Kept(RunState.UNSTARTED, "", false);
  }

  @Override
  public EventHandler<Kept, JournalRow<Turn>> eventHandler() {
    return (kept, stored) -> {
      JournalRow<Turn> row = seal.open(stored, Turn.class);
      return new Kept(
          known(row).orElseGet(() -> kept.state().after(row.turn())),
          row.digest(),
          kept.claimed() || row.turn().claims().isPresent());
    };
  }

  private Optional<RunState> known(JournalRow<Turn> row) {
    return folded.filter(f -> f.row() == row).map(Folded::state);
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(parts.settings().snapshotEvery(), 2);
  }

  @Override
  public SnapshotAdapter<Kept> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(Kept kept) {
        return seal.close(RunSnapshot.of(kept), SNAPSHOTS);
      }

      @Override
      public Kept fromJournal(Object from) {
        return ((RunSnapshot) seal.open(from, SNAPSHOTS)).kept();
      }
    };
  }

  @Override
  public SignalHandler<Kept> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            kept -> {
              rest(parts.settings().idle());
              growth.count(kept.state()); // This also counts an ended run that is only being read.
              if (alive(kept.state())) {
                revived = false;
                if (parts.longTurns().deadly(run)) {
                  parts.longTurns().forget(run);
                  arrive(deadly(), Optional.empty());
                }
                news.known().forEach(it -> arrive(performed(it), Optional.empty()));
                arrive(new Stimulus.Recovered(news.underWay()), Optional.empty());
              }
            })
        .onSignal(PreRestart.instance(), _ -> release())
        .onSignal(
            PostStop.instance(),
            _ -> {
              release();
              news.close();
            })
        .build();
  }

  private void release() {
    doing.unwritten();
    seat.leave();
    growth.release();
  }

  private static Stimulus deadly() {
    return new Stimulus.Control(
        Verb.SUSPEND,
        "system:runs",
        Optional.of(
            "Twice the node that hosted this run stopped while the run was deciding its next step,"
                + " so the run may be the cause. Resume it to try again, or cancel it."),
        Optional.empty());
  }

  private static Stimulus performed(RunCommand.Performed c) {
    return new Stimulus.Performed(c.key(), c.attempt(), c.outcome(), c.guarded());
  }

  private static boolean alive(RunState state) {
    return state.phase() instanceof Phase.Running
        || state.phase() instanceof Phase.Suspended
        || state.phase() instanceof Phase.Frozen
        || state.census().children() > 0;
  }

  @Override
  public CommandHandlerWithReply<RunCommand, JournalRow<Turn>, Kept> commandHandler() {
    return this::handle;
  }

  private ReplyEffect<JournalRow<Turn>, Kept> handle(Kept kept, RunCommand command) {
    heard |= !(command instanceof Own.Idle);
    return switch (command) {
      case RunCommand.Start c -> {
        if (c.settled()) {
          answers.patient(c.replyTo());
        }
        yield take(kept, new Stimulus.Start(c.order(), Tags.fresh()), Optional.of(c.replyTo()));
      }
      case RunCommand.Control c ->
          take(
              kept,
              new Stimulus.Control(c.verb(), c.by(), c.reason(), c.task()),
              Optional.of(c.replyTo()));
      case RunCommand.Resolve c ->
          take(
              kept,
              new Stimulus.Resolved(
                  c.task(), c.call(), c.outcome(), c.result(), c.reason(), c.by()),
              Optional.of(c.replyTo()));
      case RunCommand.Decide c ->
          take(
              kept,
              new Stimulus.Decided(
                  c.approvalId(),
                  c.decision(),
                  c.by(),
                  c.reason(),
                  c.arguments(),
                  c.argumentsHash(),
                  c.via()),
              Optional.of(c.replyTo()));
      case RunCommand.Handle c ->
          take(
              kept,
              new Stimulus.Handled(c.approvalId(), c.how(), c.by(), c.to(), c.reason()),
              Optional.of(c.replyTo()));
      case RunCommand.Deliver c -> deliver(kept, c);
      case RunCommand.Performed c -> take(kept, performed(c), Optional.empty());
      case RunCommand.Noticed c ->
          take(kept, new Stimulus.Noticed(c.key(), c.guarded()), Optional.empty());
      case RunCommand.RequestTool c -> wanted(kept, c);
      case RunCommand.Drive c ->
          take(
              kept,
              new Stimulus.Driven(c.wish(), c.by(), c.process(), c.ticket()),
              Optional.of(c.replyTo()));
      case RunCommand.Follow c -> {
        followers.follow(c, kept.state());
        yield Effect().noReply();
      }
      case RunCommand.Said c -> {
        followers.hear(c, kept.state());
        yield Effect().noReply();
      }
      case RunCommand.Get c -> Effect().reply(c.replyTo(), answers.told(kept.state()));
      case RunCommand.Shares c ->
          Effect().reply(c.replyTo(), Spoken.share(run, kept.state(), c.conversation()));
      case RunCommand.GetApproval c ->
          Effect().reply(c.replyTo(), answers.approval(kept.state(), c.approvalId()));
      case RunCommand.Await c -> await(kept.state(), c.replyTo());
      case RunCommand.Wake c -> wake(kept.state(), c.seenAt());
      case RunCommand.GoOn c -> goOn(c);
      case RunCommand.Migrate c -> migrate(kept.state(), c);
      case RunCommand.Fork c -> fork(kept.state(), c);
      case Own.Checked c -> checked(kept, c);
      case Own.Unchecked c -> unread(c.order().replyTo(), c.why());
      case Own.Copied c -> copied(kept, c);
      case Own.CopiedWhole c -> {
        claims.take(c.values());
        yield copied(kept, c.copied());
      }
      case Own.Copy c -> begun(kept, c);
      case Own.Uncopied c -> unread(c.order().replyTo(), c.why());
      case Own.Due _ -> due(kept);
      case Own.Flush _ -> flush(kept);
      case Own.Ready c -> ready(kept, c);
      case Own.NotReady c -> notReady(c.why());
      case Own.Fetched c -> fetched(kept, c);
      case Own.Reached c -> reached(kept, c.decided());
      case Own.Broken c -> broken(c.why());
      case Own.Stored c -> stored(kept, c.failure());
      case Own.StoreAgain _ -> store();
      case Own.Act c -> act(c);
      case Own.ActLater c -> actLater(c);
      case Own.Again c -> again(kept.state(), c.effect());
      case Own.AgainLater c -> {
        timers.startSingleTimer(c.key(), new Own.Again(c.effect()), c.pause());
        yield Effect().noReply();
      }
      case Own.Subscribed c -> subscribed(kept.state(), c);
      case Own.ChildFound c ->
          take(
              kept,
              new Stimulus.ChildFound(
                  c.key(),
                  c.workflow().map(Definitions.Named::ref),
                  c.workflow().map(Definitions.Named::digest).orElse("")),
              Optional.empty());
      case Own.ChildGone c ->
          take(kept, new Stimulus.ChildGone(c.key(), c.how()), Optional.empty());
      case Own.Noted _ -> Effect().noReply();
      case Own.Evicted c -> evicted(kept.state(), c.why());
      case Own.Idle _ -> idle(kept.state());
      case Own.Stop _ -> leave(kept.state());
      default -> throw new IllegalArgumentException("Unknown run command: " + command.getClass());
    };
  }

  // Receiving inputs

  private ReplyEffect<JournalRow<Turn>, Kept> take(
      Kept kept, Stimulus stimulus, Optional<ActorRef<RunReply>> replyTo) {
    if (arrived.isEmpty() && !flushing && !engaged() && kept.state().census().lone()) {
      arrived.add(new Pending(stimulus, replyTo));
      return flush(kept);
    }
    arrive(stimulus, replyTo);
    return Effect().noReply();
  }

  /**
   * Queues an input. Inputs that arrive before the flush are decided in one batch, and later ones
   * form the next.
   */
  private void arrive(Stimulus stimulus, Optional<ActorRef<RunReply>> replyTo) {
    if (replyTo.isPresent() && arrived.size() >= parts.settings().maxArrived()) {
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
    arrived.add(new Pending(stimulus, replyTo));
    if (!flushing) {
      flushing = true;
      context.getSelf().tell(new Own.Flush());
    }
  }

  /**
   * Delivers an event. If another node has written to the journal, the subscription may be newer
   * than this state.
   */
  private ReplyEffect<JournalRow<Turn>, Kept> deliver(Kept kept, RunCommand.Deliver c) {
    if (HearingFacts.isAhead(c.subscription(), kept.state())) {
      passivate();
      return Effect()
          .reply(
              c.replyTo(),
              new RunReply.Refused(
                  new Refusal.TooBusy(
                      "The run is reloading its journal. Retry shortly.", Duration.ofSeconds(1))));
    }
    return take(
        kept, new Stimulus.Delivered(c.subscription(), c.event()), Optional.of(c.replyTo()));
  }

  /** A tool call that is already settled is answered at once, without an event batch. */
  private ReplyEffect<JournalRow<Turn>, Kept> wanted(Kept kept, RunCommand.RequestTool c) {
    Effects.orphaned(kept.state(), c.session(), c.agentKey()).ifPresent(doing::act);
    kept.state().live().values().stream()
        .filter(
            a ->
                a.asked()
                    .map(q -> q.callId().equals(c.callId()) && q.session().equals(c.session()))
                    .orElse(false))
        .flatMap(
            a ->
                Effects.answerAgent(
                    run, parts.rulebooks().current(run.tenant()), a.id(), kept.state())
                    .stream())
        .forEach(doing::act);
    return take(
        kept,
        new Stimulus.ToolWanted(
            c.session(), c.agentKey(), c.callId(), c.tool(), c.arguments(), c.memory()),
        Optional.empty());
  }

  private ReplyEffect<JournalRow<Turn>, Kept> wake(RunState state, long seenAt) {
    boolean stale = lastSequenceNumber(context) > seenAt;
    if (!stale && alive(state)) {
      definition.ifPresent(_ -> retell(state));
      arrive(new Stimulus.Tick(), Optional.empty());
    }
    return Effect().noReply();
  }

  /** Applies a handover before the in-flight calls are decided. */
  private ReplyEffect<JournalRow<Turn>, Kept> goOn(RunCommand.GoOn c) {
    c.underWay().forEach(news::sent);
    arrived.replaceAll(
        p ->
            p.stimulus() instanceof Stimulus.Recovered
                ? new Pending(new Stimulus.Recovered(c.underWay()), p.replyTo())
                : p);
    return Effect().noReply();
  }

  /** Returns whether a caller waits for the result of a batch in progress. */
  private boolean owes() {
    return arrived.stream().anyMatch(p -> p.replyTo().isPresent())
        || storing.filter(decided -> !decided.owed().isEmpty()).isPresent();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> leave(RunState state) {
    if (owes() && leaving < LEAVE_LOOKS) {
      leaving++;
      timers.startSingleTimer(LEAVE, new Own.Stop(), LEAVE_EVERY);
      return Effect().noReply();
    }
    List<RunCommand.Performed> rest = news.close();
    if (!resting && alive(state) && (soon(state) || busy(state) || !rest.isEmpty())) {
      Set<String> underWay =
          arrived.stream()
              .flatMap(
                  p ->
                      p.stimulus() instanceof Stimulus.Recovered r
                          ? Stream.of(r.underWay())
                          : Stream.empty())
              .findFirst()
              .orElseGet(() -> HandOver.underWay(state, parts.clock().instant()));
      HandOver.goOn(context.getSystem(), run, underWay, rest);
    }
    return Effect().stop().thenNoReply();
  }

  private void retell(RunState state) {
    Effects.standing(run, parts.rulebooks().current(run.tenant()), state).forEach(doing::act);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> again(RunState state, Effect effect) {
    if (Effects.standing(run, parts.rulebooks().current(run.tenant()), state).contains(effect)) {
      doing.act(effect);
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> subscribed(RunState state, Own.Subscribed s) {
    doing.subscribed(s);
    answers.tellWaiters(state);
    return Effect().noReply();
  }

  // Deciding

  private ReplyEffect<JournalRow<Turn>, Kept> flush(Kept kept) {
    flushing = false;
    if (engaged()) {
      return Effect().noReply(); // The inputs are decided after the previous batch is stored.
    }
    Optional<String> digest = digest(kept.state());
    if (digest.isEmpty()) {
      answerAll(
          new RunReply.Refused(
              new Refusal.NotFound("There is no run " + run.id() + ".")
                  .withCode(ErrorCode.RUN_NOT_FOUND)));
      arrived.clear();
      return Effect().noReply();
    }
    if (definition.isPresent()) {
      return turn(kept, definition.get());
    }
    return loading ? Effect().noReply() : load(kept, digest.get());
  }

  /** Returns whether a batch is in progress that is not yet in the journal. */
  private boolean engaged() {
    return deciding || storing.isPresent();
  }

  private Optional<String> digest(RunState state) {
    return state
        .begun()
        .map(Begun::digest)
        .or(
            () ->
                arrived.stream()
                    .flatMap(
                        p ->
                            p.stimulus() instanceof Stimulus.Start s
                                ? Optional.of(s.order().digest()).stream()
                                : Optional.<String>empty().stream())
                    .findFirst());
  }

  /** A new run must see everything that was deployed before it started, on any node. */
  private long catalog() {
    return arrived.stream()
        .flatMap(
            p ->
                p.stimulus() instanceof Stimulus.Start s
                    ? s.order().catalog().stream()
                    : Optional.<Long>empty().stream())
        .findFirst()
        .orElse(0L);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> load(Kept kept, String digest) {
    CompletableFuture<Own.Ready> needed =
        parts
            .definitions()
            .byDigest(run.tenant(), digest)
            .thenCombine(parts.rulebooks().load(run.tenant(), catalog()), Own.Ready::new)
            .toCompletableFuture();
    if (needed.state() == Future.State.SUCCESS) {
      return ready(kept, needed.resultNow()); // The node has it cached, which is the usual case.
    }
    loading = true;
    context.pipeToSelf(
        needed, (ready, failure) -> failure == null ? ready : new Own.NotReady(failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> ready(Kept kept, Own.Ready ready) {
    loading = false;
    if (!digest(kept.state()).equals(Optional.of(ready.definition().digest()))) {
      return flush(kept); // The run has migrated to another definition in the meantime.
    }
    definition = Optional.of(ready.definition());
    return turn(kept, ready.definition());
  }

  private ReplyEffect<JournalRow<Turn>, Kept> notReady(Throwable why) {
    loading = false;
    seat.leave();
    context.getLog().warn("Run {} could not load its definition, rules or blobs.", run, why);
    answerAll(
        new RunReply.Refused(
            new Refusal.TooBusy(
                "The run's definition, rules or blobs are unavailable. Retry shortly.",
                Duration.ofSeconds(2))));
    // Inputs without a waiting caller stay queued, such as results and the recovery of calls.
    wakeAt(parts.clock().instant().plusSeconds(2));
    return Effect().noReply();
  }

  private void answerAll(RunReply reply) {
    arrived.forEach(p -> p.replyTo().ifPresent(to -> to.tell(reply)));
    arrived.removeIf(p -> p.replyTo().isPresent());
  }

  /** Fetches the blobs that a decision needs. They arrive as {@link Own.Fetched}. */
  private void fetch(Set<Claim> missing) {
    if (!loading) {
      loading = true;
      context.pipeToSelf(
          claims.fetch(missing),
          (values, failure) ->
              failure == null ? new Own.Fetched(values) : new Own.NotReady(failure));
    }
  }

  private ReplyEffect<JournalRow<Turn>, Kept> fetched(Kept kept, Own.Fetched fetched) {
    loading = false;
    claims.take(fetched.values());
    return flush(kept);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> turn(Kept kept, Definition pinned) {
    List<Stimulus> stimuli = arrived.stream().map(Pending::stimulus).toList();
    int most = claims.together(stimuli);
    Set<Claim> missing = claims.missing(kept, stimuli.subList(0, most));
    long made =
        parts.slow().heavy(pinned.digest(), use)
            ? parts.interpreter().bounds().limits().turnBytes()
            : 0;
    if (!seat.take(made + missing.stream().mapToLong(Claim::bytes).sum())) {
      return Effect().noReply(); // The entity is flushed again once memory is available.
    }
    if (!missing.isEmpty()) {
      fetch(missing);
      return Effect().noReply();
    }
    List<Pending> next = List.copyOf(arrived.subList(0, most));
    Supplier<Decided> decide = () -> turning.decide(kept, pinned, next);
    if (!parts.slow().wants(pinned.digest(), use)) {
      return reached(kept, parts.slow().here(pinned.digest(), use, decide));
    }
    deciding = true;
    context.pipeToSelf(
        parts.slow().decide(run.tenant(), pinned.digest(), use, decide),
        (decided, failure) -> failure == null ? new Own.Reached(decided) : new Own.Broken(failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> broken(Throwable why) {
    if (why instanceof Error error) {
      throw error; // This ends the process, as it would have on the actor's own thread.
    }
    throw new IllegalStateException("An event batch could not be decided.", why);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> reached(Kept kept, Decided decided) {
    deciding = false;
    arrived.subList(0, decided.heeded().size()).clear();
    if (decided.written().isEmpty()) {
      journalled(decided.heeded());
      return Effect()
          .none()
          .thenRun(
              (Kept k) -> {
                settle(kept, k, decided.rules(), List.of(), decided.owed());
                goOn(decided.goOn());
              })
          .thenNoReply();
    }
    RunClaims.Written written = decided.written().get();
    if (!kept.claimed() && written.row().turn().claims().isEmpty()) {
      // Without blobs, the decided state is exactly what the row leads to.
      folded = Optional.of(new Folded(written.row(), decided.state()));
    }
    if (written.keep().isEmpty()) {
      return persist(kept, decided, written);
    }
    storing = Optional.of(decided);
    return store();
  }

  /** Starts the next batch for unfinished work or for inputs that arrived in the meantime. */
  private void goOn(boolean unfinished) {
    claims.trim();
    seat.leave();
    if (unfinished) {
      arrive(new Stimulus.Tick(), Optional.empty());
    } else if (!arrived.isEmpty() && !flushing) {
      flushing = true;
      context.getSelf().tell(new Own.Flush());
    }
  }

  /** Stores the blobs before the batch that refers to them. */
  private ReplyEffect<JournalRow<Turn>, Kept> store() {
    storing
        .flatMap(Decided::written)
        .ifPresent(
            written ->
                context.pipeToSelf(
                    claims.keep(written.keep()),
                    (_, failure) -> new Own.Stored(Optional.ofNullable(failure))));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> stored(Kept kept, Optional<Throwable> failure) {
    if (failure.isPresent()) {
      context.getLog().warn("Run {} could not store a blob and will retry.", run, failure.get());
      timers.startSingleTimer(STORE, new Own.StoreAgain(), Duration.ofSeconds(2));
      return Effect().noReply();
    }
    Decided decided = storing.orElseThrow();
    storing = Optional.empty();
    RunClaims.Written written = decided.written().orElseThrow();
    claims.kept(written.keep());
    return persist(kept, decided, written);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> persist(
      Kept kept, Decided decided, RunClaims.Written written) {
    List<Fact> facts = written.row().turn().facts();
    Rulebook rules = decided.rules();
    recent.add(persistenceId().id(), lastSequenceNumber(context) + 1, written.row());
    Optional<List<Effect>> foreseen =
        known(written.row()).map(after -> Effects.of(run, rules, facts, kept.state(), after));
    foreseen.ifPresent(effects -> doing.expect(effects, rules));
    return Effect()
        .persist(written.row())
        .thenRun(
            (Kept k) -> {
              doing.written();
              journalled(decided.heeded());
              claims.stored(
                  k, decided.state(), Summaries.status(decided.state()) != RunStatus.RUNNING);
              foreseen
                  .orElseGet(() -> Effects.of(run, rules, facts, kept.state(), k.state()))
                  .forEach(effect -> act(effect, k.claimed()));
              settle(kept, k, rules, facts, decided.owed());
              RunTelemetry.tell(run, kept.state(), written.row().turn(), k.state());
              growth
                  .after(decided.state(), k.state(), decided.weight())
                  .ifPresent(why -> arrive(why, Optional.empty()));
              goOn(decided.goOn());
            })
        .thenNoReply();
  }

  private void journalled(List<Stimulus> heeded) {
    for (Stimulus stimulus : heeded) {
      if (stimulus instanceof Stimulus.Performed p) {
        news.journalled(p.key(), p.attempt());
      }
    }
  }

  // Migration and forks

  private ReplyEffect<JournalRow<Turn>, Kept> migrate(RunState state, RunCommand.Migrate order) {
    Optional<Refusal> no = RunMoves.objection(state, run);
    if (no.isPresent()) {
      return refuse(order.replyTo(), no.get());
    }
    context.pipeToSelf(
        moves.check(state, order),
        (checked, failure) -> failure == null ? checked : new Own.Unchecked(order, failure));
    return Effect().noReply();
  }

  /**
   * Migrates only after the whole journal was checked. Rows written in the meantime are checked
   * first.
   */
  private ReplyEffect<JournalRow<Turn>, Kept> checked(Kept kept, Own.Checked c) {
    Optional<Refusal> no = RunMoves.objection(kept.state(), run);
    if (no.isPresent()) {
      return refuse(c.order().replyTo(), no.get());
    }
    boolean behind = c.replay().state().nextSeq() != kept.state().nextSeq();
    if ((behind || engaged()) && c.replay().stopped().isEmpty()) {
      if (RunMoves.tooOften(c)) {
        return refuse(c.order().replyTo(), RunMoves.tooFast());
      }
      context.pipeToSelf(
          moves.onward(c),
          (checked, failure) -> failure == null ? checked : new Own.Unchecked(c.order(), failure));
      return Effect().noReply();
    }
    Optional<Refusal> verdict = RunMoves.verdict(c.replay());
    if (verdict.isPresent()) {
      return refuse(c.order().replyTo(), verdict.get());
    }
    Begun begun = kept.state().began();
    if (c.order().dryRun() || begun.digest().equals(c.order().digest())) {
      return Effect().reply(c.order().replyTo(), answers.told(kept.state()));
    }
    Fact moved =
        new Fact.RunMigrated(
            c.order().by(),
            begun.workflow(),
            begun.digest(),
            c.order().workflow(),
            c.order().digest());
    Instant now = parts.clock().instant();
    RunState state = kept.state().after(moved, now);
    return Effect()
        .persist(seal.close(turning.turnOf(kept, List.of(moved), state, now), false))
        .thenRun((Kept _) -> definition = Optional.of(c.replay().definition()))
        .thenReply(c.order().replyTo(), (Kept k) -> answers.told(k.state()));
  }

  private ReplyEffect<JournalRow<Turn>, Kept> fork(RunState state, RunCommand.Fork order) {
    if (state.begun().isPresent() || !arrived.isEmpty()) {
      return refuse(order.replyTo(), used());
    }
    context.pipeToSelf(
        moves.copy(order),
        (copied, failure) -> failure == null ? copied : new Own.Uncopied(order, failure));
    return Effect().noReply();
  }

  private static Refusal used() {
    return new Refusal.Conflict("A run with this id was started before.")
        .withCode(ErrorCode.RUN_ALREADY_EXISTS);
  }

  /** The copied rows and the fork's first own row are one write, so a fork is never partial. */
  private ReplyEffect<JournalRow<Turn>, Kept> copied(Kept kept, Own.Copied c) {
    if (kept.state().begun().isPresent() || !arrived.isEmpty()) {
      return refuse(c.order().replyTo(), used());
    }
    if (c.refusal().isPresent() || c.definition().isEmpty()) {
      return refuse(c.order().replyTo(), c.refusal().orElseGet(RunEntity::used));
    }
    Definition goesOn = c.definition().get();
    Rulebook rules = parts.rulebooks().current(run.tenant());
    Instant now = parts.clock().instant();
    List<JournalRow<Turn>> rows = new ArrayList<>();
    Kept copy = kept;
    for (Turn turn : c.prefix()) {
      Turn own = RunMoves.copyOf(turn, c.order(), copy.head());
      JournalRow<Turn> row = seal.close(own, rows.isEmpty());
      rows.add(row);
      boolean claimed = copy.claimed() || turn.claims().isPresent();
      copy = new Kept(copy.state().after(turn), row.digest(), claimed);
    }
    Stimulus forked =
        new Stimulus.Forked(
            c.order().order(), c.prefix().getLast().at(), RunMoves.emitted(c.prefix()));
    Set<Claim> missing = claims.missing(copy, List.of(forked));
    if (!missing.isEmpty()) {
      context.pipeToSelf(
          claims.fetch(missing),
          (values, failure) ->
              failure == null
                  ? new Own.CopiedWhole(c, values)
                  : new Own.Uncopied(c.order(), failure));
      return Effect().noReply();
    }
    RunState whole = claims.whole(copy);
    var decision = parts.interpreter().decide(run, goesOn, rules, whole, claims.whole(forked), now);
    if (decision.refusal().isPresent()) {
      return refuse(c.order().replyTo(), decision.refusal().get());
    }
    RunState state = whole;
    for (Fact fact : decision.facts()) {
      state = state.after(fact, now);
    }
    RunClaims.Written last = claims.written(turning.turnOf(copy, decision.facts(), state, now));
    rows.add(last.row());
    Own.Copy ready =
        new Own.Copy(c.order(), goesOn, rows, decision.facts(), decision.unfinished(), last.keep());
    if (last.keep().isEmpty()) {
      return begun(kept, ready);
    }
    // Blobs are stored before the batch that refers to them.
    context.pipeToSelf(
        claims.keep(last.keep()),
        (_, failure) -> failure == null ? ready : new Own.Uncopied(c.order(), failure));
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> begun(Kept kept, Own.Copy copy) {
    if (kept.state().begun().isPresent() || !arrived.isEmpty()) {
      return refuse(copy.order().replyTo(), used());
    }
    Rulebook rules = parts.rulebooks().current(run.tenant());
    return Effect()
        .persist(copy.rows())
        .thenRun(
            (Kept k) -> {
              definition = Optional.of(copy.definition());
              claims.rest();
              // Start from an empty state, so that no work of the source run is cancelled.
              Effects.of(run, rules, copy.facts(), RunState.UNSTARTED, k.state())
                  .forEach(doing::act);
              settle(kept, k, rules, List.of(), List.of());
              if (copy.unfinished()) {
                arrive(new Stimulus.Tick(), Optional.empty());
              }
            })
        .thenReply(copy.order().replyTo(), (Kept k) -> answers.told(k.state()));
  }

  private ReplyEffect<JournalRow<Turn>, Kept> refuse(ActorRef<RunReply> replyTo, Refusal why) {
    return Effect().reply(replyTo, new RunReply.Refused(why));
  }

  private ReplyEffect<JournalRow<Turn>, Kept> unread(ActorRef<RunReply> replyTo, Throwable why) {
    context.getLog().warn("Run {} could not read a journal or a definition.", run, why);
    return refuse(
        replyTo,
        new Refusal.TooBusy(
            "The run's journal or definition is unavailable. Retry shortly.",
            Duration.ofSeconds(2)));
  }

  private void act(Effect effect, boolean claimed) {
    if (claimed) {
      doing.act(effect);
    } else {
      doing.act(effect, effect); // The run has no blobs to resolve.
    }
  }

  private ReplyEffect<JournalRow<Turn>, Kept> act(Own.Act c) {
    if (c.whole().equals(c.effect())) {
      doing.act(c.effect());
    } else {
      doing.act(c.whole(), c.effect());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<Turn>, Kept> actLater(Own.ActLater c) {
    doing.actLater(c.effect());
    return Effect().noReply();
  }

  private void settle(
      Kept before, Kept kept, Rulebook rules, List<Fact> facts, List<RunAnswers.Owed> owed) {
    if (!revived) {
      revived = true;
      Effects.standing(run, rules, kept.state()).forEach(doing::act);
    }
    answers.give(owed, before.state(), facts, kept.state());
    followers.tell(kept.state());
    thaws(rules, kept.state());
    Timers.next(kept.state()).ifPresent(this::wakeAt);
    if (!facts.isEmpty() && !alive(kept.state()) && arrived.isEmpty()) {
      // The run has ended. A later reader recovers it from its journal.
      claims.rest();
      passivate();
    }
  }

  private void passivate() {
    resting = true;
    shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
  }

  /** Polls for the end of a freeze, which sends no message. */
  private void thaws(Rulebook rules, RunState state) {
    if (Freezing.waits(rules, state)) {
      frozen = true;
      timers.startSingleTimer(THAW, new Own.Due(), THAW_EVERY);
    } else if (frozen) {
      frozen = false;
      Effects.standing(run, rules, state).forEach(doing::act);
    }
  }

  /**
   * An earlier timer is kept. It costs one extra wake-up, whereas resetting it would cost every
   * batch.
   */
  private void wakeAt(Instant at) {
    if (alarm.filter(set -> !set.isAfter(at)).isEmpty()) {
      alarm = Optional.of(at);
      Duration whole = Duration.between(parts.clock().instant(), at);
      Duration left = whole.compareTo(LONGEST_ALARM) > 0 ? LONGEST_ALARM : whole;
      timers.startSingleTimer(
          DUE, new Own.Due(), left.isNegative() ? Duration.ZERO : left.plusMillis(1));
    }
  }

  private ReplyEffect<JournalRow<Turn>, Kept> due(Kept kept) {
    alarm = Optional.empty();
    return take(kept, new Stimulus.Tick(), Optional.empty());
  }

  private ReplyEffect<JournalRow<Turn>, Kept> await(RunState state, ActorRef<RunReply> replyTo) {
    if ((state.begun().isEmpty() && arrived.isEmpty() && !engaged()) || answers.settled(state)) {
      return Effect().reply(replyTo, answers.told(state));
    }
    answers.await(replyTo);
    return Effect().noReply();
  }

  /** Uses one timer, because a receive timeout would be reset by every message. */
  private void rest(Duration idle) {
    heard = false;
    timers.startSingleTimer(IDLE, new Own.Idle(), idle);
  }

  private ReplyEffect<JournalRow<Turn>, Kept> idle(RunState state) {
    boolean quiet = !heard;
    rest(parts.settings().idle());
    if (!quiet || engaged()) {
      return Effect().noReply();
    }
    claims.rest();
    if (arrived.isEmpty() && !soon(state) && !busy(state)) {
      passivate();
    }
    return Effect().noReply();
  }

  /**
   * Handles an eviction. A waiting run loses nothing by passivating, because its timers are also in
   * the database.
   */
  private ReplyEffect<JournalRow<Turn>, Kept> evicted(RunState state, Stimulus.Overgrown why) {
    if (!growth.stillHolds(state, why.bytes())) {
      return Effect().noReply();
    }
    if (busy(state)) {
      if (Growth.canFault(state)) {
        arrive(why, Optional.empty());
      }
    } else if (engaged() || !arrived.isEmpty()) {
      timers.startSingleTimer(
          EVICT,
          new Own.Evicted(why),
          THAW_EVERY); // The batch in progress determines which case applies.
    } else {
      passivate();
    }
    return Effect().noReply();
  }

  private boolean soon(RunState state) {
    return Timers.next(state)
        .map(at -> at.isBefore(parts.clock().instant().plus(parts.settings().keepAwake())))
        .orElse(false);
  }

  /**
   * A suspended run with a call in flight is busy too, because passivation would make the outcome
   * unknown.
   */
  private boolean busy(RunState state) {
    return state.phase() instanceof Phase.Frozen
        || Summaries.status(state) == RunStatus.RUNNING
        || !HandOver.underWay(state, parts.clock().instant()).isEmpty();
  }
}
