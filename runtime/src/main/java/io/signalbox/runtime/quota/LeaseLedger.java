package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.BudgetShare;
import io.signalbox.protocol.quota.QuotaCapacity;
import io.signalbox.protocol.quota.ShareLease;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The leases of a tenant's counters. All methods are pure.
 *
 * @param lastId the highest ID that a share has had
 */
record LeaseLedger(long lastId, Map<String, List<ShareLease>> byCounter) {
  static final LeaseLedger EMPTY = new LeaseLedger(0, Map.of());

  LeaseLedger {
    byCounter = QuotaState.persistent(byCounter);
  }

  Stream<ShareLease> all() {
    return byCounter.values().stream().flatMap(List::stream);
  }

  Stream<ShareLease> of(String counter) {
    return byCounter.getOrDefault(counter, List.of()).stream();
  }

  Optional<ShareLease> findHeld(String counter, long node) {
    return of(counter).filter(it -> it.node() == node && it.loss().isEmpty()).findFirst();
  }

  /** Returns the capacity of the calls that were in flight when their nodes last reported. */
  QuotaCapacity reserved(String counter) {
    return of(counter)
        .map(it -> it.share().reserved())
        .reduce(QuotaCapacity.NONE, QuotaCapacity::plus);
  }

  /** Returns the most that the nodes can use in addition to their reported usage. */
  QuotaCapacity held(String counter) {
    return of(counter).map(it -> it.share().held()).reduce(QuotaCapacity.NONE, QuotaCapacity::plus);
  }

  /** Returns whether a node has spare capacity that was granted under other limits. */
  boolean hasOutdated(String counter, BudgetShare.Terms current) {
    return of(counter)
        .map(ShareLease::share)
        .anyMatch(it -> it.spare().isPresent() && !it.terms().equals(current));
  }

  LeaseLedger with(ShareLease lease) {
    long id = lease.share().id();
    List<ShareLease> leases = Stream.concat(others(lease.counter(), id), Stream.of(lease)).toList();
    return new LeaseLedger(
        Math.max(lastId, id), QuotaState.persistent(byCounter).plus(lease.counter(), leases));
  }

  LeaseLedger without(String counter, long share) {
    List<ShareLease> leases = others(counter, share).toList();
    return leases.isEmpty()
        ? withoutCounters(List.of(counter))
        : new LeaseLedger(lastId, QuotaState.persistent(byCounter).plus(counter, leases));
  }

  LeaseLedger withoutCounters(Collection<String> counters) {
    return new LeaseLedger(lastId, QuotaState.persistent(byCounter).minusAll(counters));
  }

  private Stream<ShareLease> others(String counter, long share) {
    return of(counter).filter(it -> it.share().id() != share);
  }
}
