package io.signalbox.agents.tool.auth;

import java.time.Instant;
import java.util.Optional;

/** An access token issued by a token endpoint. */
record OAuthToken(
    String token,
    Optional<Instant> expires,
    Optional<String> refreshToken,
    Optional<String> idToken,
    Optional<String> scope) {

  /** Returns a token about which nothing else is known. */
  static OAuthToken of(String token) {
    return new OAuthToken(
        token, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns a copy that keeps the parts which an issuer need not repeat in a refresh. */
  OAuthToken succeeding(OAuthToken earlier) {
    var identity = idToken.or(earlier::idToken);
    return new OAuthToken(token, expires, refreshToken.or(earlier::refreshToken), identity, scope);
  }

  @Override
  public String toString() {
    return "Grant[expires=" + expires + "]";
  }
}
