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
final class Bearers {
  private static final Duration FRESH = Duration.ofMillis(900);
  private static final int MOST = 10_000;

  private final Map<String, Remembered> remembered =
      CacheBuilder.newBuilder().maximumSize(MOST).<String, Remembered>build().asMap();
  private final Map<String, List<ActorRef<Reply>>> asked = new HashMap<>();
  private long epoch;

  private record Remembered(Reply reply, Instant since) {}

  Optional<Reply> known(String hash, Instant now) {
    return Optional.ofNullable(remembered.get(hash))
        .filter(it -> !it.since().plus(FRESH).isBefore(now))
        .map(Remembered::reply);
  }

  /**
   * Registers a waiter for the key. Returns true if it is the first, in which case the caller must
   * start the lookup.
   */
  boolean ask(String hash, ActorRef<Reply> replyTo) {
    List<ActorRef<Reply>> waiting = asked.get(hash);
    if (waiting != null) {
      waiting.add(replyTo);
      return false;
    }
    asked.put(hash, new ArrayList<>(List.of(replyTo)));
    return true;
  }

  /**
   * Returns the number of revocations so far. A lookup that started before a revocation must not be
   * cached after it.
   */
  long epoch() {
    return epoch;
  }

  int waiting() {
    return asked.size();
  }

  /**
   * Completes a lookup and returns the waiters to answer.
   *
   * @param since the time at which the database was queried
   */
  List<ActorRef<Reply>> answer(String hash, Reply reply, long at, Instant since) {
    if (at == epoch && !(reply instanceof Reply.Refused)) {

      remembered.put(hash, new Remembered(reply, since));
    }
    List<ActorRef<Reply>> waiting = asked.remove(hash);
    return waiting == null ? List.of() : waiting;
  }

  void forget() {
    epoch++;
    remembered.clear();
  }
}
