package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** How a reply is told in one of OpenAI's APIs. The pieces of a stream are Server-Sent Events. */
interface Telling {
  /** In one piece. */
  ObjectNode whole(ObjectNode completion);

  /** More words. */
  String words(String words);

  /** All that follows the last words. */
  String end(ObjectNode completion);

  /** {@code error} is the body that a failure would have had before the stream began. */
  String failure(ObjectNode error);
}
