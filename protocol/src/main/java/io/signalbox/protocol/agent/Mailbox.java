package io.signalbox.protocol.agent;

import io.signalbox.protocol.Sent;
import java.util.List;
import java.util.Optional;

/** The messages of a session that are not answered yet, the oldest first. */
public record Mailbox(boolean paused, List<Letter> messages) implements Sent {
  public Mailbox {
    messages = List.copyOf(messages);
  }

  /**
   * One of them.
   *
   * @param state {@code waiting}, {@code working} or {@code undelivered}
   * @param cut whether the message is longer than is shown
   * @param why it could not be handled
   */
  public record Letter(
      String key,
      String run,
      String kind,
      Optional<String> from,
      String state,
      String message,
      boolean cut,
      Optional<String> why) {}

  /** What an operator can do. {@code STEP} lets one message go on, also one that is undelivered. */
  public enum Act {
    PAUSE,
    RESUME,
    STEP,
    EDIT,
    DROP
  }
}
