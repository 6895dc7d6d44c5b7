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
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the holders of keys and tokens for a database outage. A credential is recalled only if
 * it has not expired, and was verified shortly before the outage and after the last revocation of
 * which this node has heard. Thread-safe.
 */
final class LastKnownCredentials {
  static final int MAX_ENTRIES = 50_000;
  private static final Duration MAX_AGE_AT_OUTAGE = Duration.ofMinutes(5);
  private static final Logger LOG = LoggerFactory.getLogger(LastKnownCredentials.class);
  private static final Duration MAX_AGE = Duration.ofSeconds(15);

  private final Map<String, Known> byHash =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).<String, Known>build().asMap();
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile Instant lastRevocation = Instant.MIN;
  private volatile Reading last = new Reading(Instant.EPOCH, Set.of());

  private record Reading(Instant at, Set<String> tenants) {}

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

  /**
   * Starts to read the keys if they are old, a key was revoked or the tenants have changed. It also
   * reads all keys of the tenants that chose {@code continue}, so that a key works during an outage
   * at a node that has never seen it.
   */
  void refreshIfDue(CredentialVerifier verifier, Set<String> tenants, Instant now) {
    boolean isOld = last.at().plus(MAX_AGE).isBefore(now);
    boolean isDue = isOld || hasRevocationSince(last.at()) || !last.tenants().equals(tenants);
    if (!isDue || !isReading.compareAndSet(false, true)) {
      return;
    }
    var _ =
        verifier
            .database()
            .call(it -> ApiKeyTable.findHolders(it, keyHashes(), tenants, MAX_ENTRIES))
            .whenComplete(
                (holders, failure) -> {
                  if (failure == null) {
                    replaceKeys(Maps.transformValues(holders, verifier::verified), now);
                    last = new Reading(now, tenants);
                  } else {
                    LOG.warn(
                        "The keys for a database outage were not read: {}", failure.toString());
                  }
                  isReading.set(false);
                });
  }
}
