package io.signalbox.http.llm.core;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Writes a model response in the format of one client API. The parts of a stream are Server-Sent
 * Events.
 */
public interface ResponseWriter {
  /** Returns the body of a response that is not streamed. */
  ObjectNode complete(ObjectNode completion);

  /** Returns the events for the next piece of text. */
  String textDelta(String text);

  /** Returns all events that follow the last piece of text. */
  String finish(ObjectNode completion);

  /**
   * Returns the events for a failure. {@code error} is the body that the failure would have had
   * before the stream started.
   */
  String error(ObjectNode error);
}
