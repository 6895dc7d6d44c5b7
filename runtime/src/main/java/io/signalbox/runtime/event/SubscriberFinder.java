package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.match.EventMatcher;
import io.signalbox.runtime.match.EventRoutingKey;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the subscriptions that match events. It needs two index lookups, however many other
 * subscriptions exist for the event type.
 */
final class SubscriberFinder {
  private static final int CHUNK_SIZE = 1000;

  /**
   * The filters for one type have only a few distinct shapes, which this query enumerates one at a
   * time.
   */
  private static final String SHAPES =
      """
      select w.tenant, w.type, s.shape, s.extractors
        from unnest(?, ?) as w (tenant, type), lateral (
          with recursive step as (
            (select x.shape, x.extractors from subscription x
              where x.tenant = w.tenant and x.type = w.type order by x.shape limit 1)
            union all
            select n.shape, n.extractors from step, lateral (
              select x.shape, x.extractors from subscription x
               where x.tenant = w.tenant and x.type = w.type and x.shape > step.shape
               order by x.shape limit 1) n)
          select shape, extractors from step) s
      """;

  /**
   * The inner offset prevents the planner from scanning the whole table when there are many keys.
   */
  private static final String MATCHES =
      """
      select e.event, s.run, s.id, s.filter
        from unnest(?, ?, ?, ?, ?) as e (event, tenant, type, shape, key), lateral (
          select x.run, x.id, x.filter from subscription x
           where x.tenant = e.tenant and x.type = e.type and x.shape = e.shape and x.key = e.key
          offset 0) s
      """;

  private final List<Arrival> arrivals;
  private final List<JsonNode> envelopes;

  private record Shape(String tenant, String type, String shape, List<String> extractors) {}

  private record Probe(int event, Shape shape, String key) {}

  private record Match(int event, RunId run, String subscription) {}

  private SubscriberFinder(List<Arrival> arrivals) {
    this.arrivals = arrivals;
    this.envelopes = arrivals.stream().<JsonNode>map(it -> it.event().toJson()).toList();
  }

  /** Passes the deliveries to the consumer in chunks. */
  static void find(Connection connection, List<Arrival> arrivals, ChunkConsumer consumer)
      throws SQLException {
    new SubscriberFinder(arrivals).find(connection, consumer);
  }

  /** Receives one chunk of deliveries. */
  interface ChunkConsumer {
    void accept(List<EventDelivery> chunk) throws SQLException;
  }

  private void find(Connection connection, ChunkConsumer consumer) throws SQLException {
    List<Probe> probes = probes(shapes(connection));
    if (probes.isEmpty()) {
      return;
    }
    Set<Match> matches = new HashSet<>();
    List<EventDelivery> chunk = new ArrayList<>();
    try (ResultSet row =
        Sql.open(
            connection,
            CHUNK_SIZE,
            MATCHES,
            probes.stream().map(Probe::event).toArray(Integer[]::new),
            Sql.column(probes, it -> it.shape().tenant()),
            Sql.column(probes, it -> it.shape().type()),
            Sql.column(probes, it -> it.shape().shape()),
            Sql.column(probes, Probe::key))) {
      while (row.next()) {
        Arrival arrival = arrivals.get(row.getInt("event"));
        RunId run = new RunId(arrival.tenant(), row.getString("run"));
        Optional<EventFilter> filter =
            UnreadableRows.read(
                "subscription",
                row.getString("id"),
                () -> Sql.json(row, "filter", EventFilter.class));
        // The run applies its own filter, so it can be given an event that may not match.
        if ((filter.isEmpty()
                || EventMatcher.mayMatch(filter.get(), envelopes.get(row.getInt("event"))))
            && matches.add(new Match(row.getInt("event"), run, row.getString("id")))) {
          chunk.add(new EventDelivery(run, row.getString("id"), arrival.event(), Optional.empty()));
        }
        if (chunk.size() == CHUNK_SIZE) {
          consumer.accept(chunk);
          chunk = new ArrayList<>();
        }
      }
    }
    consumer.accept(chunk);
  }

  private List<Shape> shapes(Connection connection) throws SQLException {
    Set<Shape> types = new HashSet<>();
    for (Arrival it : arrivals) {
      types.add(new Shape(it.tenant(), it.event().type(), "", List.of()));
      types.add(new Shape(it.tenant(), "", "", List.of()));
    }
    List<Shape> asked = List.copyOf(types);
    return Sql.query(
        connection,
        SHAPES,
        row ->
            new Shape(
                row.getString("tenant"),
                row.getString("type"),
                row.getString("shape"),
                Sql.texts(row, "extractors")),
        Sql.column(asked, Shape::tenant),
        Sql.column(asked, Shape::type));
  }

  private List<Probe> probes(List<Shape> shapes) {
    List<Probe> probes = new ArrayList<>();
    for (int i = 0; i < arrivals.size(); i++) {
      Arrival arrival = arrivals.get(i);
      for (Shape shape : shapes) {
        if (shape.tenant().equals(arrival.tenant())
            && (shape.type().isEmpty() || shape.type().equals(arrival.event().type()))) {
          int event = i;
          EventRoutingKey.of(shape.extractors(), envelopes.get(i))
              .ifPresent(key -> probes.add(new Probe(event, shape, key)));
        }
      }
    }
    return probes;
  }
}
