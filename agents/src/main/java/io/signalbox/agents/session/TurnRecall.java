package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import java.util.Optional;

/**
 * Finds memories for a turn before its first model call. They follow the message in the prompt and
 * are journalled with the model's answer, so later prompts repeat them unchanged.
 */
@FunctionalInterface
public interface TurnRecall {
  TurnRecall NONE = (_, _) -> Optional.empty();

  /**
   * Returns the memories in the form of a result of {@code memory.search}, if there are any. It may
   * block. The message's blobs are loaded.
   */
  Optional<JsonNode> recall(SessionId session, SessionEvent.MessageReceived message);
}
