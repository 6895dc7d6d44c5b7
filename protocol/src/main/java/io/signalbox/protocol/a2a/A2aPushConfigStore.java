package io.signalbox.protocol.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import java.util.List;

/**
 * Stores the receivers of task status notifications (Agent2Agent, section 4.3). All methods block
 * and may throw {@link io.signalbox.protocol.RefusalException}.
 */
public interface A2aPushConfigStore {
  /**
   * One receiver.
   *
   * @param config a {@code TaskPushNotificationConfig}, including its id and the task's id
   * @param older whether the receiver uses version 0.3
   */
  record PushConfig(JsonNode config, String context, boolean older) {}

  /** Stores a receiver, replacing the one with the same id. */
  void put(RunId task, PushConfig push);

  /** Returns the task's receivers, ordered by id. */
  List<PushConfig> list(RunId task);

  /** Deletes a receiver. Does nothing if it does not exist. */
  void delete(RunId task, String id);
}
