package io.signalbox.agents.session;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.signalbox.agents.session.ContextWindow.LearnedLimit;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ContextCompaction;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageDefinition;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The state of an agent's session, derived from its journal. Every part of it is bounded.
 *
 * @param digest the digest of the last journal row; empty before the first row
 * @param open the unanswered messages; of the started ones, the last has asked the model last
 * @param answered the newest answers, so that a repeated message gets the same answer
 * @param memory the earlier turns that the model is shown
 * @param erased whether the content was erased, after which the session accepts no messages
 * @param home the namespaces of the first run that used the session and of its ancestors; runs of
 *     other namespaces must not read the session, except for its owner's crews
 * @param earlier the compacted history; absent until the session has processed a message or
 *     continues from another session
 * @param paused whether the session starts no further messages
 * @param owner absent before the first message, and after a snapshot of an earlier version
 * @param audience absent in the same cases
 * @param definition the definition to which later messages may refer; absent in rows before format
 *     12
 * @param inline whether it is certain that no part of the state refers to a blob
 */
record SessionState(
    SessionId id,
    String digest,
    List<AgentExchange> open,
    List<Answered> answered,
    List<RememberedTurn> memory,
    List<TranscriptEntry> transcript,
    Usage usage,
    boolean erased,
    Optional<List<String>> home,
    Optional<CompactedHistory> earlier,
    boolean paused,
    Optional<Owner> owner,
    Optional<Audience> audience,
    Optional<StoredDefinition> definition,
    boolean inline) {
  static final int MAX_ANSWERED = 256;

  SessionState {
    open = List.copyOf(open);
    answered = List.copyOf(answered);
    memory = List.copyOf(memory);
    transcript = List.copyOf(transcript);
  }

  /** Who has used a session. Once it is personal or shared, it stays so. */
  enum Audience {
    /** Only the workflows of its owner have used it. */
    UNDECIDED,
    /**
     * Its owner has talked in it, or has used it from both a crew and a workflow, so it is closed
     * to the runs of other owners.
     */
    PERSONAL,
    /** The workflows of several owners have used it. */
    SHARED
  }

  /** An outcome that was or will be reported to a run, and how the last waits of its turn ended. */
  record Answered(
      String key,
      RunId run,
      int attempt,
      Outcome outcome,
      Optional<String> replay,
      Optional<List<SessionEvent.WaitEnded>> waits) {}

  /** A definition and the number of the row that holds it. */
  record StoredDefinition(MessageDefinition value, long row) {}

  CompactedHistory history() {
    return earlier.orElse(CompactedHistory.EMPTY);
  }

  SessionHistory shownHistory() {
    return new SessionHistory(memory, history());
  }

  /** Returns the reason why the mailbox needs an operator's attention, if there is one. */
  Optional<String> haltReason() {
    return open.stream().anyMatch(it -> it.phase() instanceof TurnPhase.Undelivered)
        ? Optional.of("undelivered")
        : Optional.of("paused").filter(_ -> paused);
  }

  static SessionState empty(SessionId id) {
    return new SessionState(
        id,
        "",
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        Usage.NONE,
        false,
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        true);
  }

  /** Returns the turn that may use the model. There is none while all started turns only wait. */
  Optional<AgentExchange> active() {
    return new TurnScheduler(this).active();
  }

  List<AgentExchange> started() {
    return Lists.newArrayList(Iterables.filter(open, it -> it.phase().isStarted()));
  }

  /** Returns the started turns, and the one that is about to start. */
  Stream<AgentExchange> inProgress() {
    List<AgentExchange> started = started();
    return started.size() == open.size()
        ? started.stream()
        : Stream.concat(started.stream(), active().filter(it -> !it.phase().isStarted()).stream());
  }

  List<SessionWait> waits() {
    return open.stream().flatMap(it -> it.waits().open().stream()).toList();
  }

  Optional<AgentExchange> open(String key) {
    return Iterables.tryFind(open, it -> it.key().equals(key)).toJavaUtil();
  }

  Optional<Answered> answered(String key) {
    return Iterables.tryFind(answered, it -> it.key().equals(key)).toJavaUtil();
  }

  boolean hasFailed(String key) {
    return answered(key).filter(it -> !(it.outcome() instanceof Outcome.Succeeded)).isPresent();
  }

  boolean busy() {
    return !open.isEmpty();
  }

  SessionState after(JournalRow<SessionEventBatch> row) {
    SessionState state = this;
    SessionEventBatch batch = row.batch();
    if (batch.findReference().isPresent()) {
      long number = batch.findReference().get();
      batch = batch.with(definition.filter(it -> it.row() == number).orElseThrow().value(), number);
    }
    for (SessionEvent event : batch.facts()) {
      state = state.after(event, batch.at());
    }
    return state.withLastRow(row);
  }

  /** Returns the state that follows a row whose events it already has. */
  SessionState withLastRow(JournalRow<SessionEventBatch> row) {
    var copy = new Draft();
    copy.digest = row.digest();
    copy.definition =
        row.batch()
            .definedIn()
            .flatMap(
                number -> row.batch().findDefinition().map(it -> new StoredDefinition(it, number)))
            .or(() -> definition);
    return copy.build();
  }

  /** Returns what the row with this number stores of a batch. */
  SessionEventBatch withDefinitionOnce(SessionEventBatch batch, long row) {
    Optional<MessageDefinition> given = batch.findDefinition();
    if (given.isEmpty()) {
      return batch;
    }
    return definition
        .filter(it -> it.value().isSameAs(given.get()))
        .map(it -> batch.with(MessageDefinition.OMITTED, it.row()))
        .orElseGet(() -> batch.with(given.get(), row));
  }

  /** Applies one event. An event about a message that is not open changes nothing. */
  SessionState after(SessionEvent event, Instant at) {
    SessionState after = SessionEventApplier.apply(withOwnerOf(event), event, at);
    return after.inline && mayReferToBlobs(event) ? after.with(it -> it.inline = false) : after;
  }

  private static boolean mayReferToBlobs(SessionEvent event) {
    return event instanceof SessionEvent.Continued
        || !BlobExternalizer.findReferences(event).isEmpty();
  }

  /** Returns the state without the exchange, and with its answer. */
  SessionState withAnswered(Answered answer) {
    var copy = new Draft();
    copy.open = open.stream().filter(other -> !other.key().equals(answer.key())).toList();
    copy.answered = appendBounded(answered, answer, MAX_ANSWERED);
    copy.earlier = Optional.of(open(answer.key()).map(this::counting).orElseGet(this::history));
    return copy.build();
  }

  /** Returns the turn's position in the session, counted from 1. */
  int numberOf(AgentExchange turn) {
    return turn.number() > 0 ? turn.number() : history().turns() + 1;
  }

  /** A turn is counted once, when it ends or is first overtaken. */
  CompactedHistory counting(AgentExchange turn) {
    return (turn.number() > 0 ? history() : history().withNextTurn()).withTrustOf(turn);
  }

  SessionState withCheckpoint(SessionCheckpoint checkpoint) {
    var copy = new Draft();
    copy.memory = checkpoint.memory();
    copy.transcript = checkpoint.transcript().stream().map(TranscriptEntry::of).toList();
    copy.home = home.or(checkpoint::home);
    // A turn that a rewind drops can still have an action, so the chat goes on loading them.
    CompactedHistory past = checkpoint.earlier();
    boolean loadsActions = history().actions().isPresent();
    List<ActionNote> notes = ActionNote.afterRewind(this, past.notes());
    copy.earlier = Optional.of(loadsActions ? past.withActions(notes, false) : past);
    return copy.build();
  }

  SessionState asErased() {
    var copy = new Draft();
    copy.open = List.of();
    copy.answered = List.of();
    copy.memory = List.of();
    copy.transcript = List.of();
    copy.erased = true;
    copy.definition = Optional.empty();
    copy.earlier = Optional.empty();
    copy.paused = false;
    return copy.build();
  }

  SessionState withPaused(boolean isPaused) {
    return with(it -> it.paused = isPaused);
  }

  SessionState withHistory(SessionHistory history) {
    var copy = new Draft();
    copy.memory = history.turns();
    copy.earlier = Optional.of(history.earlier());
    return copy.build();
  }

  SessionState withEarlier(CompactedHistory history) {
    return with(it -> it.earlier = Optional.of(history));
  }

  SessionState withExchange(String key, UnaryOperator<AgentExchange> change) {
    return with(
        copy ->
            copy.open = Lists.transform(open, it -> it.key().equals(key) ? change.apply(it) : it));
  }

  SessionState withOpen(Stream<AgentExchange> changed) {
    return with(it -> it.open = changed.toList());
  }

  SessionState withTranscript(List<TranscriptEntry> updated) {
    return with(it -> it.transcript = updated);
  }

  /** Returns whether a run of this origin may read the session. */
  boolean isOpenTo(Optional<MessageOrigin> origin) {
    return !isOutsideHome(origin) || origin.filter(this::isSharedWithOwnCrew).isPresent();
  }

  private boolean isOutsideHome(Optional<MessageOrigin> origin) {
    return home.flatMap(own -> namespaces(origin).filter(it -> Collections.disjoint(own, it)))
        .isPresent();
  }

  /**
   * The author of a crew cannot choose its namespace. A session that only its owner has used
   * therefore serves that owner's crews beside the workflows of one namespace.
   */
  private boolean isSharedWithOwnCrew(MessageOrigin origin) {
    return currentAudience() != Audience.SHARED
        && owner
            .filter(it -> !it.equals(Owner.ADMINISTRATORS) && OwnedNames.isSame(it, origin.owner()))
            .isPresent()
        && (areCrews(origin.namespaces()) || home.filter(SessionState::areCrews).isPresent());
  }

  private static boolean areCrews(List<String> namespaces) {
    return namespaces.stream().allMatch(InternalTools.CREWS::equals);
  }

  /** Returns the state with the owner that its first message or its fork gives it. */
  SessionState withOwnerOf(SessionEvent event) {
    if (owner.isPresent() || !open.isEmpty() || !answered.isEmpty()) {
      return this;
    }
    var copy = new Draft();
    copy.owner = SessionOwners.of(id, event);
    boolean isFork = event instanceof SessionEvent.Continued;
    copy.audience = copy.owner.map(_ -> isFork ? Audience.PERSONAL : Audience.UNDECIDED);
    return copy.build();
  }

  /** An earlier version's snapshot shows only whether any workflow has used the session. */
  Audience currentAudience() {
    return audience.orElse(home.isEmpty() ? Audience.PERSONAL : Audience.UNDECIDED);
  }

  private Audience audienceAfter(MessageOrigin origin) {
    if (currentAudience() != Audience.UNDECIDED) {
      return currentAudience();
    }
    if (owner.filter(it -> OwnedNames.isSame(it, origin.owner())).isEmpty()) {
      return Audience.SHARED;
    }
    return SessionOwners.isDirect(origin.namespaces()) ? Audience.PERSONAL : Audience.UNDECIDED;
  }

  SessionState withOwnerNamespaces(Optional<MessageOrigin> origin) {
    var copy = new Draft();
    if (isOutsideHome(origin) && origin.filter(this::isSharedWithOwnCrew).isPresent()) {
      // Other owners could otherwise read the turns of a namespace that is not theirs.
      copy.audience = Optional.of(Audience.PERSONAL);
      copy.home = home.filter(it -> !areCrews(it)).or(() -> namespaces(origin));
    } else {
      copy.audience = origin.map(this::audienceAfter).or(() -> audience);
      copy.home = home.or(() -> namespaces(origin));
    }
    return copy.build();
  }

  /** Returns empty for direct HTTP callers, whose access was already checked by the HTTP API. */
  private static Optional<List<String>> namespaces(Optional<MessageOrigin> origin) {
    return origin
        .map(MessageOrigin::namespaces)
        .filter(it -> !it.contains(MessageOrigin.SYSTEM_NAMESPACE));
  }

  SessionState plusUsage(Usage additional) {
    return with(it -> it.usage = usage.plus(additional));
  }

  static <T> List<T> appendBounded(List<T> list, T item, int maxSize) {
    List<T> kept =
        new ArrayList<>(list.subList(Math.max(0, list.size() + 1 - maxSize), list.size()));
    kept.add(item);
    return List.copyOf(kept);
  }

  private SessionState with(Consumer<Draft> change) {
    var copy = new Draft();
    change.accept(copy);
    return copy.build();
  }

  /** The changeable parts of a copy. */
  private final class Draft {
    String digest = SessionState.this.digest;
    Optional<Owner> owner = SessionState.this.owner;
    Optional<Audience> audience = SessionState.this.audience;
    List<AgentExchange> open = SessionState.this.open;
    List<Answered> answered = SessionState.this.answered;
    List<RememberedTurn> memory = SessionState.this.memory;
    List<TranscriptEntry> transcript = SessionState.this.transcript;
    Usage usage = SessionState.this.usage;
    boolean erased = SessionState.this.erased;
    Optional<List<String>> home = SessionState.this.home;
    Optional<CompactedHistory> earlier = SessionState.this.earlier;
    boolean paused = SessionState.this.paused;
    boolean inline = SessionState.this.inline;
    Optional<StoredDefinition> definition = SessionState.this.definition;

    SessionState build() {
      return new SessionState(
          id,
          digest,
          open,
          answered,
          memory,
          transcript,
          usage,
          erased,
          home,
          earlier,
          paused,
          owner,
          audience,
          definition,
          inline);
    }
  }

  /** Applies the events of a session to its state. All methods are pure. */
  private static final class SessionEventApplier {
    private static final int MAX_ENDED_WAITS = 32;
    private static final Outcome ABANDONED =
        SessionStepPlanner.conflict(ErrorCode.RUN_CANCELLED, "The run abandoned this message.");

    static SessionState apply(SessionState before, SessionEvent event, Instant at) {
      SessionState after =
          new TurnScheduler(applyToTurn(before, event, at)).withOvertakenTurnsSetAside();
      return ActionNote.update(before, after, event);
    }

    private static SessionState applyToTurn(SessionState before, SessionEvent event, Instant at) {
      Optional<AgentExchange> subject =
          event instanceof SessionEvent.MessageReceived it
              ? Optional.of(AgentExchange.of(it))
              : before.open(event.key());
      var transcript =
          subject.map(it -> SessionTranscript.after(before.transcript(), it, event, at));
      SessionState state = transcript.map(before::withTranscript).orElse(before);
      return switch (event) {
        case SessionEvent.MessageReceived it ->
            withoutExpiredLimit(withoutReplacedTurns(state, it), it.agent(), at)
                .withOpen(Stream.concat(state.open().stream(), Stream.of(AgentExchange.of(it))))
                .withOwnerNamespaces(it.origin());
        case SessionEvent.ModelAsked it ->
            new TurnScheduler(withLearnedLimit(modelAsked(state, it), it, at)).withLatest(it.key());
        case SessionEvent.ModelReplied it ->
            withSummary(withStep(state, it).plusUsage(it.consumedUsage()), it);
        case SessionEvent.ToolSettled it -> withPinned(withStep(state, it), it);
        case SessionEvent.Concluded _,
            SessionEvent.Undelivered _,
            SessionEvent.WaitStarted _,
            SessionEvent.WaitSettled _,
            SessionEvent.Interrupted _ ->
            withStep(state, event);
        case SessionEvent.WaitEnded it ->
            withStep(state, it).withExchange(it.key(), turn -> turn.resumedAt(at));
        case SessionEvent.Steered it -> steered(state, it);
        case SessionEvent.Continued it ->
            state.withCheckpoint(
                SessionCheckpoint.of(it.past()).after(it.appends() ? state.memory() : List.of()));
        case SessionEvent.Replied it ->
            ended(state, it.key(), it.reportedOutcome(), it.keepsFailure());
        case SessionEvent.Abandoned it -> ended(state, it.key(), ABANDONED, it.keepsFailure());
        case SessionEvent.SessionErased it ->
            it.leavesSessionUsable() ? SessionState.empty(state.id()) : state.asErased();
      };
    }

    private static SessionState withoutReplacedTurns(
        SessionState state, SessionEvent.MessageReceived message) {
      List<RememberedTurn> kept =
          state.memory().stream()
              .filter(it -> it.work().filter(work -> message.replaces(work.key())).isEmpty())
              .toList();
      return kept.size() == state.memory().size()
          ? state
          : state.withHistory(new SessionHistory(kept, state.history()));
    }

    private static SessionState withStep(SessionState state, SessionEvent step) {
      SessionState next = state.withExchange(step.key(), it -> it.with(step));
      for (String answer :
          state.open(step.key()).stream().flatMap(it -> it.waits().answersIn(step)).toList()) {
        next = next.withEarlier(next.history().withAnswer(answer));
      }
      return next;
    }

    private static SessionState modelAsked(SessionState before, SessionEvent.ModelAsked asked) {
      boolean isOrdinary =
          !asked.again() && asked.purpose().isEmpty() && asked.compaction().isEmpty();
      SessionState state =
          (isOrdinary ? before : withStep(before, asked))
              .withExchange(asked.key(), it -> it.withModelCall(asked.call()))
              .plusUsage(asked.consumedUsage());
      Optional<AgentExchange> exchange = state.open(asked.key());
      if (exchange.isEmpty() || asked.compaction().isEmpty()) {
        return state;
      }
      int limit = ContextWindow.limit(state, exchange.get());
      return state.withHistory(state.shownHistory().after(asked.compaction().get(), limit));
    }

    private static SessionState withLearnedLimit(
        SessionState state, SessionEvent.ModelAsked asked, Instant at) {
      Optional<Integer> window =
          state.open(asked.key()).map(it -> ContextWindow.tokens(it.received().agent()));
      return asked
          .compaction()
          .flatMap(ContextCompaction::modelLimit)
          .filter(_ -> window.isPresent())
          .map(it -> new LearnedLimit(it.model(), it.tokens(), Optional.of(at), window))
          .map(it -> withLimit(state, Optional.of(it)))
          .orElse(state);
    }

    private static SessionState withoutExpiredLimit(
        SessionState state, AgentDefinition agent, Instant at) {
      return state.history().modelLimit().filter(it -> !it.holds(agent, at)).isPresent()
          ? withLimit(state, Optional.empty())
          : state;
    }

    private static SessionState withLimit(SessionState state, Optional<LearnedLimit> limit) {
      return state.withEarlier(state.history().withModelLimit(limit));
    }

    private static SessionState withSummary(SessionState state, SessionEvent.ModelReplied replied) {
      Optional<AgentExchange> turn = state.open(replied.key());
      return turn.filter(
              it -> it.purpose(replied.call()).equals(Optional.of(SessionStepPlanner.SUMMARY)))
          .flatMap(_ -> SessionStepPlanner.summaryOf(replied.answer()))
          .map(it -> state.shownHistory().withSummary(it, turn.get().compaction(replied.call())))
          .map(state::withHistory)
          .orElse(state);
    }

    private static SessionState withPinned(SessionState state, SessionEvent.ToolSettled settled) {
      if (!(settled.outcome() instanceof Outcome.Succeeded) || MemoryRecall.isResult(settled)) {
        return state;
      }
      return state
          .open(settled.key())
          .filter(it -> it.offeredTool(InternalTools.PIN).isPresent())
          .map(it -> it.settled().getLast().call())
          .filter(it -> it.tool().equals(InternalTools.PIN))
          .map(it -> state.history().withPinned(it.arguments().path("fact").asText()))
          .map(state::withEarlier)
          .orElse(state);
    }

    private static SessionState ended(
        SessionState state, String key, Outcome outcome, boolean keepsFailure) {
      Optional<AgentExchange> exchange = state.open(key);
      if (exchange.isEmpty()) {
        return state;
      }
      var received = exchange.get().received();
      List<SessionEvent.WaitEnded> waits = exchange.get().waits().ended().toList();
      var newestWaits = waits.subList(Math.max(0, waits.size() - MAX_ENDED_WAITS), waits.size());
      Outcome reported = withUsage(outcome, exchange.get().usage());
      var replay = ReplaySessionGuard.replayOf(received.origin());
      var endedWaits = Optional.of(newestWaits).filter(it -> !it.isEmpty());
      SessionState closed =
          state.withAnswered(
              new SessionState.Answered(
                  key, received.run(), received.attempt(), reported, replay, endedWaits));
      return RememberedTurn.of(exchange.get(), outcome, keepsFailure)
          .map(it -> closed.withHistory(closed.shownHistory().with(it, received.agent())))
          .orElse(closed);
    }

    /** A failure reports what was paid for, as a reply does. */
    private static Outcome withUsage(Outcome outcome, Usage usage) {
      return outcome instanceof Outcome.Failed it
              && usage.inputTokens() + usage.outputTokens() + usage.costMicros() > 0
          ? it.withUsage(usage)
          : outcome;
    }

    private static SessionState steered(SessionState state, SessionEvent.Steered action) {
      return switch (action.act()) {
        case PAUSE, RESUME -> state.withPaused(action.act() == Mailbox.Act.PAUSE);
        case STEP -> withStep(state, action);
        case EDIT ->
            state.withExchange(
                action.key(),
                it -> it.withMessage(it.received().withMessage(action.message().orElse(""))));
        case DROP -> state; // The reply event that follows ends the exchange.
      };
    }
  }
}
