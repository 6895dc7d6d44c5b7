package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.match.EventMatcher;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Determines which runs an event starts. A run's input is the array of the events that started it
 * (DSL, "Event-driven scheduling").
 */
final class TriggerMatcher {
  private TriggerMatcher() {}

  /** Returns the deliveries that start runs for newly arrived events. */
  static List<EventDelivery> find(
      Connection connection, List<Arrival> arrivals, Map<String, List<EventTrigger>> scheduled)
      throws SQLException {
    List<EventDelivery> starts = new ArrayList<>();
    List<CorrelatedEventBuffer.Part> parts = new ArrayList<>();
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
    starts.addAll(CorrelatedEventBuffer.complete(connection, parts));
    return starts;
  }

  private static Optional<Map<String, String>> correlated(EventFilter filter, JsonNode event) {
    return EventMatcher.matches(filter, event, Map.of())
        ? EventMatcher.correlate(filter, event, Map.of())
        : Optional.empty();
  }

  private static Optional<CorrelatedEventBuffer.Part> part(
      Arrival arrival, JsonNode event, EventTrigger scheduled) {
    List<Integer> slots = new ArrayList<>();
    Map<String, String> values = new TreeMap<>();
    for (int slot = 0; slot < scheduled.on().filters().size(); slot++) {
      var correlated = correlated(scheduled.on().filters().get(slot), event);
      if (correlated.isPresent() && (slots.isEmpty() || values.equals(correlated.get()))) {
        slots.add(slot);
        values.putAll(correlated.get());
      }
    }
    return slots.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new CorrelatedEventBuffer.Part(
                arrival,
                scheduled.digest(),
                values.toString(),
                slots,
                scheduled.on().filters().size()));
  }

  static EventDelivery start(Arrival arrival, String digest, List<JsonNode> events) {
    return new EventDelivery(
        new RunId(arrival.tenant(), runIdFor(digest, arrival.event())),
        digest,
        arrival.event(),
        Optional.of(JsonNodeFactory.instance.arrayNode().addAll(events)));
  }

  /** Derives the run id from the event, so that a repeated event starts the same run. */
  private static String runIdFor(String digest, CloudEvent event) {
    String name = digest + "\n" + event.source() + "\n" + event.id();
    return "ev-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
