package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.QuotaAmounts;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The usage of one budget, for one of its values and one period.
 *
 * @param recovered for a rate limit, the time at which it has recovered from all calls so far
 * @param places for a concurrency limit, the expiry of each permit, by call key
 * @param open the number of reservations that have not ended
 * @param deferred the part of the usage that replays have added since the last other call
 */
public record QuotaCounter(
    QuotaAmounts used,
    QuotaAmounts reserved,
    Optional<Instant> recovered,
    Map<String, Instant> places,
    int open,
    Optional<QuotaAmounts> deferred) {
  static final QuotaCounter EMPTY =
      new QuotaCounter(
          QuotaAmounts.NONE,
          QuotaAmounts.NONE,
          Optional.empty(),
          HashTreePMap.empty(),
          0,
          Optional.empty());

  public QuotaCounter {
    places = QuotaState.persistent(places);
  }

  QuotaCounter reserve(
      String key, QuotaAmounts max, Optional<Instant> rate, Optional<Instant> permitUntil) {
    PMap<String, Instant> map = QuotaState.persistent(places);
    var permits = permitUntil.map(until -> map.plus(key, until)).orElse(map);
    return new QuotaCounter(
        used, reserved.plus(max), rate.or(() -> recovered), permits, open + 1, deferred);
  }

  /** Ends a reservation and adds {@code consumed} to the usage. */
  QuotaCounter settle(String key, QuotaAmounts max, QuotaAmounts consumed, boolean defersNotices) {
    var permits = QuotaState.persistent(places).minus(key);
    Optional<QuotaAmounts> pending =
        defersNotices
            ? Optional.of(deferred.orElse(QuotaAmounts.NONE).plus(consumed))
            : Optional.empty();
    return new QuotaCounter(
        used.plus(consumed), reserved.minus(max), recovered, permits, open - 1, pending);
  }

  /** Returns the usage that may cause a warning. */
  QuotaAmounts reportable() {
    return deferred.map(used::minus).orElse(used);
  }

  /** Refunds a counted call that turned out not to have happened. */
  QuotaCounter refund(QuotaAmounts refunded) {
    return new QuotaCounter(
        used.minus(refunded).atLeastZero(), reserved, recovered, places, open, deferred);
  }

  /** Adds the usage of a share. */
  QuotaCounter add(QuotaAmounts consumed, Optional<Instant> rate) {
    var total = used.plus(consumed).atLeastZero();
    var pending = deferred.filter(_ -> consumed.calls() == 0);
    return new QuotaCounter(total, reserved, rate.or(() -> recovered), places, open, pending);
  }

  QuotaCounter withUsed(QuotaAmounts corrected) {
    return new QuotaCounter(corrected, reserved, recovered, places, open, Optional.empty());
  }

  /** Returns a copy without expired permits. */
  QuotaCounter withoutExpiredPermits(Instant now) {
    PMap<String, Instant> map = QuotaState.persistent(places);
    for (Map.Entry<String, Instant> permit : places.entrySet()) {
      if (permit.getValue().isBefore(now)) {
        map = map.minus(permit.getKey());
      }
    }
    return new QuotaCounter(used, reserved, recovered, map, open, deferred);
  }

  /** Returns the number of calls that currently hold a permit. */
  long inFlight(Instant now) {
    return places.values().stream().filter(until -> until.isAfter(now)).count();
  }

  /** Returns the sum of used and reserved amounts. */
  QuotaAmounts committed() {
    return used.plus(reserved);
  }
}
