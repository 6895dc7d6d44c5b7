package io.signalbox.http.chat;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.crew.progress.CrewProgressReader;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.BlobInliner;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a session's events as one caller may see them. A read asks the session's entity, and uses
 * the database only if the journal has grown. It serves one request at a time, and methods block.
 */
public final class SessionFeed {
  /** The cursor that skips everything before the model's current answer. */
  public static final String NOW = "now";

  /** How often the name of a session without messages is looked up again. */
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(3);

  /** A reader asks again after this time, because a node that fails announces nothing. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final Sources sources;
  private final ApiCall call;
  private final Supplier<SessionId> locate;
  private final boolean isChat;
  private final CrewProgressFeed progress;
  private SessionId id;
  private Optional<Owner> owner = Optional.empty();
  private long locatedAt = System.nanoTime();
  private Optional<AgentSessionEventCursor> position = Optional.empty();
  private long locatedRows;
  private boolean isAtEnd;
  private String seen = "";

  /** The parts of the gateway from which feeds are read. */
  public record Sources(
      ModuleClients modules, AgentSessionClient sessions, SessionJournalReader journals) {}

  /** A message's turn, its run, and the cursor before its first event. */
  public record TurnStart(String key, RunId run, String cursor) {}

  /**
   * Creates a feed.
   *
   * @param locate finds the session and checks the caller's access to it
   * @param isChat whether the words are exactly what the agent says; always so for a browser token
   */
  public SessionFeed(Sources sources, ApiCall call, Supplier<SessionId> locate, boolean isChat) {
    this.sources = sources;
    this.call = call;
    this.locate = locate;
    this.isChat = isChat || call.browser().isPresent();
    this.progress = new CrewProgressFeed(sources, call);
    this.id = locate.get();
  }

  /**
   * Continues at the cursor of the last page. If that page reached the end, this first waits a few
   * seconds for the session to announce news. It may return early, so pause between calls.
   */
  public FeedPage follow(String from) {
    if (isAtEnd
        && !(CrewAgent.isCrew(id.agent()) && position.filter(progress::mayChange).isPresent())) {
      sources.sessions().awaitNews(id, seen, owner.isPresent() ? MAX_WAIT : LOOKUP_INTERVAL);
    }
    return read(from);
  }

  /** Returns the next events after the cursor, without waiting for any. */
  public FeedPage read(String from) {
    FeedPage page = readEvents(from);
    if (!CrewAgent.isCrew(id.agent()) || !page.events().isEmpty()) {
      return page;
    }
    return new FeedPage(
        position.flatMap(it -> progress.read(it, isOwn())).stream().flatMap(this::toView).toList(),
        page.cursor());
  }

  private FeedPage readEvents(String from) {
    isAtEnd = false;
    SessionCommand.Live live = listen();
    seen = live.version();
    String start = from.equals(NOW) ? AgentSessionEventCursor.after(live.rows()) : from;
    var current = position.filter(it -> it.cursor().equals(start));
    AgentSessionEventCursor cursor =
        current.orElseGet(
            () ->
                new AgentSessionEventCursor(
                    start, isOwn(), isChat, rows -> sources.journals().readAfter(id, rows)));
    position = Optional.empty();
    if (owner.isEmpty()) {
      isAtEnd = true;
      // A deleted session has rows, but no owner any more.
      String end = AgentSessionEventCursor.after(live.rows());
      return cursor.rows() > 0 && cursor.rows() < live.rows()
          ? new FeedPage(List.of(new FeedEvent.Erased(end)), end)
          : cursor.take();
    }

    if (cursor.rows() < live.rows()) {
      List<SessionEventBatch> rows = readRows(cursor.rows());
      if (rows.stream().anyMatch(SessionFeed::isErasure) && hasChangedHands()) {
        return new FeedPage(List.of(new FeedEvent.Erased("0")), "0");
      }
      rows.forEach(cursor::applyRow);
    }
    if (cursor.rows() == live.rows()) {
      cursor.applyPartialAnswer(live.thoughts(), live.words());
    }
    isAtEnd = cursor.rows() >= live.rows();
    position = Optional.of(cursor);
    FeedPage page = cursor.take();
    return new FeedPage(page.events().stream().flatMap(this::toView).toList(), page.cursor());
  }

  /** Returns the complete turns that are open or have an event in the last rows of the journal. */
  FeedPage history(int lastRows) {
    long start = Math.max(0, rows() - lastRows);
    FeedPage page = readAll(start);
    Set<String> needed = page.events().stream().map(FeedEvent::key).collect(Collectors.toSet());
    if (start > 0) {
      Blocking.await(sources.sessions().get(id))
          .waiting()
          .forEach(it -> needed.add(shownKey(it.key())));
    }
    for (long step = lastRows; start > 0 && !page.begunTurns().containsAll(needed); step *= 2) {
      start = Math.max(0, start - step);
      page = readAll(start);
    }
    needed.retainAll(page.begunTurns());
    return new FeedPage(
        page.events().stream().filter(it -> needed.contains(it.key())).toList(), page.cursor());
  }

  private FeedPage readAll(long afterRows) {
    FeedPage page = readEvents(AgentSessionEventCursor.after(afterRows));
    List<FeedEvent> events = new ArrayList<>(page.events());
    for (String last = ""; !isAtEnd && !last.equals(page.cursor()); ) {
      last = page.cursor();
      page = readEvents(last);
      events.addAll(page.events());
    }
    return new FeedPage(events, page.cursor()).asHistory();
  }

  long rows() {
    return listen().rows();
  }

  /**
   * Finds the turn of a run's message in the rows after {@code from}, at least up to {@code end}.
   */
  Optional<TurnStart> findTurn(RunId run, long from, long end) {
    long row = from;
    while (row < end) {
      List<SessionEventBatch> rows = sources.journals().readAfter(id, row);
      for (SessionEventBatch batch : rows) {
        for (SessionEvent event : batch.facts()) {
          if (event instanceof SessionEvent.MessageReceived it && it.run().equals(run)) {
            return Optional.of(
                new TurnStart(shownKey(it.key()), run, AgentSessionEventCursor.after(row)));
          }
        }
        row++;
      }
      row = rows.isEmpty() ? end : row;
    }
    return Optional.empty();
  }

  /**
   * Another caller can take the name of an empty session, so it is looked up until it has an owner.
   */
  private SessionCommand.Live listen() {
    SessionCommand.Live live =
        Blocking.await(sources.sessions().ask(id, SessionCommand.Listen::new));
    if (owner.isEmpty()
        && (live.rows() != locatedRows
            || System.nanoTime() - locatedAt > LOOKUP_INTERVAL.toNanos())) {
      SessionId before = id;
      // Access is checked after the owner is known, so that no other owner can come between.
      Optional<Owner> found = sources.journals().findOwner(before);
      id = locate.get();
      locatedAt = System.nanoTime();
      locatedRows = id.equals(before) ? live.rows() : 0;
      if (!id.equals(before)) {
        return listen();
      }
      owner = found;
    }
    return live;
  }

  /**
   * The name of a deleted session is free again, and its next owner's events are not the reader's.
   */
  private boolean hasChangedHands() {
    Optional<Owner> found = sources.journals().findOwner(id);
    SessionId before = id;
    id = locate.get();
    boolean hasChanged = !id.equals(before);
    owner = hasChanged ? Optional.empty() : found;
    locatedRows = 0;
    return hasChanged;
  }

  /** A row that was deleted has no events. */
  private static boolean isErasure(SessionEventBatch row) {
    return row.facts().stream().allMatch(SessionEvent.SessionErased.class::isInstance);
  }

  private String shownKey(String key) {
    return call.browser().isPresent() ? ChatContext.turnId(key) : key;
  }

  private boolean isOwn() {
    return owner.filter(it -> it.principal().equals(call.caller().id())).isPresent();
  }

  private Stream<FeedEvent> toView(FeedEvent event) {
    return call.browser()
        .map(it -> new EndUserView(it.access()).apply(event))
        .orElseGet(() -> Stream.of(event));
  }

  private List<SessionEventBatch> readRows(long after) {
    List<SessionEventBatch> rows = sources.journals().readAfter(id, after);
    HeldReplyFilter filter = HeldReplyFilter.of(sources.modules(), id.tenant());
    return withValues(rows).stream().map(filter::apply).toList();
  }

  /**
   * Loads the large values of the rows, newest first, up to the limit of one response. Without a
   * chat, only the text of a message needs them.
   */
  private List<SessionEventBatch> withValues(List<SessionEventBatch> rows) {
    Predicate<SessionEvent> isNeeded =
        event ->
            isChat
                || (event instanceof SessionEvent.MessageReceived it && it.claimed().isPresent());
    Stream<SessionEvent> withClaims =
        rows.stream().filter(it -> it.claims().isPresent()).flatMap(it -> it.facts().stream());
    List<SessionEvent> needed = withClaims.filter(isNeeded).toList();
    if (needed.isEmpty()) {
      return rows;
    }
    BlobInliner inliner = sources.modules().blobInliner();
    var inlined =
        inliner.inline(id.tenant(), PathPrefix.of(call.request()), List.copyOf(needed.reversed()));
    Iterator<SessionEvent> loaded = Blocking.await(inlined).reversed().iterator();
    List<SessionEventBatch> result = new ArrayList<>();
    for (SessionEventBatch row : rows) {
      List<SessionEvent> facts = new ArrayList<>();
      for (SessionEvent stored : row.facts()) {
        SessionEvent event =
            row.claims().isPresent() && isNeeded.test(stored) ? loaded.next() : stored;
        facts.add(
            event instanceof SessionEvent.MessageReceived it ? it.withResolvedMessage() : event);
      }
      result.add(new SessionEventBatch(row.at(), row.previous(), facts, row.busy()));
    }
    return result;
  }

  /**
   * Produces the progress events of one connection to a crew's session. The first one is delayed,
   * so that a client which polls with a new request for every event does not spin. Not thread-safe.
   */
  private static final class CrewProgressFeed {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private final SessionFeed.Sources sources;
    private final ApiCall call;
    private Optional<CrewProgressReader> reader = Optional.empty();
    private String key = "";
    private List<CrewProgressReader.Speaker> sent = List.of();
    private long readAt = System.nanoTime();

    CrewProgressFeed(SessionFeed.Sources sources, ApiCall call) {
      this.sources = sources;
      this.call = call;
    }

    /**
     * The members of a crew work in other sessions, so this one does not announce their progress.
     */
    boolean mayChange(AgentSessionEventCursor cursor) {
      FeedTurn turn = cursor.latestTurn();
      return turn.openMessage().isPresent() && !(turn.hasWaits() && sent.isEmpty());
    }

    /** Returns an event if the speakers of the session's latest turn have changed. It blocks. */
    Optional<FeedEvent> read(AgentSessionEventCursor cursor, boolean isOwn) {
      if (System.nanoTime() - readAt < INTERVAL.toNanos()) {
        return Optional.empty();
      }
      readAt = System.nanoTime();
      FeedTurn turn = cursor.latestTurn();
      Optional<SessionEvent.MessageReceived> message = turn.openMessage();
      if (message.isEmpty()) {
        return Optional.empty();
      }
      if (!key.equals(message.get().key())) {
        key = message.get().key();
        sent = List.of();
        reader =
            Optional.of(
                new CrewProgressReader(
                    sources.modules(), sources.sessions(), call, message.get().run(), isOwn));
      }
      List<CrewProgressReader.Speaker> speakers =
          turn.hasWaits() ? List.of() : reader.orElseThrow().read();
      if (speakers.equals(sent)) {
        return Optional.empty();
      }
      sent = speakers;
      return Optional.of(new FeedEvent.Progress(cursor.cursor(), key, speakers));
    }
  }
}
