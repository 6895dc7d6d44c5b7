package io.signalbox.formats.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import java.util.Optional;

/** Reads the events of one streamed response and assembles the body that it stands for. */
public interface StreamDecoder {
  /** When an event may reach a client that speaks the same API. */
  enum Release {
    /** At once, unless an earlier event is being held. */
    NOW,
    /**
     * After the outcome is journalled. This applies to any part of a tool call that the client
     * executes, to the finish reason and to the final events.
     */
    AFTER_JOURNAL,
    /** Never, because the event reports an error or was meant for the gateway. */
    NEVER
  }

  /** Receives text and reasoning while they are generated. */
  interface Listener {
    /** Ignores all output. */
    Listener NONE = new Listener() {};

    /** Receives the next piece of the reply's text. */
    default void onText(String delta) {}

    /** Receives the next piece of the reply's reasoning. */
    default void onReasoning(String delta) {}

    /** Receives a complete reasoning block, before any output that follows it. */
    default void onReasoningEnd(ContentBlock.Reasoning complete) {}
  }

  /**
   * Reads the next event. The text and reasoning that the listener receives are always a prefix of
   * those in the decoded reply. Unknown events are tolerated.
   *
   * @param type the event's name, or an empty string
   * @param data the event's JSON; data that is not JSON, such as {@code [DONE]}, is a text node
   */
  Release accept(String type, JsonNode data, Listener listener);

  /** Returns whether the provider has said that the response is complete. */
  boolean isComplete();

  /** Returns the error that the provider sent in the stream, as it was written. */
  Optional<JsonNode> error();

  /**
   * Returns the response as the provider would have sent it without streaming, including unknown
   * fields and blocks. For an incomplete stream it has the output and usage so far.
   */
  ObjectNode body();
}
