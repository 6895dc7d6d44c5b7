package io.signalbox.protocol.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import java.util.List;

/**
 * Where the states of tasks are to be sent (Agent2Agent, section 4.3). Every method waits, and
 * throws {@code Refusing}.
 */
public interface Pushes {
  /**
   * One receiver.
   *
   * @param config as {@code TaskPushNotificationConfig}, with its id and its task's
   * @param older whether it speaks 0.3
   */
  record Push(JsonNode config, String context, boolean older) {}

  /** In the place of the one with its id. */
  void put(RunId task, Push push);

  /** By id. */
  List<Push> of(RunId task);

  /** Harmless where there is none. */
  void delete(RunId task, String id);
}
