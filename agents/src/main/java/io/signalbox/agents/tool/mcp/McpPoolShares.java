package io.signalbox.agents.tool.mcp;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Shares a limited number of connections among principals. No principal holds more than three
 * quarters, and a new connection replaces an unused one of the principal that holds the most. A
 * caller with many sessions therefore displaces only its own. All methods are pure.
 *
 * @param uses all connections, including the new one
 */
record McpPoolShares<K>(List<Use<K>> uses, int limit) {
  /** A connection. It has no holder while it has only listed what its server offers. */
  record Use<K>(K key, Optional<String> holder, boolean isFree, Instant usedAt) {}

  boolean fits(K added) {
    return uses.size() <= limit && !exceedsShare(holderOf(added));
  }

  /** Returns the connection to close. Another principal never loses one to a larger holder. */
  Optional<K> findReplaceable(K added) {
    Optional<String> holder = holderOf(added);
    Map<Optional<String>, Long> counts =
        uses.stream().collect(Collectors.groupingBy(Use::holder, Collectors.counting()));
    long own = count(holder);
    boolean onlyOwn = exceedsShare(holder);
    return uses.stream()
        .filter(it -> it.isFree() && !it.key().equals(added))
        .filter(
            it ->
                it.holder().equals(holder)
                    || (!onlyOwn
                        && (holder.isEmpty()
                            || it.holder().isEmpty()
                            || counts.getOrDefault(it.holder(), 0L) >= own)))
        .min(
            Comparator.<Use<K>>comparingLong(
                    it ->
                        it.holder().isEmpty()
                            ? Long.MIN_VALUE
                            : -counts.getOrDefault(it.holder(), 0L))
                .thenComparing(Use::usedAt))
        .map(Use::key);
  }

  /** Returns a connection to close in which no caller can have left any state. */
  Optional<K> findSpare(K added) {
    return findReplaceable(added).filter(it -> holderOf(it).isEmpty());
  }

  private boolean exceedsShare(Optional<String> holder) {
    return holder.isPresent() && count(holder) > limit - limit / 4;
  }

  private long count(Optional<String> holder) {
    return uses.stream().filter(it -> it.holder().equals(holder)).count();
  }

  Optional<String> holderOf(K key) {
    return uses.stream().filter(it -> it.key().equals(key)).findFirst().flatMap(Use::holder);
  }
}
