package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Rebuilds one response from the chunks that a provider streams. Each response has its own
 * instance.
 */
interface StreamAssembler {
  /**
   * Consumes one chunk that is not an error, and adds its text and reasoning to {@code output}.
   *
   * @return whether the chunk carries other generated content, such as part of a tool call, which
   *     also resets the timeout between tokens
   */
  boolean accept(ObjectNode chunk, StreamedOutput output);

  /** Returns whether the response has started but its final chunk has not arrived. */
  boolean isIncomplete();

  /**
   * Returns the response in the form that {@link ProviderFormat#parseResponse} expects. It is
   * called once, after the last chunk. An empty object means that the raw response body is read
   * instead.
   */
  ObjectNode response();

  /** Appends the named text fields of {@code delta} to the same fields of {@code target}. */
  static void appendFields(ObjectNode target, JsonNode delta, String... names) {
    for (String name : names) {
      if (delta.hasNonNull(name)) {
        target.put(name, target.path(name).asText("") + delta.get(name).asText());
      }
    }
  }
}
