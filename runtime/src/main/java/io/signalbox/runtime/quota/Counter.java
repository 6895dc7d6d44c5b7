package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Amounts;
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
 */
public record Counter(
    Amounts used,
    Amounts reserved,
    Optional<Instant> recovered,
    Map<String, Instant> places,
    int open) {
  static final Counter NEW =
      new Counter(Amounts.NONE, Amounts.NONE, Optional.empty(), HashTreePMap.empty(), 0);

  public Counter {
    places = persistent(places);
  }

  private static PMap<String, Instant> persistent(Map<String, Instant> places) {
    return places instanceof PMap<String, Instant> map ? map : HashTreePMap.from(places);
  }

  Counter reserve(String key, Amounts most, Optional<Instant> rate, Optional<Instant> placeUntil) {
    PMap<String, Instant> map = persistent(places);
    return new Counter(
        used,
        reserved.plus(most),
        rate.or(() -> recovered),
        placeUntil.map(until -> map.plus(key, until)).orElse(map),
        open + 1);
  }

  /** Ends a reservation and adds {@code drawn} to the usage. */
  Counter end(String key, Amounts most, Amounts drawn) {
    return new Counter(
        used.plus(drawn), reserved.minus(most), recovered, persistent(places).minus(key), open - 1);
  }

  /** Refunds a counted call that turned out not to have happened. */
  Counter credit(Amounts back) {
    return new Counter(used.minus(back), reserved, recovered, places, open);
  }

  /** Returns a copy without expired permits. */
  Counter swept(Instant now) {
    PMap<String, Instant> map = persistent(places);
    for (Map.Entry<String, Instant> place : places.entrySet()) {
      if (place.getValue().isBefore(now)) {
        map = map.minus(place.getKey());
      }
    }
    return new Counter(used, reserved, recovered, map, open);
  }

  /** Returns the number of calls that currently hold a permit. */
  long underWay(Instant now) {
    return places.values().stream().filter(until -> until.isAfter(now)).count();
  }

  /** Returns the sum of used and reserved amounts. */
  Amounts drawn() {
    return used.plus(reserved);
  }
}
