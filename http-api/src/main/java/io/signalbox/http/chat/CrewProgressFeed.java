package io.signalbox.http.chat;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.crew.progress.CrewProgressReader;
import io.signalbox.protocol.agent.SessionEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Produces the progress events of one connection to a crew's session. The first one is delayed, so
 * that a client which polls with a new request for every event does not spin. Not thread-safe.
 */
final class CrewProgressFeed {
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
