package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RefusalException;
import java.util.Map;
import java.util.Optional;

/**
 * Translates chat completion requests into one provider's format and its responses into the
 * internal format. It performs no I/O.
 */
interface ProviderFormat {
  /** Returns the path of the chat endpoint, relative to the provider's base address. */
  String path(String model);

  /**
   * Returns the path that accepts embedding requests in OpenAI's format, if the provider has one.
   */
  default Optional<String> embeddingsPath(String model) {
    return Optional.empty();
  }

  Map<String, String> headers(Optional<String> key);

  /**
   * Builds the body of a non-streaming request. It may modify {@code chat}, and it throws {@link
   * RefusalException} for features that the provider does not support.
   */
  ObjectNode requestBody(ObjectNode chat);

  /** Converts the provider's response to a chat completion. */
  default ObjectNode toCompletion(ProviderResponse reply) {
    return CanonicalChatFormat.toCompletion(reply);
  }

  /** Returns whether responses can be streamed. */
  default boolean supportsStreaming() {
    return true;
  }

  /**
   * Creates the assembler for one streamed response. It receives no chunks unless the request is
   * streamed.
   */
  StreamAssembler newStreamAssembler();

  /** Parses the JSON body of a response with status 200. */
  ProviderResponse parseResponse(JsonNode body);

  /**
   * Returns a variant of the request that the server may accept, given the error with which it
   * rejected the original.
   */
  default Optional<ObjectNode> adjustRejectedRequest(ObjectNode rejected, String errorText) {
    return Optional.empty();
  }

  /** Turns the request into a streaming request. */
  default ObjectNode enableStreaming(ObjectNode body) {
    return body.put("stream", true);
  }
}
