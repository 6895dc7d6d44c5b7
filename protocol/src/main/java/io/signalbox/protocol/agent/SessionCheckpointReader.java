package io.signalbox.protocol.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import java.util.Optional;

/** Derives from a session's journal what the session showed its model. It blocks. */
@FunctionalInterface
public interface SessionCheckpointReader {
  /**
   * Returns the earlier turns and the summary as they were when this message began, unless there
   * were none. The value may refer to blobs.
   */
  Optional<JsonNode> readBefore(SessionJournalReader journals, SessionId session, String key);
}
