package io.signalbox.runtime.wake;

import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.ViewSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;

/** The wake-up service's queries on the wake-up table. */
final class WakeTableReader {
  // A run that waits for consent is also pinged before it is due, which must not delay its timers.
  private static final String POSTPONE =
      """
      update wake w set attempts = w.attempts + 1,
        next_check = least(case when w.due > now() then w.due end, now() + make_interval(secs =>
          least(?, ? * power(2, least(w.attempts, 30))) * (1 + random() / 5)))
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
      select (select settled_xid()) >= cast(? as xid8)
        and (select true from event_journal_live j
          where (j.xid, j.ordering) > (o.xid, o.ordering) and j.xid < cast(? as xid8)
          order by j.xid, j.ordering limit 1) is null as caught_up
      from view_offset o where o.name = 'views'
      """;
  private static final String MARK = "select pg_snapshot_xmax(pg_current_snapshot()) as mark";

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
    int batch = waker.batch();
    double max = waker.maxBackoff().toMillis() / 1000.0;
    double min = waker.minBackoff().toMillis() / 1000.0;
    return roundRobin
        ? query(connection, DUE_ROUND_ROBIN, WakeTableReader::readPing, batch, batch, max, min)
        : query(connection, DUE, WakeTableReader::readPing, batch, max, min);
  }

  /**
   * Returns the next active entities after the given position. An entity with work in progress
   * always has an early due time. The many that wait for a distant time have lost nothing.
   */
  Active active(Connection connection, Position after) throws SQLException {
    ViewSettings.WakerSettings waker = settings.waker();
    List<WakePing> pings = new ArrayList<>();
    List<Position> positions =
        query(
            connection,
            ACTIVE,
            row -> {
              pings.add(readPing(row));
              return new Position(
                  row.getObject("next_check", OffsetDateTime.class),
                  row.getString("kind"),
                  row.getString("entity_id"));
            },
            after.nextCheck(),
            after.kind(),
            after.entityId(),
            2 * waker.maxBackoff().toMillis() / 1000.0,
            waker.batch());
    return new Active(pings, positions.isEmpty() ? after : positions.getLast());
  }

  /** Returns a transaction id that is greater than that of everything written so far. */
  String currentMark(Connection connection) throws SQLException {
    return query(connection, MARK, row -> row.getString("mark")).getFirst();
  }

  /**
   * Returns whether the views, and therefore this table, contain everything written before the
   * mark.
   */
  boolean caughtUp(Connection connection, String mark) throws SQLException {
    return query(connection, CAUGHT_UP, row -> row.getBoolean("caught_up"), mark, mark)
        .contains(true);
  }

  private <T> List<T> query(
      Connection connection, String sql, Sql.RowMapper<T> mapper, Object... parameters)
      throws SQLException {
    return Sql.queryWithin(connection, settings.statementTimeout(), sql, mapper, parameters);
  }

  private static WakePing readPing(ResultSet row) throws SQLException {
    return new WakePing(row.getString("kind"), row.getString("entity_id"), row.getLong("seen_at"));
  }
}
