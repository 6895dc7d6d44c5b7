package io.signalbox.runtime.wake;

import io.signalbox.runtime.view.ViewSettings;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;

/** The wake-up service's queries on the wake-up table. */
final class WakeTableReader {
  private static final String POSTPONE =
      """
      update wake w set attempts = w.attempts + 1,
        next_check = now() + make_interval(secs =>
          least(?, ? * power(2, least(w.attempts, 30))) * (1 + random() / 5))
      from due
      where w.kind = due.kind and w.entity_id = due.entity_id
      returning w.kind, w.entity_id, w.seen_at
      """;
  private static final String DUE =
      """
      with due as (select kind, entity_id from wake where next_check <= now()
        order by next_check limit ? for update skip locked)
      """
          + POSTPONE;
  // This query steps through the tenants by index, so its cost grows with the number of tenants
  // that have waiting entities.
  private static final String DUE_ROUND_ROBIN =
      """
      with recursive tenant (name) as (
        select min(split_part(entity_id, '|', 1)) from wake
        union all
        select (select min(split_part(w.entity_id, '|', 1)) from wake w
          where split_part(w.entity_id, '|', 1) > tenant.name)
        from tenant where tenant.name is not null),
      due as (select kind, entity_id from tenant cross join lateral (
          select kind, entity_id, next_check, row_number() over (order by next_check) as turn
          from wake where split_part(entity_id, '|', 1) = tenant.name and next_check <= now()
          order by next_check limit ?) first
        order by turn, next_check limit ?)
      """
          + POSTPONE;
  private static final String ACTIVE =
      """
      select kind, entity_id, seen_at, next_check from wake
      where (next_check, kind, entity_id) > (?, ?, ?) and next_check <= now() + make_interval(secs => ?)
      order by next_check, kind, entity_id limit ?
      """;
  private static final String CAUGHT_UP =
      """
      select pg_snapshot_xmin(pg_current_snapshot()) >= cast(? as xid8)
        and (select true from event_journal_live j
          where (j.xid, j.ordering) > (o.xid, o.ordering) and j.xid < cast(? as xid8)
          order by j.xid, j.ordering limit 1) is null
      from view_offset o where o.name = 'views'
      """;
  private static final String MARK = "select pg_snapshot_xmax(pg_current_snapshot())";

  private final ViewSettings settings;

  /** The position of a sweep in the table. */
  record Position(OffsetDateTime nextCheck, String kind, String entityId) {
    static final Position START = new Position(OffsetDateTime.MIN, "", "");
  }

  /** A batch of active entities and the position at which the next batch begins. */
  record Active(List<WakePing> readPings, Position last) {
    public Active {
      readPings = List.copyOf(readPings);
    }
  }

  WakeTableReader(ViewSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the entities that are due now, and postpones each with a growing backoff.
   *
   * @param roundRobin whether to serve tenants round-robin instead of by due time
   */
  List<WakePing> claimDue(Connection connection, boolean roundRobin) throws SQLException {
    ViewSettings.WakerSettings waker = settings.waker();
    try (PreparedStatement statement = prepare(connection, roundRobin ? DUE_ROUND_ROBIN : DUE)) {
      int next = 1;
      statement.setInt(next++, waker.batch());
      if (roundRobin) {
        statement.setInt(next++, waker.batch());
      }
      statement.setDouble(next++, waker.maxBackoff().toMillis() / 1000.0);
      statement.setDouble(next, waker.minBackoff().toMillis() / 1000.0);
      return readPings(statement);
    }
  }

  /**
   * Returns the next active entities after the given position. An entity with work in progress
   * always has an early due time. The many that wait for a distant time have lost nothing.
   */
  Active active(Connection connection, Position after) throws SQLException {
    ViewSettings.WakerSettings waker = settings.waker();
    try (PreparedStatement statement = prepare(connection, ACTIVE)) {
      statement.setObject(1, after.nextCheck());
      statement.setString(2, after.kind());
      statement.setString(3, after.entityId());
      statement.setDouble(4, 2 * waker.maxBackoff().toMillis() / 1000.0);
      statement.setInt(5, waker.batch());
      List<WakePing> pings = new ArrayList<>();
      Position last = after;
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          pings.add(readPing(row));
          last =
              new Position(
                  row.getObject(4, OffsetDateTime.class), row.getString(1), row.getString(2));
        }
      }
      return new Active(pings, last);
    }
  }

  /** Returns a transaction id that is greater than that of everything written so far. */
  String currentMark(Connection connection) throws SQLException {
    try (PreparedStatement statement = prepare(connection, MARK);
        ResultSet row = statement.executeQuery()) {
      row.next();
      return row.getString(1);
    }
  }

  /**
   * Returns whether the views, and therefore this table, contain everything written before the
   * mark.
   */
  boolean caughtUp(Connection connection, String mark) throws SQLException {
    try (PreparedStatement statement = prepare(connection, CAUGHT_UP)) {
      statement.setString(1, mark);
      statement.setString(2, mark);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    }
  }

  private PreparedStatement prepare(Connection connection, String sql) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql);
    statement.setQueryTimeout((int) Math.max(1, settings.statementTimeout().toSeconds()));
    return statement;
  }

  private static List<WakePing> readPings(PreparedStatement statement) throws SQLException {
    List<WakePing> pings = new ArrayList<>();
    try (ResultSet row = statement.executeQuery()) {
      while (row.next()) {
        pings.add(readPing(row));
      }
    }
    return pings;
  }

  private static WakePing readPing(ResultSet row) throws SQLException {
    return new WakePing(row.getString(1), row.getString(2), row.getLong(3));
  }
}
