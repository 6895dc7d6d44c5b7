package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Amounts;
import io.signalbox.protocol.quota.QuotaFact;
import io.signalbox.protocol.quota.QuotaTurn;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    Map<String, Counter> counters, Map<String, Charge> calls, Optional<MadeCalls> made) {
  static final QuotaState EMPTY =
      new QuotaState(HashTreePMap.empty(), HashTreePMap.empty(), Optional.empty());

  /**
   * The extra retention of a call with an unknown outcome, which may still be reported as not made.
   */
  private static final Duration IN_DOUBT = Duration.ofHours(1);

  public QuotaState {
    counters = persistent(counters);
    calls = persistent(calls);
  }

  /** The stage of a granted call. */
  enum Stage {
    OPEN,
    /** Only occurs in old snapshots, which stored completed calls here. */
    MADE,
    UNKNOWN
  }

  /** One call that was granted. */
  record Charge(Amounts most, List<String> counters, Stage stage, Instant at) {
    Charge {
      counters = List.copyOf(counters);
    }
  }

  private static <V> PMap<String, V> persistent(Map<String, V> map) {
    return map instanceof PMap<String, V> already ? already : HashTreePMap.from(map);
  }

  QuotaState after(QuotaTurn turn) {
    QuotaState state = this;
    for (QuotaFact fact : turn.facts()) {
      state = state.after(fact, turn.at());
    }
    return state;
  }

  QuotaState after(QuotaFact fact, Instant at) {
    return switch (fact) {
      case QuotaFact.Reserved f -> reserve(f, at);
      case QuotaFact.Settled f -> end(f.key(), Optional.of(f.actual()), Stage.MADE, at);
      case QuotaFact.Kept f -> end(f.key(), Optional.empty(), Stage.UNKNOWN, at);
      case QuotaFact.Returned f -> giveBack(f.key());
      case QuotaFact.Dropped f -> drop(f.budget());
      case QuotaFact.Swept f -> sweep(f, at);
    };
  }

  private QuotaState reserve(QuotaFact.Reserved f, Instant at) {
    PMap<String, Counter> next = persistent(counters);
    for (String id : f.counters()) {
      next =
          next.plus(
              id,
              counter(id)
                  .reserve(
                      f.key(),
                      f.most(),
                      Optional.ofNullable(f.rates().get(id)),
                      f.places().contains(id) ? Optional.of(f.until()) : Optional.empty()));
    }
    return new QuotaState(
        next,
        persistent(calls).plus(f.key(), new Charge(f.most(), f.counters(), Stage.OPEN, at)),
        made);
  }

  /** Ends a call. Without {@code drawn}, the whole reservation stays counted. */
  private QuotaState end(String key, Optional<Amounts> drawn, Stage stage, Instant at) {
    Charge charge = calls.get(key);
    if (charge == null) {
      return this;
    }
    PMap<String, Counter> next = persistent(counters);
    if (charge.stage() == Stage.OPEN) {
      for (String id : charge.counters()) {
        // The counter may have been dropped in the meantime.
        if (counters.containsKey(id)) {
          next = next.plus(id, counter(id).end(key, charge.most(), drawn.orElse(charge.most())));
        }
      }
    }
    return stage == Stage.MADE
        ? new QuotaState(
            next,
            persistent(calls)
                .minus(key), // A completed call is never refunded, so its key is enough.
            Optional.of(made.orElse(MadeCalls.NONE).plus(key, at)))
        : new QuotaState(
            next,
            persistent(calls).plus(key, new Charge(charge.most(), charge.counters(), stage, at)),
            made);
  }

  private QuotaState giveBack(String key) {
    Charge charge = calls.get(key);
    if (charge == null) {
      return this;
    }
    PMap<String, Counter> next = persistent(counters);
    for (String id : charge.counters()) {
      if (!counters.containsKey(id)) {
        continue;
      }
      Counter counter = counter(id);
      next =
          next.plus(
              id,
              charge.stage() == Stage.OPEN
                  ? counter.end(key, charge.most(), Amounts.NONE)
                  : counter.credit(charge.most()));
    }
    return new QuotaState(next, persistent(calls).minus(key), made);
  }

  private QuotaState drop(String budget) {
    PMap<String, Counter> next = persistent(counters);
    for (String id : counters.keySet()) {
      if (CounterId.of(id).budget().equals(budget)) {
        next = next.minus(id);
      }
    }
    return new QuotaState(next, calls, made);
  }

  private QuotaState sweep(QuotaFact.Swept f, Instant at) {
    PMap<String, Counter> left = persistent(counters).minusAll(f.counters());
    for (Map.Entry<String, Counter> it : left.entrySet()) {
      if (!it.getValue().places().isEmpty()) {
        left = left.plus(it.getKey(), it.getValue().swept(at));
      }
    }
    PMap<String, Charge> remembered = persistent(calls);
    for (Map.Entry<String, Charge> it : calls.entrySet()) {
      Instant before =
          switch (it.getValue().stage()) {
            case OPEN -> Instant.MIN;
            case MADE -> f.before();
            case UNKNOWN -> f.before().minus(IN_DOUBT);
          };
      if (it.getValue().at().isBefore(before)) {
        remembered = remembered.minus(it.getKey());
      }
    }
    return new QuotaState(left, remembered, made.map(it -> it.since(f.before())));
  }

  /** Whether a call was granted already. */
  boolean knows(String key) {
    return calls.containsKey(key) || made.filter(it -> it.contains(key)).isPresent();
  }

  Counter counter(String id) {
    return counters.getOrDefault(id, Counter.NEW);
  }
}
