package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;

/** One provider's words for our request, and ours for its answer. Sends nothing. */
interface Format {
  /** Below the provider's base address. */
  String path();

  Map<String, String> headers(Optional<String> key);

  ObjectNode body(ModelRequest request, ToolNames names);

  /** What a JSON object that came with 200 says. */
  Reply read(JsonNode body);

  /** The request as a server may take it that refused it with these words. */
  default Optional<ObjectNode> instead(ObjectNode refused, String words) {
    return Optional.empty();
  }

  /** Makes a request one for a stream. */
  default ObjectNode streamed(ObjectNode body) {
    return body.put("stream", true);
  }
}
