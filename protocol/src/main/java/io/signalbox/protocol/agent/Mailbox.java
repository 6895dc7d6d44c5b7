package io.signalbox.protocol.agent;

import io.signalbox.protocol.Sent;
import java.util.List;
import java.util.Optional;

/** The unanswered messages of a session, oldest first. */
public record Mailbox(boolean paused, List<PendingMessage> messages) implements Sent {
  public Mailbox {
    messages = List.copyOf(messages);
  }

  /**
   * One unanswered message.
   *
   * @param state {@code waiting}, {@code working} or {@code undelivered}
   * @param from the sending agent, if an agent sent the message
   * @param cut whether {@code message} was truncated for this listing
   * @param why for an undelivered message, the reason that it could not be handled
   */
  public record PendingMessage(
      String key,
      String run,
      String kind,
      Optional<String> from,
      String state,
      String message,
      boolean cut,
      Optional<String> why) {}

  /**
   * An operator's action on a mailbox. {@code STEP} releases one message, even an undelivered one.
   */
  public enum Act {
    PAUSE,
    RESUME,
    STEP,
    EDIT,
    DROP
  }
}
