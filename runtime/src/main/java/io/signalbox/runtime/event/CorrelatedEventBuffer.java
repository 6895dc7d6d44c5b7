package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Buffers events that start a run only together, until the last of them arrives. */
final class CorrelatedEventBuffer {
  private CorrelatedEventBuffer() {}

  /**
   * One event of a correlated set.
   *
   * @param key the correlation values that the set shares
   * @param slots the filters that the event matches
   * @param needed the number of filters
   */
  record Part(Arrival arrival, String digest, String key, List<Integer> slots, int needed) {
    Part {
      slots = List.copyOf(slots);
    }

    String lockKey() {
      return arrival.tenant() + "|" + digest + "|" + key;
    }
  }

  private record BufferedEvent(int slot, long ordinal, String body) {}

  /** Stores the events and returns the start deliveries of the sets that are now complete. */
  static List<EventDelivery> complete(Connection connection, List<Part> parts) throws SQLException {
    // Allow one writer per set, and always lock in the same order to avoid deadlocks.
    for (String lock : parts.stream().map(Part::lockKey).distinct().sorted().toList()) {
      Sql.execute(connection, "select pg_advisory_xact_lock(hashtextextended(?, 6))", lock);
    }
    List<EventDelivery> starts = new ArrayList<>();
    for (Part part : parts) {
      store(connection, part);
      takeIfComplete(connection, part).ifPresent(starts::add);
    }
    return starts;
  }

  /** Stores the event in its first free slot, so that each filter gets its own event. */
  private static void store(Connection connection, Part part) throws SQLException {
    Set<Integer> occupied = new HashSet<>();
    oldestPerSlot(connection, part).forEach(it -> occupied.add(it.slot()));
    int slot =
        part.slots().stream()
            .filter(it -> !occupied.contains(it))
            .findFirst()
            .orElse(part.slots().getFirst());
    CloudEvent event = part.arrival().event();
    Sql.update(
        connection,
        "insert into gathered (tenant, digest, key, slot, source, event_id, body)"
            + " values (?, ?, ?, ?, ?, ?, ?::json) on conflict do nothing",
        part.arrival().tenant(),
        part.digest(),
        part.key(),
        slot,
        event.source(),
        event.id(),
        Json.tree(event).toString());
  }

  /** Returns the oldest event of each slot. */
  private static List<BufferedEvent> oldestPerSlot(Connection connection, Part part)
      throws SQLException {
    return Sql.query(
        connection,
        "select distinct on (slot) slot, ordinal, body from gathered"
            + " where tenant = ? and digest = ? and key = ? order by slot, ordinal",
        row -> new BufferedEvent(row.getInt("slot"), row.getLong("ordinal"), row.getString("body")),
        part.arrival().tenant(),
        part.digest(),
        part.key());
  }

  private static Optional<EventDelivery> takeIfComplete(Connection connection, Part part)
      throws SQLException {
    List<BufferedEvent> buffered =
        oldestPerSlot(connection, part).stream()
            .sorted(Comparator.comparingLong(BufferedEvent::ordinal))
            .toList();
    if (buffered.size() < part.needed()) {
      return Optional.empty();
    }
    Sql.update(
        connection,
        "delete from gathered where tenant = ? and digest = ? and key = ? and ordinal = any (?)",
        part.arrival().tenant(),
        part.digest(),
        part.key(),
        buffered.stream().mapToLong(BufferedEvent::ordinal).toArray());
    List<JsonNode> events =
        buffered.stream()
            .<JsonNode>map(it -> Sql.parseJson(it.body(), CloudEvent.class).toJson())
            .toList();
    return Optional.of(TriggerMatcher.start(part.arrival(), part.digest(), events));
  }

  static int trim(Connection connection, Duration age, int max) throws SQLException {
    String sql =
        "delete from gathered where ordinal in (select ordinal from gathered where received_at <"
            + " now() - ? * interval '1 millisecond' order by received_at limit ?)";
    return Sql.update(connection, sql, age.toMillis(), max);
  }
}
