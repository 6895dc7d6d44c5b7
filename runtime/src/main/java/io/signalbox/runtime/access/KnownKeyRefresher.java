package io.signalbox.runtime.access;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last known API keys current. It also reads all keys of the tenants that chose {@code
 * continue}, so that a key works during an outage at a node that has never seen it.
 */
final class KnownKeyRefresher {
  private static final Logger LOG = LoggerFactory.getLogger(KnownKeyRefresher.class);
  private static final Duration MAX_AGE = Duration.ofSeconds(15);

  private final CredentialVerifier verifier;
  private final LastKnownCredentials known;
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile Reading last = new Reading(Instant.EPOCH, Set.of());

  private record Reading(Instant at, Set<String> tenants) {}

  KnownKeyRefresher(CredentialVerifier verifier, LastKnownCredentials known) {
    this.verifier = verifier;
    this.known = known;
  }

  /** Starts to read the keys if they are old, a key was revoked or the tenants have changed. */
  void refreshIfDue(Set<String> tenants, Instant now) {
    boolean isDue =
        last.at().plus(MAX_AGE).isBefore(now)
            || known.hasRevocationSince(last.at())
            || !last.tenants().equals(tenants);
    if (!isDue || !isReading.compareAndSet(false, true)) {
      return;
    }
    var _ =
        verifier
            .database()
            .call(
                it ->
                    ApiKeyTable.findHolders(
                        it, known.keyHashes(), tenants, LastKnownCredentials.MAX_ENTRIES))
            .whenComplete(
                (holders, failure) -> {
                  if (failure == null) {
                    known.replaceKeys(Maps.transformValues(holders, verifier::verified), now);
                    last = new Reading(now, tenants);
                  } else {
                    LOG.warn(
                        "The keys for a database outage were not read: {}", failure.toString());
                  }
                  isReading.set(false);
                });
  }
}
