package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionJournals;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.agent.SessionView;
import java.util.List;
import java.util.Optional;

/** The state from which a forked or rewound session continues. */
record Past(
    List<SessionState.Remembered> memory,
    Earlier earlier,
    List<SessionView.Entry> transcript,
    Optional<List<String>> home) {
  private static final Past NONE =
      new Past(List.of(), Earlier.NOTHING, List.of(), Optional.empty());

  /** Reads a stored checkpoint. The checkpoint of an erased session is empty. */
  static Past of(JsonNode kept) {
    return kept.has("earlier") ? Json.MAPPER.convertValue(kept, Past.class) : NONE;
  }

  /**
   * Returns the session's state after it answered the given message. It blocks while it reads the
   * journal.
   */
  static Optional<JsonNode> at(SessionJournals journals, Brief.Point point) {
    SessionState state = SessionState.empty(point.session());
    Optional<SessionState> then = Optional.empty();
    long rows = 0;
    for (var turns = journals.after(point.session(), rows);
        !turns.isEmpty();
        turns = journals.after(point.session(), rows)) {
      rows += turns.size();
      for (SessionTurn turn : turns) {
        for (SessionFact fact : turn.facts()) {
          state = state.after(fact, turn.at());
          if ((fact instanceof SessionFact.Replied || fact instanceof SessionFact.Continued)
              && (point.key().isEmpty() || fact.key().equals(point.key()))) {
            then = Optional.of(state);
          }
        }
      }
    }
    return state.erased()
        ? Optional.empty()
        : then.map(
            it ->
                Json.tree(
                    new Past(
                        it.memory(), it.before(), Transcript.shown(it.transcript()), it.home())));
  }
}
