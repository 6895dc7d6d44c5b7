package io.signalbox.formats.wire;

import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;

/**
 * Writes one reply as the Server-Sent Events of a client's API. Each method returns the next
 * events, which may be none. The first output opens the stream, and output of another kind closes
 * the open block. The items have the ids that {@link ClientTranslation#encodeReply} gives them.
 */
public interface StreamEncoder {
  /** Writes the next piece of text. */
  String text(String delta);

  /** Writes the next piece of reasoning. */
  String reasoning(String delta);

  /**
   * Ends a reasoning block with its signature. Its text, if any, has been passed to {@link
   * #reasoning}.
   */
  String endReasoning(ContentBlock.Reasoning complete);

  /** Writes a whole block that is neither text nor reasoning, such as a tool call. */
  String block(ContentBlock block);

  /**
   * Ends the reply's text, before the blocks that follow it. An API whose citations belong to the
   * open text block writes them here, and the others in {@link #finish}.
   */
  default String endText(ModelReply reply) {
    return "";
  }

  /** Ends the stream with the finish reason and the usage. All blocks have been written. */
  String finish(ModelReply reply);
}
