package io.signalbox.runtime.access;

import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Caches the holder of each credential for about a second, so that not every request queries the
 * database. Only the owning actor uses it.
 */
final class CredentialCache {
  private static final Duration TIME_TO_LIVE = Duration.ofMillis(900);
  private static final int MAX_ENTRIES = 10_000;

  private final Map<String, CachedReply> cache =
      CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).<String, CachedReply>build().asMap();
  private final Map<String, List<ActorRef<Reply>>> waiters = new HashMap<>();
  private long epoch;

  private record CachedReply(Reply reply, Instant since) {}

  Optional<Reply> find(String hash, Instant now) {
    return Optional.ofNullable(cache.get(hash))
        .filter(it -> !it.since().plus(TIME_TO_LIVE).isBefore(now))
        .map(CachedReply::reply);
  }

  /**
   * Registers a waiter for the key. Returns true if it is the first, in which case the caller must
   * start the lookup.
   */
  boolean addWaiter(String hash, ActorRef<Reply> replyTo) {
    List<ActorRef<Reply>> waiting = waiters.get(hash);
    if (waiting != null) {
      waiting.add(replyTo);
      return false;
    }
    waiters.put(hash, new ArrayList<>(List.of(replyTo)));
    return true;
  }

  /**
   * Returns the number of revocations so far. A lookup that started before a revocation must not be
   * cached after it.
   */
  long epoch() {
    return epoch;
  }

  int pendingLookups() {
    return waiters.size();
  }

  /**
   * Completes a lookup and returns the waiters to answer.
   *
   * @param since the time at which the database was queried
   */
  List<ActorRef<Reply>> complete(String hash, Reply reply, long lookupEpoch, Instant since) {
    if (lookupEpoch == epoch && !(reply instanceof Reply.Refused)) {

      cache.put(hash, new CachedReply(reply, since));
    }
    List<ActorRef<Reply>> waiting = waiters.remove(hash);
    return waiting == null ? List.of() : waiting;
  }

  void invalidateAll() {
    epoch++;
    cache.clear();
  }
}
