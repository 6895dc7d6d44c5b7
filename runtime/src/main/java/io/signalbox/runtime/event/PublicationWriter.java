package io.signalbox.runtime.event;

import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.event.EventInbox.EventKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Stores many publications and their deliveries in one transaction. */
final class PublicationWriter {
  private PublicationWriter() {}

  /**
   * The committed result.
   *
   * @param fresh the number of new events in each publication
   * @param deliveries the deliveries to start from memory
   * @param more whether further deliveries are in the table and due immediately
   */
  record Published(List<Integer> fresh, List<EventDelivery> deliveries, boolean more) {}

  static Published publish(
      Connection connection,
      List<EventCommand.Publish> publications,
      Map<String, List<EventTrigger>> scheduled,
      EventSettings settings)
      throws SQLException {
    List<Arrival> arrivals = new ArrayList<>();
    for (EventCommand.Publish publication : publications) {
      publication.events().forEach(event -> arrivals.add(new Arrival(publication.tenant(), event)));
    }
    if (settings.lateSubscribers()) {
      LateSubscriberMatcher.lockForPublishing(
          connection, arrivals.stream().map(Arrival::tenant).distinct().sorted().toList());
    }
    List<Arrival> inserted = EventInbox.insertNew(connection, arrivals);
    DeliveryCollector collector = new DeliveryCollector(connection, settings);
    collector.add(TriggerMatcher.find(connection, inserted, scheduled));
    SubscriberFinder.find(connection, inserted, collector::add);
    return new Published(countNew(publications, inserted), collector.immediate, collector.more);
  }

  private static List<Integer> countNew(
      List<EventCommand.Publish> publications, List<Arrival> inserted) {
    Set<EventKey> names = new HashSet<>();
    inserted.forEach(it -> names.add(it.key()));
    List<Integer> fresh = new ArrayList<>();
    for (EventCommand.Publish publication : publications) {
      int count = 0;
      for (CloudEvent event : publication.events()) {
        // An event counts as new only for the first publication that contains it.
        count += names.remove(new Arrival(publication.tenant(), event).key()) ? 1 : 0;
      }
      fresh.add(count);
    }
    return fresh;
  }

  /**
   * Records deliveries. Those that fit are started from memory, and the rest are polled from the
   * table.
   */
  private static final class DeliveryCollector {
    private final Connection connection;
    private final EventSettings settings;
    private final List<EventDelivery> immediate = new ArrayList<>();
    private boolean more;

    DeliveryCollector(Connection connection, EventSettings settings) {
      this.connection = connection;
      this.settings = settings;
    }

    void add(List<EventDelivery> part) throws SQLException {
      int capacity = Math.max(0, settings.maxQueuedDeliveries() - immediate.size());
      List<EventDelivery> inMemory = part.subList(0, Math.min(capacity, part.size()));
      List<EventDelivery> overflow = part.subList(inMemory.size(), part.size());
      immediate.addAll(inMemory);
      DeliveryTable.insert(connection, inMemory, settings.minBackoff());
      DeliveryTable.insert(connection, overflow, Duration.ZERO);
      more |= !overflow.isEmpty();
    }
  }
}
