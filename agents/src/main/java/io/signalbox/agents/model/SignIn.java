package io.signalbox.agents.model;

import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.net.URI;
import java.util.Map;

/** How a provider is entered that gets no fixed key. */
sealed interface SignIn permits EntraTokens, AwsSignature {
  /** For a POST of this JSON; may wait. */
  Map<String, String> headers(URI to, String body, Wire wire) throws IOException, Setback;

  /** These were turned away: whether others can be had. */
  default boolean renews(Map<String, String> refused) {
    return false;
  }
}
