package io.signalbox.runtime.run.failover;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.AffectedRun.LostCall;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The table {@code affected_run}. An entry is open until an operator has dealt with its run. */
public final class AffectedRunTable {
  private static final String COLUMNS =
      " id, tenant, run, cause, found_at, stored_rows, lost_rows, calls, complete, closed_at,"
          + " next_seq, number ";

  private static final String INSERT =
      """
      insert into affected_run (id, tenant, run, cause, stored_rows, lost_rows, next_seq, calls,
                                complete, pending)
      values (?, ?, ?, ?, ?, ?, ?, cast(? as jsonb), ?, ?) on conflict (id) do nothing
      """;

  /** The views must have read the suspension, or the run would still appear to be running. */
  private static final String CLOSE_CONTINUED =
      """
      update affected_run a set closed_at = now()
      where a.closed_at is null
        and (select h.seq_nr from entity_head h
             where h.persistence_id = 'run|' || a.tenant || '|' || a.run) >= a.suspended_row
        and not exists (select 1 from run_view r
                        where r.tenant = a.tenant and r.id = a.run and r.status = 'suspended')
      """;

  /**
   * A run that is suspended, or about to be, has to be resumed or cancelled instead. A pending
   * entry stays pending, so that its run is still suspended if it is started again or repaired.
   */
  private static final String DISMISS =
      """
      update affected_run a set closed_at = now()
      where tenant = ? and closed_at is null and (? or run = any (?))
        and suspended_row is null
        and (not pending or stored_rows = 0 or exists (
          select 1 from unreadable_entity u where u.persistence_id = 'run|' || a.tenant || '|' || a.run))
      """;

  private AffectedRunTable() {}

  /** Returns a page of the tenant's entries, newest first. */
  public static Views.Page<AffectedRun> page(
      Connection connection, String tenant, boolean includeClosed, long before, int limit)
      throws SQLException {
    String sql =
        "select"
            + COLUMNS
            + "from affected_run where tenant = ? and number < ? and (? or closed_at is null)"
            + " order by number desc limit ?";
    Sql.RowMapper<Map.Entry<Long, AffectedRun>> mapper =
        row -> Map.entry(row.getLong("number"), read(row).details());
    List<Map.Entry<Long, AffectedRun>> rows =
        Sql.query(connection, sql, mapper, tenant, before, includeClosed, limit + 1);
    return new Views.Page<>(
        rows.stream().limit(limit).map(Map.Entry::getValue).toList(),
        rows.size() > limit
            ? Optional.of(rows.get(limit - 1).getKey().toString())
            : Optional.empty(),
        List.of());
  }

  /** Closes the entries of runs that cannot be resumed or cancelled. */
  public static int dismiss(Connection connection, String tenant, boolean all, List<String> runs)
      throws SQLException {
    return Sql.update(connection, DISMISS, tenant, all, runs);
  }

  /** Returns the latest open entry of a run. */
  public static Optional<AffectedRun> findOpen(Connection connection, RunId run)
      throws SQLException {
    String condition = "tenant = ? and run = ? and closed_at is null order by number desc limit 1";
    return select(connection, condition, run.tenant(), run.id()).stream()
        .findFirst()
        .map(RunLoss::details);
  }

  /** Lists a run whose journal lacks the rows between the two numbers, unless it is listed. */
  public static void insertGap(Connection connection, RunId run, long before, long after)
      throws SQLException {
    Sql.update(
        connection,
        INSERT,
        "gap|" + run.text() + "|" + before,
        run.tenant(),
        run.id(),
        "gap",
        before,
        after - before - 1,
        0,
        "[]",
        false,
        false);
  }

  static void insert(Connection connection, Collection<RunLoss> losses) throws SQLException {
    List<List<Object>> rows = new ArrayList<>();
    for (RunLoss loss : losses) {
      AffectedRun details = loss.details();
      rows.add(
          List.of(
              loss.id(),
              loss.run().tenant(),
              loss.run().id(),
              details.cause(),
              details.storedRows(),
              details.lostRows(),
              loss.nextSeq(),
              Json.tree(details.calls()).toString(),
              details.complete(),
              true));
    }
    Sql.batch(connection, INSERT, rows);
  }

  static List<RunLoss> pending(Connection connection) throws SQLException {
    return select(connection, "pending order by number");
  }

  /** The number of open entries, and a value that changes with the set of pending ones. */
  record Totals(long open, String pendingVersion) {}

  static Totals totals(Connection connection) throws SQLException {
    return Sql.single(
        connection,
        """
            select (select count(*) from affected_run where closed_at is null),
              concat_ws('-', count(*), count(closed_at), sum(number)) as version
             from affected_run where pending
            """,
        row -> new Totals(row.getLong("count"), row.getString("version")));
  }

  /**
   * Records the row that suspended the run, or 0 if the run had already ended. A suspension opens a
   * dismissed entry again.
   */
  static void markHandled(Connection connection, String id, long row) throws SQLException {
    String sql =
        "update affected_run set pending = false, suspended_row = nullif(?, 0),"
            + " closed_at = case when pending and ? > 0 then null else closed_at end where id = ?";
    Sql.update(connection, sql, row, row, id);
  }

  static int closeContinued(Connection connection) throws SQLException {
    return Sql.update(connection, CLOSE_CONTINUED);
  }

  /** Claims entries whose audit entry is due. The claim lapses if the node fails to write it. */
  static List<RunLoss> claimUnaudited(Connection connection, int limit) throws SQLException {
    String sql =
        "update affected_run set audit_at = now() + interval '30 s' where id in (select id from"
            + " affected_run where audit_at <= now() limit ? for update skip locked) returning"
            + COLUMNS;
    return Sql.query(connection, sql, AffectedRunTable::read, limit);
  }

  static int markAudited(Connection connection, List<RunLoss> losses) throws SQLException {
    String sql = "update affected_run set audit_at = null where id = any (?)";
    return Sql.update(connection, sql, Sql.column(losses, RunLoss::id));
  }

  static int deleteExpired(Connection connection) throws SQLException {
    return Sql.update(
        connection, "delete from affected_run where closed_at < now() - interval '90 days'");
  }

  private static List<RunLoss> select(Connection connection, String condition, Object... parameters)
      throws SQLException {
    String sql = "select" + COLUMNS + "from affected_run where " + condition;
    return Sql.query(connection, sql, AffectedRunTable::read, parameters);
  }

  /** An entry whose calls are unreadable still suspends its run, and is marked as incomplete. */
  private static RunLoss read(ResultSet row) throws SQLException {
    Optional<List<LostCall>> calls =
        UnreadableRows.read(
            "affected_run",
            row.getString("id"),
            () -> List.of(Sql.json(row, "calls", LostCall[].class)));
    return new RunLoss(
        row.getString("id"),
        new RunId(row.getString("tenant"), row.getString("run")),
        new AffectedRun(
            row.getString("run"),
            row.getString("cause"),
            Sql.instant(row, "found_at"),
            row.getLong("stored_rows"),
            row.getLong("lost_rows"),
            calls.orElse(List.of()),
            calls.isPresent() && row.getBoolean("complete"),
            Sql.optionalInstant(row, "closed_at")),
        row.getLong("next_seq"));
  }
}
