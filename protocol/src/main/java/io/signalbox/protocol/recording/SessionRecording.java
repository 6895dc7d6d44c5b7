package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import java.util.Set;

/**
 * A recording with the sources of its {@link RecordedHistory}, whose erasure must reach every copy.
 * Both sets are empty if it has no history.
 */
public record SessionRecording(
    Recording recording, Set<String> earlierRuns, Set<SessionId> earlierSessions) {
  public SessionRecording {
    earlierRuns = Set.copyOf(earlierRuns);
    earlierSessions = Set.copyOf(earlierSessions);
  }

  /** Wraps a recording that has no history. */
  public static SessionRecording of(Recording recording) {
    return new SessionRecording(recording, Set.of(), Set.of());
  }

  /** Returns a copy that has only a note in place of the history. */
  public SessionRecording withholdHistory(String cause) {
    ObjectNode input = Json.object().setAll((ObjectNode) recording.input());
    input.set(RecordedHistory.FIELD, Json.tree(RecordedHistory.withheld(cause)));
    return of(recording.withInput(input));
  }

  public SessionRecording with(Recording other) {
    return new SessionRecording(other, earlierRuns, earlierSessions);
  }
}
