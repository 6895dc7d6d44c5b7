package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.signalbox.engine.eventfilter.EventMatcher;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Determines which runs an event starts. A run's input is the array of the events that started it
 * (DSL, "Event-driven scheduling"). Events that start a run only together are buffered until the
 * last of them arrives.
 */
final class TriggerMatcher {
  /** Returns the deliveries that start runs for newly arrived events. */
  static List<EventDelivery> find(
      Connection connection, List<Arrival> arrivals, Map<String, List<EventTrigger>> scheduled)
      throws SQLException {
    List<EventDelivery> starts = new ArrayList<>();
    List<Part> parts = new ArrayList<>();
    for (Arrival arrival : arrivals) {
      JsonNode event = arrival.event().toJson();
      for (EventTrigger it : scheduled.getOrDefault(arrival.tenant(), List.of())) {
        if (!it.audience().receives(arrival.event())) {
          continue;
        }
        if (it.on().mode() == Mode.ALL && it.on().filters().size() > 1) {
          part(arrival, event, it).ifPresent(parts::add);
        } else if (it.on().filters().stream().anyMatch(f -> correlated(f, event).isPresent())) {
          starts.add(start(arrival, it.digest(), List.of(event)));
        }
      }
    }
    starts.addAll(complete(connection, parts));
    return starts;
  }

  private static Optional<Map<String, String>> correlated(EventFilter filter, JsonNode event) {
    return EventMatcher.matches(filter, event, Map.of())
        ? EventMatcher.correlate(filter, event, Map.of())
        : Optional.empty();
  }

  private static Optional<Part> part(Arrival arrival, JsonNode event, EventTrigger scheduled) {
    List<Integer> slots = new ArrayList<>();
    Map<String, String> values = new TreeMap<>();
    for (int slot = 0; slot < scheduled.on().filters().size(); slot++) {
      var correlated = correlated(scheduled.on().filters().get(slot), event);
      if (correlated.isPresent() && (slots.isEmpty() || values.equals(correlated.get()))) {
        slots.add(slot);
        values.putAll(correlated.get());
      }
    }
    int filters = scheduled.on().filters().size();
    return slots.isEmpty()
        ? Optional.empty()
        : Optional.of(new Part(arrival, scheduled.digest(), values.toString(), slots, filters));
  }

  private static EventDelivery start(Arrival arrival, String digest, List<JsonNode> events) {
    var run = new RunId(arrival.tenant(), runIdFor(digest, arrival.event()));
    Optional<JsonNode> input = Optional.of(JsonNodeFactory.instance.arrayNode().addAll(events));
    return new EventDelivery(run, digest, arrival.event(), input);
  }

  /** Derives the run id from the event, so that a repeated event starts the same run. */
  private static String runIdFor(String digest, CloudEvent event) {
    String name = digest + "\n" + event.source() + "\n" + event.id();
    return "ev-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * One event of a correlated set.
   *
   * @param key the correlation values that the set shares
   * @param slots the filters that the event matches
   * @param needed the number of filters
   */
  private record Part(Arrival arrival, String digest, String key, List<Integer> slots, int needed) {
    Part {
      slots = List.copyOf(slots);
    }

    String lockKey() {
      return arrival.tenant() + "|" + digest + "|" + key;
    }
  }

  private record BufferedEvent(int slot, long ordinal, String body) {}

  /** Stores the events and returns the start deliveries of the sets that are now complete. */
  private static List<EventDelivery> complete(Connection connection, List<Part> parts)
      throws SQLException {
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
    List<Integer> occupied =
        oldestPerSlot(connection, part).stream().map(BufferedEvent::slot).toList();
    var free = part.slots().stream().filter(it -> !occupied.contains(it));
    int slot = free.findFirst().orElse(part.slots().getFirst());
    CloudEvent event = part.arrival().event();
    String sql =
        "insert into gathered (tenant, digest, key, slot, source, event_id, body, emitted_by)"
            + " values (?, ?, ?, ?, ?, ?, ?::json, ?) on conflict do nothing";
    String tenant = part.arrival().tenant();
    String json = Json.tree(event).toString();
    Sql.update(
        connection,
        sql,
        tenant,
        part.digest(),
        part.key(),
        slot,
        event.source(),
        event.id(),
        json,
        part.arrival().emitter());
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
    String delete =
        "delete from gathered where tenant = ? and digest = ? and key = ? and ordinal = any (?)";
    long[] ordinals = buffered.stream().mapToLong(BufferedEvent::ordinal).toArray();
    Sql.update(connection, delete, part.arrival().tenant(), part.digest(), part.key(), ordinals);
    List<JsonNode> events =
        buffered.stream()
            .map(it -> EventDelivery.toInputItem(Sql.parseJson(it.body(), CloudEvent.class)))
            .toList();
    return Optional.of(start(part.arrival(), part.digest(), events));
  }

  static int trimCorrelated(Connection connection, Duration age, int max) throws SQLException {
    String sql =
        "delete from gathered where ordinal in (select ordinal from gathered where received_at <"
            + " now() - ? * interval '1 millisecond' order by received_at limit ?)";
    return Sql.update(connection, sql, age.toMillis(), max);
  }
}
