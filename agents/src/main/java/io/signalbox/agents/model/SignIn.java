package io.signalbox.agents.model;

import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.stream.Stream;

/** How a provider is entered that gets no fixed key. */
interface SignIn {
  /** For a POST of this JSON; may wait. */
  Map<String, String> headers(URI to, String body, Wire wire) throws IOException, Setback;

  /** Returns the token endpoints that are exempt from the egress rules. By default none are. */
  default Stream<URI> trustedEndpoints() {
    return Stream.empty();
  }

  /** These were turned away: whether others can be had. */
  default boolean renews(Map<String, String> refused) {
    return false;
  }
}
