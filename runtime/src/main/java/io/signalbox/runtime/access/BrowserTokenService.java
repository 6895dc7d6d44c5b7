package io.signalbox.runtime.access;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.encryption.ContentCipher;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Issues browser tokens. {@link CredentialVerifier} verifies them.
 *
 * @param anonymous limits the lookups that need no credential, so that they cannot stop the others
 */
record BrowserTokenService(
    CredentialVerifier verifier,
    AccessLimiter limiter,
    AccessLimiter anonymous,
    InstantSource clock)
    implements BrowserTokens {

  @Override
  public CompletionStage<Issued> issue(Request request) {
    return limiter.call(
        connection -> {
          Instant wanted = ApiKeyTable.truncateToMicros(clock.instant().plus(request.lifetime()));
          Instant latest = expiryOfKey(connection, Sha256.hex(request.key().text()));
          Instant expiresAt = latest.isBefore(wanted) ? latest : wanted;
          String token = PREFIX + HexFormat.of().formatHex(ContentCipher.generate().key());
          BrowserTokenTable.insert(connection, token, request, expiresAt);
          return new Issued(new SecretValue(token), expiresAt);
        });
  }

  private Instant expiryOfKey(Connection connection, String hash) throws SQLException {
    if (verifier.administrator(hash).isPresent()) {
      return Instant.MAX;
    }
    Optional<ApiKeyTable.Holder> holder = ApiKeyTable.findHolder(connection, hash);
    if (holder.isEmpty()) {
      throw new RefusalException(
          new Refusal.NotAllowed(
              "Only an API key can be exchanged for a browser token. Send the request with your backend's key.",
              "token:kind"));
    }
    return holder.get().expires();
  }

  @Override
  public CompletionStage<Boolean> isAllowedInAnyTenant(BrowserGrant.Target target, String origin) {
    return anonymous.read(
        connection ->
            BrowserTokenTable.findAccessInAllTenants(connection, target).stream()
                .anyMatch(it -> it.origins().contains(origin)));
  }
}
