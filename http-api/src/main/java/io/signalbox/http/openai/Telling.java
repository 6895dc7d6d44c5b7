package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Writes a model response in the format of one client API. The parts of a stream are Server-Sent
 * Events.
 */
interface Telling {
  /** Returns the body of a response that is not streamed. */
  ObjectNode whole(ObjectNode completion);

  /** Returns the events for the next piece of text. */
  String words(String words);

  /** Returns all events that follow the last piece of text. */
  String end(ObjectNode completion);

  /**
   * Returns the events for a failure. {@code error} is the body that the failure would have had
   * before the stream started.
   */
  String failure(ObjectNode error);
}
