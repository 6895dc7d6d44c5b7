package io.signalbox.runtime.quota;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.quota.ShareLease;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A tenant's counters and the calls charged to them, folded from its quota events. All methods are
 * pure and total.
 *
 * @param calls the calls in flight and, for a while, those with an unknown outcome, by key
 * @param made the keys of recently completed calls, so that a repeated request is not counted twice
 */
public record QuotaState(
    Map<String, QuotaCounter> counters,
    Map<String, Charge> calls,
    Optional<CompletedCallKeys> made,
    LeaseLedger leases) {
  static final QuotaState EMPTY =
      new QuotaState(
          HashTreePMap.empty(), HashTreePMap.empty(), Optional.empty(), LeaseLedger.EMPTY);

  /**
   * The extra retention of a call with an unknown outcome, which may still be reported as not made.
   */
  private static final Duration UNKNOWN_OUTCOME_RETENTION = Duration.ofHours(1);

  public QuotaState {
    counters = persistent(counters);
    calls = persistent(calls);
    leases = Objects.requireNonNullElse(leases, LeaseLedger.EMPTY); // Old snapshots have none.
  }

  /** The stage of a granted call. */
  enum Stage {
    OPEN,
    /** Only occurs in old snapshots, which stored completed calls here. */
    MADE,
    UNKNOWN
  }

  /** One call that was granted. Once it has ended, {@code most} is the counted amount. */
  record Charge(
      QuotaAmounts most,
      List<String> counters,
      Stage stage,
      Instant at,
      Optional<Boolean> deferred,
      Optional<QuotaEvent.Estimate> ifLost) {
    Charge {
      counters = List.copyOf(counters);
      // Only a replay's call has the field, so that older nodes can read all other snapshots.
      deferred = deferred.filter(Boolean::booleanValue);
    }

    boolean defersNotices() {
      return deferred.isPresent();
    }
  }

  static <V> PMap<String, V> persistent(Map<String, V> map) {
    return map instanceof PMap<String, V> already ? already : HashTreePMap.from(map);
  }

  QuotaState apply(QuotaEventBatch batch) {
    QuotaState state = this;
    for (QuotaEvent event : batch.facts()) {
      state = state.apply(event, batch.at());
    }
    return state;
  }

  QuotaState apply(QuotaEvent event, Instant at) {
    return switch (event) {
      case QuotaEvent.Reserved reserved -> reserve(reserved, at);
      case QuotaEvent.Settled settled ->
          end(settled.key(), Optional.of(settled.actual()), Stage.MADE, at);
      case QuotaEvent.Kept kept -> end(kept.key(), Optional.empty(), Stage.UNKNOWN, at);
      case QuotaEvent.Returned returned -> refund(returned.key());
      case QuotaEvent.Dropped dropped -> drop(dropped.budget());
      case QuotaEvent.Swept swept -> sweep(swept, at);
      case QuotaEvent.Leased leased -> lease(leased.lease(), leased.recovered());
      case QuotaEvent.LeaseEnded ended ->
          new QuotaState(counters, calls, made, leases.without(ended.counter(), ended.share()));
      case QuotaEvent.Corrected it -> {
        QuotaCounter corrected = counter(it.counter()).withUsed(it.used());
        yield new QuotaState(
            persistent(counters).plus(it.counter(), corrected), calls, made, leases);
      }
      case QuotaEvent.CarriedOver it -> {
        QuotaState carried = Json.fromTree(it.state(), QuotaState.class);
        yield new QuotaState(carried.counters, carried.calls, made, carried.leases);
      }
    };
  }

  /** Returns the event that repeats this state, without the many short-lived completed keys. */
  QuotaEvent carryOver() {
    return new QuotaEvent.CarriedOver(
        Json.tree(new QuotaState(counters, calls, Optional.empty(), leases)));
  }

  private QuotaState lease(ShareLease lease, Optional<Instant> recovered) {
    String id = lease.counter();
    var shares = leases.of(id).map(ShareLease::share).filter(it -> it.id() == lease.share().id());
    QuotaAmounts counted =
        shares.map(it -> it.used().amounts()).findFirst().orElse(QuotaAmounts.NONE);
    QuotaCounter next = counter(id).add(lease.share().used().amounts().minus(counted), recovered);
    return new QuotaState(persistent(counters).plus(id, next), calls, made, leases.with(lease));
  }

  private QuotaState reserve(QuotaEvent.Reserved event, Instant at) {
    PMap<String, QuotaCounter> next = persistent(counters);
    for (String id : event.counters()) {
      QuotaAmounts most = QuotaCounterId.countedIn(id, event.most());
      Optional<Instant> rate = Optional.ofNullable(event.rates().get(id));
      Optional<Instant> permit =
          event.places().contains(id) ? Optional.of(event.until()) : Optional.empty();
      next = next.plus(id, counter(id).reserve(event.key(), most, rate, permit));
    }
    Optional<Boolean> defers = Optional.of(event.defersNotices());
    var charge = new Charge(event.most(), event.counters(), Stage.OPEN, at, defers, event.ifLost());
    return new QuotaState(next, persistent(calls).plus(event.key(), charge), made, leases);
  }

  /** Ends a call. Without {@code consumed}, its estimate or else its reservation is counted. */
  private QuotaState end(String key, Optional<QuotaAmounts> consumed, Stage stage, Instant at) {
    Charge charge = calls.get(key);
    if (charge == null) {
      return this;
    }
    PMap<String, QuotaCounter> next = persistent(counters);
    QuotaAmounts counted =
        consumed.or(() -> charge.ifLost().map(QuotaEvent.Estimate::amounts)).orElse(charge.most());
    for (String id : charge.counters()) {
      // The counter may have been dropped in the meantime.
      if (counters.containsKey(id)) {
        QuotaAmounts most = QuotaCounterId.countedIn(id, charge.most());
        QuotaAmounts used = QuotaCounterId.countedIn(id, counted);
        QuotaCounter updated =
            charge.stage() == Stage.OPEN
                ? counter(id).settle(key, most, used, charge.defersNotices())
                : counter(id).refund(most.minus(used));
        next = next.plus(id, updated);
      }
    }
    if (stage == Stage.MADE) {
      // A completed call is never refunded, so its key is enough.
      CompletedCallKeys keys = made.orElse(CompletedCallKeys.NONE).plus(key, at);
      return new QuotaState(next, persistent(calls).minus(key), Optional.of(keys), leases);
    }
    var kept =
        new Charge(counted, charge.counters(), stage, at, charge.deferred(), charge.ifLost());
    return new QuotaState(next, persistent(calls).plus(key, kept), made, leases);
  }

  private QuotaState refund(String key) {
    Charge charge = calls.get(key);
    if (charge == null) {
      return this;
    }
    PMap<String, QuotaCounter> next = persistent(counters);
    for (String id : charge.counters()) {
      if (!counters.containsKey(id)) {
        continue;
      }
      QuotaCounter counter = counter(id);
      QuotaAmounts most = QuotaCounterId.countedIn(id, charge.most());
      QuotaCounter updated =
          charge.stage() == Stage.OPEN
              ? counter.settle(key, most, QuotaAmounts.NONE, charge.defersNotices())
              : counter.refund(most);
      next = next.plus(id, updated);
    }
    return new QuotaState(next, persistent(calls).minus(key), made, leases);
  }

  private QuotaState drop(String budget) {
    List<String> dropped = countersOf(budget).toList();
    return new QuotaState(
        persistent(counters).minusAll(dropped), calls, made, leases.withoutCounters(dropped));
  }

  Stream<String> countersOf(String budget) {
    String prefix = QuotaCounterId.prefixOf(budget);
    return counters.keySet().stream().filter(it -> it.startsWith(prefix));
  }

  private QuotaState sweep(QuotaEvent.Swept event, Instant at) {
    PMap<String, QuotaCounter> remaining = persistent(counters).minusAll(event.counters());
    for (Map.Entry<String, QuotaCounter> it : remaining.entrySet()) {
      if (!it.getValue().places().isEmpty()) {
        remaining = remaining.plus(it.getKey(), it.getValue().withoutExpiredPermits(at));
      }
    }
    PMap<String, Charge> remembered = persistent(calls);
    for (Map.Entry<String, Charge> it : calls.entrySet()) {
      Instant before =
          switch (it.getValue().stage()) {
            case OPEN -> Instant.MIN;
            case MADE -> event.before();
            case UNKNOWN -> event.before().minus(UNKNOWN_OUTCOME_RETENTION);
          };
      if (it.getValue().at().isBefore(before)) {
        remembered = remembered.minus(it.getKey());
      }
    }
    var recent = made.map(it -> it.since(event.before()));
    return new QuotaState(remaining, remembered, recent, leases.withoutCounters(event.counters()));
  }

  /** Whether a call was granted already. */
  boolean wasGranted(String key) {
    return calls.containsKey(key) || made.filter(it -> it.contains(key)).isPresent();
  }

  QuotaCounter counter(String id) {
    return counters.getOrDefault(id, QuotaCounter.EMPTY);
  }

  List<ShareLease> leasesOf(String budget) {
    return countersOf(budget).flatMap(leases::of).toList();
  }
}
