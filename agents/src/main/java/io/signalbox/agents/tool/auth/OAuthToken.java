package io.signalbox.agents.tool.auth;

import java.time.Instant;
import java.util.Optional;

/** An access token issued by a token endpoint. */
record OAuthToken(String token, Optional<Instant> expires, Optional<String> refreshToken) {
  @Override
  public String toString() {
    return "Grant[expires=" + expires + "]";
  }
}
