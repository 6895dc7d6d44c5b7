package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.util.Map;
import java.util.Optional;

/** The result of all attempts of a model call. */
sealed interface ModelCallResult {
  /**
   * A model answered, or the route's cache did.
   *
   * @param body the response in the client's API; for embeddings it may lack the vectors
   * @param remainder the bytes that the client has yet to get, unless they are to be made from
   *     {@code body}
   * @param metadata the value of the field {@code signalbox}
   * @param usage the usage of all attempts
   */
  record Answered(
      ObjectNode body,
      ModelReply reply,
      Optional<byte[]> remainder,
      Map<String, String> headers,
      JsonNode metadata,
      Usage usage)
      implements ModelCallResult {
    /** Returns the result with other bytes for the same body. */
    Answered withRemainder(byte[] bytes) {
      return new Answered(body, reply, Optional.of(bytes), headers, metadata, usage);
    }

    /** Returns the result with a changed body, of which nothing has been sent. */
    Answered withBody(ObjectNode changed) {
      return new Answered(changed, reply, Optional.empty(), headers, metadata, usage);
    }
  }

  /**
   * No model answered.
   *
   * @param details the error of the last provider that was asked
   */
  record Failed(
      Outcome.Failed outcome, Map<String, String> headers, Optional<ProviderFailure> details)
      implements ModelCallResult {}
}
