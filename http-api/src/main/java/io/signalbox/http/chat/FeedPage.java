package io.signalbox.http.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Events of a session's feed, and the cursor at which the next read starts. */
public record FeedPage(List<FeedEvent> events, String cursor) {
  public FeedPage {
    events = List.copyOf(events);
  }

  /**
   * Returns the events that still belong to the conversation after its rewinds, its fork and its
   * erasures.
   */
  FeedPage asHistory() {
    List<FeedEvent> kept = new ArrayList<>();
    for (FeedEvent event : events) {
      if (event instanceof FeedEvent.Continued it) {
        continueFrom(kept, it);
      } else if (event instanceof FeedEvent.Erased) {
        kept.clear();
      } else {
        kept.add(event);
      }
    }
    return new FeedPage(kept, cursor);
  }

  /** Returns the keys of the turns whose message is on this page. */
  Set<String> begunTurns() {
    var keys = events.stream().filter(FeedEvent.Message.class::isInstance).map(FeedEvent::key);
    return keys.collect(Collectors.toSet());
  }

  private static void continueFrom(List<FeedEvent> kept, FeedEvent.Continued point) {
    IntPredicate endsThatTurn =
        i -> kept.get(i).endsTurn() && kept.get(i).key().equals(point.key());
    int end = IntStream.range(0, kept.size()).filter(endsThatTurn).max().orElse(-1);
    var endings = kept.subList(0, end + 1).stream().filter(FeedEvent::endsTurn);
    Set<String> ended = endings.map(FeedEvent::key).collect(Collectors.toSet());
    kept.removeIf(it -> !ended.contains(it.key()));
    if (end < 0) {
      kept.addAll(point.copied());
    }
  }
}
