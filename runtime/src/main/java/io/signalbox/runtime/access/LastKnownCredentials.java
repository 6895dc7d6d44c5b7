package io.signalbox.runtime.access;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.CredentialVerifier.Verified;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the holders of keys and tokens for a database outage. A credential is recalled only if
 * it has not expired, and was verified shortly before the outage and after the last revocation of
 * which this node has heard. Thread-safe.
 */
final class LastKnownCredentials {
  static final int MAX_ENTRIES = 50_000;
  private static final Duration MAX_AGE_AT_OUTAGE = Duration.ofMinutes(5);

  private final Map<String, Known> byHash =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).<String, Known>build().asMap();
  private volatile Instant lastRevocation = Instant.MIN;

  private record Known(Verified verified, Instant readAt) {}

  /** Records the result of a lookup that began at the given time, unless a later one is known. */
  void record(String hash, Verified verified, Instant readAt) {
    // Guessed keys must not displace real ones.
    if (verified.result() instanceof Authenticated || byHash.containsKey(hash)) {
      byHash.merge(
          hash, new Known(verified, readAt), (old, it) -> old.readAt().isAfter(readAt) ? old : it);
    }
  }

  /** Replaces the API keys that were read before the given time. */
  void replaceKeys(Map<String, Verified> keys, Instant readAt) {
    keys.forEach((hash, it) -> record(hash, it, readAt));
    byHash.values().removeIf(it -> it.verified().isKey() && it.readAt().isBefore(readAt));
  }

  Set<String> keyHashes() {
    return Set.copyOf(Maps.filterValues(byHash, it -> it.verified().isKey()).keySet());
  }

  /** A notice does not say which credential was revoked, so all must be read again. */
  void recordRevocation(Instant now) {
    lastRevocation = now;
  }

  boolean hasRevocationSince(Instant time) {
    return !lastRevocation.isBefore(time);
  }

  /** Returns the holder of a credential during an outage that has lasted for the given time. */
  Optional<Principal> recall(String hash, Instant now, Duration outage) {
    Known known = byHash.get(hash);
    return known != null
            && known.verified().result() instanceof Authenticated(Principal holder)
            && known.verified().expires().isAfter(now)
            && known.readAt().isAfter(now.minus(outage).minus(MAX_AGE_AT_OUTAGE))
            && !hasRevocationSince(known.readAt())
        ? Optional.of(holder)
        : Optional.empty();
  }
}
