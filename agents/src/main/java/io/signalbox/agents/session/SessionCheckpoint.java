package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SessionView;
import java.util.List;
import java.util.Optional;

/** The state from which a forked or rewound session continues. */
record SessionCheckpoint(
    List<RememberedTurn> memory,
    CompactedHistory earlier,
    List<SessionView.Entry> transcript,
    Optional<List<String>> home) {
  private static final SessionCheckpoint NONE =
      new SessionCheckpoint(List.of(), CompactedHistory.EMPTY, List.of(), Optional.empty());

  /** Reads a stored checkpoint. The checkpoint of an erased session is empty. */
  static SessionCheckpoint of(JsonNode stored) {
    return stored.has("earlier") ? Json.MAPPER.convertValue(stored, SessionCheckpoint.class) : NONE;
  }

  /**
   * Returns the session's state after it answered the given message. It blocks while it reads the
   * journal.
   */
  static Optional<JsonNode> at(SessionJournalReader journals, MessageContext.MessageRef point) {
    SessionState state = SessionState.empty(point.session());
    Optional<SessionState> checkpointState = Optional.empty();
    long rows = 0;
    for (var batches = journals.readAfter(point.session(), rows);
        !batches.isEmpty();
        batches = journals.readAfter(point.session(), rows)) {
      rows += batches.size();
      for (SessionEventBatch batch : batches) {
        for (SessionEvent event : batch.facts()) {
          state = state.after(event, batch.at());
          if (event instanceof SessionEvent.SessionErased) {
            checkpointState = Optional.empty();
          }
          if ((event instanceof SessionEvent.Replied
                  || event instanceof SessionEvent.Abandoned
                  || event instanceof SessionEvent.Continued)
              && (point.key().isEmpty() || event.key().equals(point.key()))) {
            checkpointState = Optional.of(state);
          }
        }
      }
    }
    return state.erased()
        ? Optional.empty()
        : checkpointState.map(
            it ->
                Json.tree(
                    new SessionCheckpoint(
                        it.memory(),
                        it.history(),
                        SessionTranscript.limitForTransfer(it.transcript()),
                        it.home())));
  }
}
