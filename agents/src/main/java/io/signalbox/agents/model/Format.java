package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;

/**
 * One provider's words for a request for a chat completion, and ours for its answer. Sends nothing.
 */
interface Format {
  /** Below the provider's base address. */
  String path(String model);

  /** Where it takes requests for embeddings in OpenAI's form, if anywhere. */
  default Optional<String> embeddings(String model) {
    return Optional.empty();
  }

  Map<String, String> headers(Optional<String> key);

  /**
   * For one whole answer. May change {@code chat}; throws {@code Refusing} for what the provider
   * has no words for.
   */
  ObjectNode body(ObjectNode chat);

  /** What it answered, as a chat completion. */
  default ObjectNode completion(Reply reply) {
    return Chats.completion(reply);
  }

  /** Whether it can be asked for words as they come. */
  default boolean streams() {
    return true;
  }

  /** Creates the assembler for one streamed response. The default reads OpenAI's chunks. */
  default StreamAssembler newStreamAssembler() {
    return new OpenAiStreamAssembler();
  }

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
