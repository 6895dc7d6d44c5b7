package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecalledMessage;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The state of an agent's session, derived from its journal. Every part of it is bounded.
 *
 * <p>Longer than 300 lines because every event of a session is applied here.
 *
 * @param digest the digest of the last journal row; empty before the first row
 * @param open the unanswered messages, beginning with the one in progress
 * @param answered the newest answers, so that a repeated message gets the same answer
 * @param memory the earlier messages and replies that the model is shown
 * @param erased whether the content was erased, after which the session accepts no messages
 * @param home the namespaces of the first run that used the session and of its ancestors; runs of
 *     other namespaces must not read the session
 * @param earlier the compacted history; absent until the session has processed a message or
 *     continues from another session
 * @param paused whether the session starts no further messages
 */
record SessionState(
    SessionId id,
    String digest,
    List<AgentExchange> open,
    List<Answered> answered,
    List<Remembered> memory,
    List<SessionView.Entry> transcript,
    Usage usage,
    boolean erased,
    Optional<List<String>> home,
    Optional<CompactedHistory> earlier,
    boolean paused) {
  static final int MAX_ANSWERED = 256;
  static final int MAX_REMEMBERED = 20;
  private static final int MAX_RECALLED_CALLS_LENGTH = 30_000;

  SessionState {
    open = List.copyOf(open);
    answered = List.copyOf(answered);
    memory = List.copyOf(memory);
    transcript = List.copyOf(transcript);
  }

  /** An outcome that was or will be reported to a run. */
  record Answered(String key, RunId run, int attempt, Outcome outcome) {}

  /**
   * The tool calls that are remembered with an exchange.
   *
   * @param key the key of the exchange's message
   * @param sensitive whether the agent called a tool that returns sensitive data
   */
  record RememberedCalls(String key, String text, boolean sensitive) {}

  /** An earlier message and the agent's final reply to it, or a note that there was none. */
  record Remembered(
      String message, String reply, Optional<String> vouched, Optional<RememberedCalls> calls) {
    private static final int MAX_LENGTH = 1500;

    /**
     * Returns this exchange in the form that the run uses to evaluate the agent's tool requests.
     */
    RecalledMessage recalled(int maxCallsLength) {
      return new RecalledMessage(
          SessionText.truncate(vouched.orElse(message), MAX_LENGTH),
          (vouched.isPresent() ? SessionText.truncate(message, MAX_LENGTH) : "")
              + calls.map(it -> "\n" + SessionText.truncate(it.text(), maxCallsLength)).orElse(""),
          SessionText.truncate(reply, MAX_LENGTH),
          calls.filter(RememberedCalls::sensitive).isPresent());
    }
  }

  /** Returns the history that the agent is shown with each message. */
  List<RecalledMessage> recalled() {
    Stream<RecalledMessage> older =
        Stream.of(history().text())
            .filter(it -> !it.isEmpty())
            .map(it -> new RecalledMessage("", SessionText.truncate(it, 4_000), "", false));
    // The list is sent between nodes, so the exchanges that have calls share one limit.
    int maxCallsLength =
        MAX_RECALLED_CALLS_LENGTH
            / (int)
                Math.max(
                    1,
                    memory.stream()
                        .filter(it -> it.calls().isPresent())
                        .limit(MAX_REMEMBERED)
                        .count());
    return Stream.concat(
            older,
            memory.stream()
                .skip(Math.max(0, memory.size() - MAX_REMEMBERED))
                .map(it -> it.recalled(maxCallsLength)))
        .toList();
  }

  CompactedHistory history() {
    return earlier.orElse(CompactedHistory.EMPTY);
  }

  /** Returns the exchanges that the next summary replaces. */
  List<Remembered> exchangesToSummarize() {
    return memory.subList(0, (memory.size() + 1) / 2);
  }

  /** Returns the reason why the mailbox needs an operator's attention, if there is one. */
  Optional<String> haltReason() {
    return open.stream().anyMatch(AgentExchange::undelivered)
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
        false);
  }

  Optional<AgentExchange> active() {
    return open.stream()
        .filter(AgentExchange::working)
        .findFirst()
        .or(() -> open.stream().filter(AgentExchange::resumedByOperator).findFirst())
        .or(() -> startable().findFirst());
  }

  /**
   * Returns the messages that may be started. None overtakes an undelivered message from the same
   * sender.
   */
  Stream<AgentExchange> startable() {
    return open.stream()
        .filter(
            it ->
                !paused
                    && it.asked() == 0
                    && open.stream()
                        .noneMatch(
                            other -> other.undelivered() && other.sender().equals(it.sender())));
  }

  Optional<AgentExchange> open(String key) {
    return open.stream().filter(exchange -> exchange.key().equals(key)).findFirst();
  }

  Optional<Answered> answered(String key) {
    return answered.stream().filter(answer -> answer.key().equals(key)).findFirst();
  }

  boolean busy() {
    return !open.isEmpty();
  }

  SessionState after(JournalRow<SessionEventBatch> row) {
    SessionState state = this;
    for (SessionEvent event : row.batch().facts()) {
      state = state.after(event, row.batch().at());
    }
    return new SessionState(
        id,
        row.digest(),
        state.open,
        state.answered,
        state.memory,
        state.transcript,
        state.usage,
        state.erased,
        state.home,
        state.earlier,
        state.paused);
  }

  /** Applies one event. An event about a message that is not open changes nothing. */
  SessionState after(SessionEvent event, Instant at) {
    SessionState withEntry =
        open(event.key())
            .map(
                exchange ->
                    withTranscript(SessionTranscript.after(transcript, exchange, event, at)))
            .orElse(this);
    return switch (event) {
      case SessionEvent.MessageReceived received ->
          withTranscript(SessionTranscript.after(transcript, AgentExchange.of(received), event, at))
              .withOpen(Stream.concat(open.stream(), Stream.of(AgentExchange.of(received))))
              .withOwnerNamespaces(received.origin());
      case SessionEvent.ModelAsked asked ->
          withEntry
              .withExchange(
                  asked.key(),
                  exchange ->
                      (asked.again() || asked.purpose().isPresent()
                              ? exchange.with(asked)
                              : exchange)
                          .withModelCall(asked.call()))
              .plusUsage(asked.consumedUsage());
      case SessionEvent.ModelReplied replied ->
          withEntry
              .withExchange(replied.key(), exchange -> exchange.with(replied))
              .plusUsage(replied.consumedUsage())
              .withSummary(replied);
      case SessionEvent.ToolSettled settled ->
          withEntry
              .withExchange(settled.key(), exchange -> exchange.with(settled))
              .withPinned(settled);
      case SessionEvent.Concluded _, SessionEvent.Undelivered _ ->
          withEntry.withExchange(event.key(), exchange -> exchange.with(event));
      case SessionEvent.Steered it -> withEntry.withOperatorAction(it);
      case SessionEvent.Continued it -> {
        SessionCheckpoint checkpoint = SessionCheckpoint.of(it.past());
        yield new SessionState(
            id,
            digest,
            open,
            answered,
            checkpoint.memory(),
            checkpoint.transcript(),
            usage,
            erased,
            home.or(checkpoint::home),
            Optional.of(checkpoint.earlier()),
            paused);
      }
      case SessionEvent.Replied replied ->
          withEntry.withEnded(replied.key(), replied.outcome(), replied.keepsFailure());
      case SessionEvent.Abandoned abandoned ->
          withEntry.withEnded(
              abandoned.key(),
              new Outcome.Failed(
                      "runtime", 409, "The run abandoned this message.", Optional.empty())
                  .withCode(ErrorCode.RUN_CANCELLED),
              abandoned.keepsFailure());
      case SessionEvent.SessionErased it when it.leavesSessionUsable() -> empty(id);
      case SessionEvent.SessionErased _ ->
          new SessionState(
              id,
              digest,
              List.of(),
              List.of(),
              List.of(),
              List.of(),
              usage,
              true,
              home,
              Optional.empty(),
              false);
    };
  }

  private SessionState withEnded(String key, Outcome outcome, boolean keepsFailure) {
    Optional<AgentExchange> ended = open(key);
    if (ended.isEmpty()) {
      return this;
    }
    AgentExchange exchange = ended.get();
    var answer =
        new Answered(key, exchange.received().run(), exchange.received().attempt(), outcome);
    return new SessionState(
            id,
            digest,
            open.stream().filter(other -> !other.key().equals(key)).toList(),
            appendBounded(answered, answer, MAX_ANSWERED),
            memory,
            transcript,
            usage,
            erased,
            home,
            Optional.of(history().withNextTurn()),
            paused)
        .withRemembered(exchange, outcome, keepsFailure);
  }

  private SessionState withRemembered(
      AgentExchange exchange, Outcome outcome, boolean keepsFailure) {
    boolean succeeded = outcome instanceof Outcome.Succeeded;
    Optional<RememberedCalls> calls =
        succeeded || keepsFailure
            ? EarlierCallsText.toRemember(exchange, outcome)
                .map(it -> new RememberedCalls(exchange.key(), it, exchange.readSensitiveData()))
            : Optional.empty();
    boolean kept =
        succeeded
            || (keepsFailure
                ? exchange.asked() > 0
                : outcome.equals(SessionStepPlanner.INTERRUPTED));
    // A conversation stores its turns, but not their calls.
    if (!kept || (exchange.inConversation() && calls.isEmpty())) {
      return this;
    }
    var received = exchange.received();
    List<Remembered> all = new ArrayList<>(memory);
    all.add(
        new Remembered(
            received.claimed().isPresent()
                ? "[a long message, left out here]"
                : exchange.sender().map(it -> "From " + it + ": ").orElse("") + received.message(),
            rememberedReply(exchange, outcome, keepsFailure),
            received.vouched(),
            calls));
    CompactedHistory compacted = history();
    while (all.size()
        > received
            .agent()
            .abilities()
            .window()
            .orElse(AgentCapabilities.Window.DEFAULT)
            .exchanges()) {
      Remembered oldest = all.removeFirst();
      compacted =
          compacted.withExchange(
              oldest.message(), oldest.reply(), oldest.calls().map(RememberedCalls::text));
    }
    return withHistory(all, compacted);
  }

  /** The reason for a failure is left out, because it may quote content that was rejected. */
  private static String rememberedReply(
      AgentExchange exchange, Outcome outcome, boolean keepsFailure) {
    if (outcome instanceof Outcome.Succeeded done) {
      return done.result().path("message").asText();
    }
    if (!keepsFailure) {
      return SessionText.truncate(
          "[interrupted after this]\n" + exchange.toolResultsText(),
          SessionTranscript.MAX_ENTRY_LENGTH);
    }
    return outcome.equals(SessionStepPlanner.INTERRUPTED)
        ? "[interrupted after this]"
        : "[this turn failed before its reply]";
  }

  private SessionState withSummary(SessionEvent.ModelReplied replied) {
    return replied.answer() instanceof ModelAnswer.Text text
            && !text.content().isBlank()
            && !text.declined()
            && open(replied.key())
                .flatMap(it -> it.purpose(replied.call()))
                .filter(SessionStepPlanner.SUMMARY::equals)
                .isPresent()
        ? withHistory(
            memory.subList(exchangesToSummarize().size(), memory.size()),
            history().withSummary(text.content()))
        : this;
  }

  private SessionState withPinned(SessionEvent.ToolSettled settled) {
    return open(settled.key())
        .filter(
            it ->
                settled.outcome() instanceof Outcome.Succeeded
                    && it.offeredTool(InternalTools.PIN).isPresent())
        .map(it -> it.settled().getLast().call())
        .filter(it -> it.tool().equals(InternalTools.PIN))
        .map(it -> withHistory(memory, history().withPinned(it.arguments().path("fact").asText())))
        .orElse(this);
  }

  private SessionState withHistory(List<Remembered> recent, CompactedHistory compacted) {
    return new SessionState(
        id,
        digest,
        open,
        answered,
        recent,
        transcript,
        usage,
        erased,
        home,
        Optional.of(compacted),
        paused);
  }

  private SessionState withOperatorAction(SessionEvent.Steered it) {
    return switch (it.act()) {
      case PAUSE, RESUME ->
          new SessionState(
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
              it.act() == Mailbox.Act.PAUSE);
      case STEP -> withExchange(it.key(), exchange -> exchange.with(it));
      case EDIT ->
          withExchange(
              it.key(),
              exchange ->
                  new AgentExchange(
                      exchange.received().withMessage(it.message().orElse("")),
                      exchange.asked(),
                      exchange.steps()));
      case DROP -> this; // The reply event that follows ends the exchange.
    };
  }

  private SessionState withExchange(String key, UnaryOperator<AgentExchange> change) {
    return withOpen(
        open.stream()
            .map(exchange -> exchange.key().equals(key) ? change.apply(exchange) : exchange));
  }

  private SessionState withOpen(Stream<AgentExchange> changed) {
    return new SessionState(
        id,
        digest,
        changed.toList(),
        answered,
        memory,
        transcript,
        usage,
        erased,
        home,
        earlier,
        paused);
  }

  private SessionState withTranscript(List<SessionView.Entry> updated) {
    return new SessionState(
        id, digest, open, answered, memory, updated, usage, erased, home, earlier, paused);
  }

  /** Returns whether a run of this origin may read the session. */
  boolean isOpenTo(Optional<MessageOrigin> origin) {
    Optional<List<String>> callerNamespaces = namespaces(origin);
    return callerNamespaces.isEmpty()
        || (!id.isPrivate()
            && (home.isEmpty() || !Collections.disjoint(home.get(), callerNamespaces.get())));
  }

  private SessionState withOwnerNamespaces(Optional<MessageOrigin> origin) {
    return new SessionState(
        id,
        digest,
        open,
        answered,
        memory,
        transcript,
        usage,
        erased,
        home.or(() -> namespaces(origin)),
        earlier,
        paused);
  }

  /** Returns empty for direct HTTP callers, whose access was already checked by the HTTP API. */
  private static Optional<List<String>> namespaces(Optional<MessageOrigin> origin) {
    return origin
        .map(MessageOrigin::namespaces)
        .filter(it -> !it.contains(MessageOrigin.SYSTEM_NAMESPACE));
  }

  private SessionState plusUsage(Usage additional) {
    return new SessionState(
        id,
        digest,
        open,
        answered,
        memory,
        transcript,
        usage.plus(additional),
        erased,
        home,
        earlier,
        paused);
  }

  static <T> List<T> appendBounded(List<T> list, T item, int maxSize) {
    Stream<T> kept = list.stream().skip(Math.max(0, list.size() + 1 - maxSize));
    return Stream.concat(kept, Stream.of(item)).toList();
  }
}
