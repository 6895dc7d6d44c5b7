package io.signalbox.protocol.access;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Issues API keys, and revokes keys and tokens. A revocation holds on this node when its stage
 * completes, and on all nodes within a second.
 */
public interface CredentialStore {
  /**
   * A revocation of tokens before their expiry.
   *
   * @param id a principal, or {@code token:} followed by a token's digest
   */
  record Revocation(String id, Instant revokedAt, String by, String reason) {
    /** One page of revocations, newest first. */
    public record Page(List<Revocation> items, Optional<String> nextCursor) {
      public Page {
        items = List.copyOf(items);
      }
    }
  }

  CompletionStage<ApiKey.Issued> createKey(String tenant, ApiKey.Request request);

  /**
   * Creates a key for a secret that exists already, of which only the SHA-256 hash in hex is known.
   * It refuses the secret of any other key, so a revoked key cannot come back. Only a valid key of
   * a team's service can become a person's key in that team.
   */
  CompletionStage<ApiKey> importKey(String tenant, ApiKey.Request request, String secretHash);

  /** Issues a new secret for the same holder. The old secret expires after the overlap. */
  CompletionStage<ApiKey.Issued> rotateKey(
      String tenant, String id, Duration overlap, boolean byOperator, Optional<String> issuedBy);

  CompletionStage<ApiKey.Page> listKeys(String tenant, KeyFilter filter);

  CompletionStage<?> revokeKey(String tenant, String id);

  /** Revokes a token. It must be valid here, because no other token has a known holder. */
  CompletionStage<Revocation> revokeToken(String tenant, String token, String by, String reason);

  /** Revokes all tokens issued to a principal so far. */
  CompletionStage<Revocation> revokeTokensOf(
      String tenant, String principal, String by, String reason);

  CompletionStage<Revocation.Page> listRevocations(String tenant, Optional<String> cursor);
}
