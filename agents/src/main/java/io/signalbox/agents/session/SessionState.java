package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Abilities;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Recalled;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OwnTools;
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
    List<Exchange> open,
    List<Answered> answered,
    List<Remembered> memory,
    List<SessionView.Entry> transcript,
    Usage usage,
    boolean erased,
    Optional<List<String>> home,
    Optional<Earlier> earlier,
    boolean paused) {
  static final int MOST_ANSWERED = 256;
  static final int MOST_REMEMBERED = 20;

  SessionState {
    open = List.copyOf(open);
    answered = List.copyOf(answered);
    memory = List.copyOf(memory);
    transcript = List.copyOf(transcript);
  }

  /** An outcome that was or will be reported to a run. */
  record Answered(String key, RunId run, int attempt, Outcome outcome) {}

  /** An earlier message and the agent's final reply to it. */
  record Remembered(String message, String reply, Optional<String> vouched) {
    private static final int LONGEST = 1500;

    /**
     * Returns this exchange in the form that the run uses to evaluate the agent's tool requests.
     */
    Recalled recalled() {
      return new Recalled(
          Words.cut(vouched.orElse(message), LONGEST),
          vouched.isPresent() ? Words.cut(message, LONGEST) : "",
          Words.cut(reply, LONGEST),
          false);
    }
  }

  /** Returns the history that the agent is shown with each message. */
  List<Recalled> recalled() {
    Stream<Recalled> older =
        Stream.of(before().text())
            .filter(it -> !it.isEmpty())
            .map(it -> new Recalled("", Words.cut(it, 4_000), "", false));
    return Stream.concat(
            older,
            memory.stream()
                .skip(Math.max(0, memory.size() - MOST_REMEMBERED))
                .map(Remembered::recalled))
        .toList();
  }

  Earlier before() {
    return earlier.orElse(Earlier.NOTHING);
  }

  /** Returns the exchanges that the next summary replaces. */
  List<Remembered> older() {
    return memory.subList(0, (memory.size() + 1) / 2);
  }

  /** Returns the reason why the mailbox needs an operator's attention, if there is one. */
  Optional<String> halted() {
    return open.stream().anyMatch(Exchange::undelivered)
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

  Optional<Exchange> active() {
    return open.stream()
        .filter(Exchange::working)
        .findFirst()
        .or(() -> open.stream().filter(Exchange::stepped).findFirst())
        .or(() -> next().findFirst());
  }

  /**
   * Returns the messages that may be started. None overtakes an undelivered message from the same
   * sender.
   */
  Stream<Exchange> next() {
    return open.stream()
        .filter(
            it ->
                !paused
                    && it.asked() == 0
                    && open.stream()
                        .noneMatch(
                            other -> other.undelivered() && other.sender().equals(it.sender())));
  }

  Optional<Exchange> open(String key) {
    return open.stream().filter(exchange -> exchange.key().equals(key)).findFirst();
  }

  Optional<Answered> answered(String key) {
    return answered.stream().filter(answer -> answer.key().equals(key)).findFirst();
  }

  boolean busy() {
    return !open.isEmpty();
  }

  SessionState after(JournalRow<SessionTurn> row) {
    SessionState state = this;
    for (SessionFact fact : row.turn().facts()) {
      state = state.after(fact, row.turn().at());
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
  SessionState after(SessionFact fact, Instant at) {
    SessionState noted =
        open(fact.key())
            .map(exchange -> withTranscript(Transcript.after(transcript, exchange, fact, at)))
            .orElse(this);
    return switch (fact) {
      case SessionFact.MessageReceived received ->
          withTranscript(Transcript.after(transcript, Exchange.of(received), fact, at))
              .withOpen(Stream.concat(open.stream(), Stream.of(Exchange.of(received))))
              .livingIn(received.origin());
      case SessionFact.ModelAsked asked ->
          noted
              .replacing(
                  asked.key(),
                  exchange ->
                      (asked.again() || asked.purpose().isPresent()
                              ? exchange.with(asked)
                              : exchange)
                          .asking(asked.call()))
              .drawing(asked.drawn());
      case SessionFact.ModelReplied replied ->
          noted
              .replacing(replied.key(), exchange -> exchange.with(replied))
              .drawing(replied.drawn())
              .summing(replied);
      case SessionFact.ToolSettled settled ->
          noted.replacing(settled.key(), exchange -> exchange.with(settled)).pinning(settled);
      case SessionFact.Concluded _, SessionFact.Undelivered _ ->
          noted.replacing(fact.key(), exchange -> exchange.with(fact));
      case SessionFact.Steered it -> noted.steered(it);
      case SessionFact.Continued it -> {
        Past past = Past.of(it.past());
        yield new SessionState(
            id,
            digest,
            open,
            answered,
            past.memory(),
            past.transcript(),
            usage,
            erased,
            home.or(past::home),
            Optional.of(past.earlier()),
            paused);
      }
      case SessionFact.Replied replied -> noted.ending(replied.key(), replied.outcome());
      case SessionFact.Abandoned abandoned ->
          noted.ending(
              abandoned.key(),
              new Outcome.Failed(
                      "runtime", 409, "The run abandoned this message.", Optional.empty())
                  .withCode(ErrorCode.RUN_CANCELLED));
      case SessionFact.SessionErased _ ->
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

  private SessionState ending(String key, Outcome outcome) {
    Optional<Exchange> ended = open(key);
    if (ended.isEmpty()) {
      return this;
    }
    Exchange exchange = ended.get();
    var answer =
        new Answered(key, exchange.received().run(), exchange.received().attempt(), outcome);
    return new SessionState(
            id,
            digest,
            open.stream().filter(other -> !other.key().equals(key)).toList(),
            newest(answered, answer, MOST_ANSWERED),
            memory,
            transcript,
            usage,
            erased,
            home,
            Optional.of(before().turned()),
            paused)
        .remembering(exchange, outcome);
  }

  private SessionState remembering(Exchange exchange, Outcome outcome) {
    if (exchange.aloud()
        || !(outcome instanceof Outcome.Succeeded || outcome.equals(Steps.INTERRUPTED))) {
      return this;
    }
    var received = exchange.received();
    List<Remembered> all = new ArrayList<>(memory);
    all.add(
        new Remembered(
            received.claimed().isPresent()
                ? "[a long message, left out here]"
                : exchange.sender().map(it -> "From " + it + ": ").orElse("") + received.message(),
            outcome instanceof Outcome.Succeeded done
                ? done.result().path("message").asText()
                : Words.cut(
                    "[interrupted after this]\n" + exchange.findings(), Transcript.LONGEST_ENTRY),
            received.vouched()));
    Earlier rest = before();
    while (all.size()
        > received.agent().abilities().window().orElse(Abilities.Window.USUAL).exchanges()) {
      Remembered oldest = all.removeFirst();
      rest = rest.with(oldest.message(), oldest.reply());
    }
    return knowing(all, rest);
  }

  private SessionState summing(SessionFact.ModelReplied replied) {
    return replied.answer() instanceof ModelAnswer.Text text
            && !text.content().isBlank()
            && !text.declined()
            && open(replied.key())
                .flatMap(it -> it.purpose(replied.call()))
                .filter(Steps.SUMMARY::equals)
                .isPresent()
        ? knowing(memory.subList(older().size(), memory.size()), before().summed(text.content()))
        : this;
  }

  private SessionState pinning(SessionFact.ToolSettled settled) {
    return open(settled.key())
        .filter(
            it ->
                settled.outcome() instanceof Outcome.Succeeded
                    && it.offered(OwnTools.PIN).isPresent())
        .map(it -> it.settled().getLast().call())
        .filter(it -> it.tool().equals(OwnTools.PIN))
        .map(it -> knowing(memory, before().pinning(it.arguments().path("fact").asText())))
        .orElse(this);
  }

  private SessionState knowing(List<Remembered> recent, Earlier rest) {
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
        Optional.of(rest),
        paused);
  }

  private SessionState steered(SessionFact.Steered it) {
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
      case STEP -> replacing(it.key(), exchange -> exchange.with(it));
      case EDIT ->
          replacing(
              it.key(),
              exchange ->
                  new Exchange(
                      exchange.received().saying(it.message().orElse("")),
                      exchange.asked(),
                      exchange.steps()));
      case DROP -> this; // The reply event that follows ends the exchange.
    };
  }

  private SessionState replacing(String key, UnaryOperator<Exchange> change) {
    return withOpen(
        open.stream()
            .map(exchange -> exchange.key().equals(key) ? change.apply(exchange) : exchange));
  }

  private SessionState withOpen(Stream<Exchange> changed) {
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

  private SessionState withTranscript(List<SessionView.Entry> longer) {
    return new SessionState(
        id, digest, open, answered, memory, longer, usage, erased, home, earlier, paused);
  }

  /** Returns whether a run of this origin may read the session. */
  boolean isOpenTo(Optional<Origin> origin) {
    Optional<List<String>> theirs = namespaces(origin);
    return theirs.isEmpty()
        || (!id.isPrivate() && (home.isEmpty() || !Collections.disjoint(home.get(), theirs.get())));
  }

  private SessionState livingIn(Optional<Origin> origin) {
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
  private static Optional<List<String>> namespaces(Optional<Origin> origin) {
    return origin.map(Origin::namespaces).filter(it -> !it.contains(Origin.DIRECT));
  }

  private SessionState drawing(Usage more) {
    return new SessionState(
        id,
        digest,
        open,
        answered,
        memory,
        transcript,
        usage.plus(more),
        erased,
        home,
        earlier,
        paused);
  }

  static <T> List<T> newest(List<T> list, T item, int most) {
    Stream<T> kept = list.stream().skip(Math.max(0, list.size() + 1 - most));
    return Stream.concat(kept, Stream.of(item)).toList();
  }
}
