package io.signalbox.runtime.lifecycle;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks each sink's position in the journal. As in the views, a row is read only after every
 * transaction that started no later has ended, so that no earlier row can still appear.
 */
final class LifecycleRows {
  /** The number of bytes read at once. A single row may be larger. */
  private static final long MOST_BYTES = 16 << 20;

  private static final WorkflowRef NOBODY = new WorkflowRef("unknown", "unknown", "0.0.0");

  private LifecycleRows() {}

  /** A position in the journal. */
  record Place(String xid, long ordering) {}

  /** An event batch of a run and its journal position. */
  record Happened(Place place, RunId run, WorkflowRef workflow, Turn turn) {}

  /**
   * Acquires the sink's lease for this node, and returns false if another node holds it. A new sink
   * starts at the current end of the journal.
   */
  static boolean hold(Connection c, String sink, String holder, Duration lease)
      throws SQLException {
    try (PreparedStatement statement =
        c.prepareStatement(
            "insert into lifecycle_sink (name, xid, ordering)"
                + " values (?, pg_snapshot_xmin(pg_current_snapshot()), 0)"
                + " on conflict do nothing")) {
      statement.setString(1, sink);
      statement.executeUpdate();
    }
    try (PreparedStatement statement =
        c.prepareStatement(
            "update lifecycle_sink set holder = ?, held_until = now() + ? * interval '1"
                + " millisecond' where name = ? and (holder = ? or held_until is null or held_until"
                + " < now())")) {
      statement.setString(1, holder);
      statement.setLong(2, lease.toMillis());
      statement.setString(3, sink);
      statement.setString(4, holder);
      return statement.executeUpdate() == 1;
    }
  }

  /**
   * The next rows of runs. The {@code behind} value is the position of the last row examined, if
   * any.
   */
  record Next(List<Happened> rows, Optional<Place> behind, boolean full) {
    Next {
      rows = List.copyOf(rows);
    }
  }

  static Next next(Connection c, ContentKeys keys, String sink, int batch) throws SQLException {
    OpenRows open = new OpenRows(keys, c);
    List<Happened> rows = new ArrayList<>();
    Map<String, WorkflowRef> known = new HashMap<>();
    Optional<Place> behind = Optional.empty();
    int count = 0;
    long bytes = 0;
    try (PreparedStatement statement =
        c.prepareStatement(
            """
            select j.xid::text, j.ordering, j.persistence_id, j.event_ser_manifest, j.event_payload
              from event_journal j
             where (j.xid, j.ordering) > (
                 select s.xid, s.ordering from lifecycle_sink s where s.name = ?)
               and j.xid < pg_snapshot_xmin(pg_current_snapshot())
             order by j.xid, j.ordering limit ?
            """)) {
      statement.setString(1, sink);
      statement.setInt(2, batch);
      statement.setFetchSize(20);
      try (ResultSet row = statement.executeQuery()) {
        while (bytes < MOST_BYTES && row.next()) {
          count++;
          byte[] payload = row.getBytes(5);
          bytes += payload.length;
          Place place = new Place(row.getString(1), row.getLong(2));
          behind = Optional.of(place);
          if (row.getString(4).equals("turn")) {
            String id = row.getString(3);
            Turn turn = open.turn(id, payload, Turn.class);
            RunId run = RunId.parse(id.substring(id.indexOf('|') + 1));
            WorkflowRef workflow = known.get(id);
            if (workflow == null) {
              Optional<WorkflowRef> begun = started(turn);
              workflow = begun.isPresent() ? begun.get() : first(c, id);
              known.put(id, workflow);
            }
            rows.add(new Happened(place, run, workflow, turn));
          }
        }
      }
    }
    return new Next(rows, behind, count == batch || bytes >= MOST_BYTES);
  }

  /** Reads the run's workflow from its first row. */
  private static WorkflowRef first(Connection c, String persistenceId) throws SQLException {
    try (PreparedStatement statement =
        c.prepareStatement(
            "select event_payload from event_journal"
                + " where persistence_id = ? and sequence_number = 1")) {
      statement.setString(1, persistenceId);
      try (ResultSet row = statement.executeQuery()) {
        return row.next()
            ? started(JournalRow.read(row.getBytes(1), Turn.class).turn()).orElse(NOBODY)
            : NOBODY;
      }
    }
  }

  private static Optional<WorkflowRef> started(Turn turn) {
    return turn.facts().stream()
        .filter(Fact.RunStarted.class::isInstance)
        .map(it -> ((Fact.RunStarted) it).workflow())
        .findFirst();
  }

  /** Saves the sink's position and renews the lease. Returns false if another node now holds it. */
  static boolean told(Connection c, String sink, String holder, Place place, Duration lease)
      throws SQLException {
    try (PreparedStatement statement =
        c.prepareStatement(
            "update lifecycle_sink set xid = cast(? as xid8), ordering = ?,"
                + " held_until = now() + ? * interval '1 millisecond'"
                + " where name = ? and holder = ?")) {
      statement.setString(1, place.xid());
      statement.setLong(2, place.ordering());
      statement.setLong(3, lease.toMillis());
      statement.setString(4, sink);
      statement.setString(5, holder);
      return statement.executeUpdate() == 1;
    }
  }

  static void giveUp(Connection c, String sink, CloudEvent event, String why) throws SQLException {
    try (PreparedStatement statement =
        c.prepareStatement(
            "insert into lifecycle_dead_letter (sink, id, event, why) values (?, ?, ?::json, ?)"
                + " on conflict do nothing")) {
      statement.setString(1, sink);
      statement.setString(2, event.id());
      statement.setString(3, event.json().toString());
      statement.setString(4, why);
      statement.executeUpdate();
    }
  }
}
