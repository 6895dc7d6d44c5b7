package io.signalbox.agents.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import java.time.Duration;

/**
 * Reads the states of other sessions from their journals. It continues from the last state that it
 * read, so that each handoff of a long session reads only the new rows. It blocks, so call it on a
 * virtual thread.
 */
public final class SessionReplayCache {
  private static final int MAX_SESSIONS = 64;

  private final Cache<SessionId, Replayed> states =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_SESSIONS)
          .expireAfterAccess(Duration.ofMinutes(5))
          .softValues()
          .build();

  private record Replayed(long rows, SessionState state) {}

  SessionState load(SessionJournalReader journals, SessionId session) {
    Replayed known = states.getIfPresent(session);
    long rows = known == null ? 0 : known.rows();
    SessionState state = known == null ? SessionState.empty(session) : known.state();
    for (var batches = journals.readAfter(session, rows);
        !batches.isEmpty();
        batches = journals.readAfter(session, rows)) {
      rows += batches.size();
      for (SessionEventBatch batch : batches) {
        for (SessionEvent event : batch.facts()) {
          state = state.after(event, batch.at());
        }
      }
    }
    states.put(session, new Replayed(rows, state));
    return state;
  }
}
