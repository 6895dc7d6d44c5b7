package io.signalbox.agents.tool.auth;

import io.signalbox.protocol.account.UserConnectionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The encrypted part of a connection.
 *
 * @param granted the personal token, or the tokens from the consent and its refreshes
 * @param client the client that obtained them; absent for a personal token
 * @param access the token for the target; absent until the granted one has been exchanged
 * @param requested the scopes for which the consent asked
 */
record ConnectionTokens(
    OAuthToken granted,
    Optional<UpstreamOAuthClient> client,
    Optional<OAuthToken> access,
    Instant obtainedAt,
    List<String> requested) {
  ConnectionTokens {
    requested = List.copyOf(requested);
  }

  static ConnectionTokens of(UserConnectionStore.Stored stored) {
    return stored.tokens().parse(ConnectionTokens.class);
  }

  ConnectionTokens with(OAuthToken newGrant, Optional<OAuthToken> newAccess, Instant now) {
    return new ConnectionTokens(newGrant, client, newAccess, now, requested);
  }

  /** Returns the time of the next renewal. A short-lived token serves for half of its life. */
  Instant renewalTime(Duration margin) {
    Duration early = granted.refreshToken().isPresent() ? margin : Duration.ZERO;
    Optional<Instant> expires = access.flatMap(OAuthToken::expires);
    if (expires.isEmpty()) {
      return Instant.MAX;
    }
    long halfLifetime = Duration.between(obtainedAt, expires.get()).toMillis() / 2;
    return expires.get().minusMillis(Math.min(early.toMillis(), halfLifetime));
  }
}
