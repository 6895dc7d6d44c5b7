package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.util.Optional;

/**
 * The field {@code thread} of the Messages API, with which Anthropic keeps a conversation and its
 * client sends only the new messages.
 */
public final class AnthropicThreads {
  public static final String FIELD = "thread";

  private AnthropicThreads() {}

  /** Returns whether a request with this {@code thread} lacks the earlier messages. */
  public static boolean continues(JsonNode thread) {
    return thread.path("type").asText().equals("continue");
  }

  /** Returns the ID of the message that a request with this {@code thread} continues. */
  public static Optional<String> previousMessage(JsonNode thread) {
    return Optional.ofNullable(thread.path("previous_message_id").textValue());
  }

  /** Returns the refusal after which Anthropic's SDKs send whole conversations. */
  public static RefusalException refuse(String reason) {
    return RefusalException.invalid(reason + " Send all messages, without 'thread'.")
        .withCode(ErrorCode.THREAD_UNSUPPORTED_REQUEST);
  }

  static RefusalException refuseForProvider() {
    return refuse("This model's provider does not keep threads.");
  }
}
