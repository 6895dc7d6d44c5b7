package io.signalbox.http.chat;

import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * The journal's events before a cursor. It reads backwards only as far as a question requires, so a
 * cursor needs to carry nothing but its position. Not thread-safe.
 */
final class EarlierEvents {
  private static final int FIRST_STEP = 16;

  /** One read of the journal returns this many rows. */
  private static final int MAX_STEP = 200;

  private static final int MAX_KEPT_EVENTS = 500;

  private final LongFunction<List<SessionEventBatch>> readAfter;
  private final List<SessionEvent> events = new ArrayList<>();
  private long unreadRows;

  EarlierEvents(LongFunction<List<SessionEventBatch>> readAfter, long rows) {
    this.readAfter = readAfter;
    this.unreadRows = rows;
  }

  void add(SessionEvent event) {
    events.add(event);
  }

  /** Limits the memory of a long stream. {@code rows} is the number of rows that have passed. */
  void trim(long rows) {
    if (events.size() > MAX_KEPT_EVENTS) {
      events.clear();
      unreadRows = rows;
    }
  }

  /** Returns the start of the latest model call. A session makes one call at a time. */
  Optional<SessionEvent.ModelAsked> lastModelCall() {
    return since(SessionEvent.ModelAsked.class::isInstance).stream()
        .findFirst()
        .map(SessionEvent.ModelAsked.class::cast);
  }

  String lastActiveKey() {
    return since(
            it -> it instanceof SessionEvent.ModelAsked || it instanceof SessionEvent.WaitEnded)
        .stream()
        .findFirst()
        .map(SessionEvent::key)
        .orElse("");
  }

  FeedTurn turn(String key) {
    return new FeedTurn(
        since(it -> it instanceof SessionEvent.MessageReceived && it.key().equals(key)).stream()
            .filter(it -> it.key().equals(key))
            .toList());
  }

  private List<SessionEvent> since(Predicate<SessionEvent> isStart) {
    for (int step = FIRST_STEP; ; step = Math.min(4 * step, MAX_STEP)) {
      for (int i = events.size() - 1; i >= 0; i--) {
        if (isStart.test(events.get(i))) {
          return events.subList(i, events.size());
        }
      }
      if (unreadRows == 0) {
        return List.of();
      }
      long from = Math.max(0, unreadRows - step);
      List<SessionEventBatch> rows = readAfter.apply(from);
      events.addAll(
          0, rows.stream().limit(unreadRows - from).flatMap(it -> it.facts().stream()).toList());
      unreadRows = rows.isEmpty() ? 0 : from;
    }
  }
}
