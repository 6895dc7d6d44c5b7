package io.signalbox.runtime.view;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Reads the journal after the views' offset. A row is read only after every writer with an earlier
 * position has ended, because only then can no earlier row appear.
 */
record ViewOffsetTable(Connection connection, ViewSettings settings) {
  // The ordering makes the query use the index. With `exists`, the planner may scan the whole
  // journal for a row that is not there.
  private static final String PEEK =
      """
      select o.fault is not null as faulted,
        (select true from event_journal_live j
          where (j.xid, j.ordering) > (o.xid, o.ordering)
            and j.xid < (select settled_xid())
          order by j.xid, j.ordering limit 1) is not null as pending,
        database_has_moved(o.xid) as moved
      from view_offset o where o.name = 'views'
      """;

  /** Finds a value unless {@link #hasPendingWork} would return false. */
  static final String ANY_WORK =
      "select 1 where not exists (select from ("
          + PEEK
          + ") peek where not (faulted or pending or moved))";

  private static final String NEXT =
      """
      select j.xid::text, j.ordering, j.persistence_id, j.sequence_number, j.event_ser_manifest,
        j.event_payload
      from (
        select *, sum(octet_length(event_payload)) over (
            order by xid, ordering rows unbounded preceding) - octet_length(event_payload) as before
        from (
          select * from event_journal_live
          where (xid, ordering) > (cast(? as xid8), ?)
            and xid < (select settled_xid())
          order by xid, ordering limit ?) next) j
      where j.before < ?
      order by j.xid, j.ordering
      """;

  /**
   * The number of bytes read at once. A single row may be larger, and parsed rows take up to twenty
   * times as much memory.
   */
  private static final long MAX_BYTES = 4 << 20;

  /** Checks cheaply for new rows, without taking a lock or a transaction id. */
  boolean hasPendingWork() throws SQLException {
    Sql.RowMapper<Boolean> mapper =
        row -> {
          if (row.getBoolean("moved")) {
            Sql.execute(connection, "select adopt_database(xid) from view_offset");
            // Writers wait until this transaction ends, so the rows are left to the next one.
            return false;
          }
          return row.getBoolean("pending") || row.getBoolean("faulted");
        };
    List<Boolean> pending = Sql.queryWithin(connection, settings.statementTimeout(), PEEK, mapper);
    if (pending.isEmpty()) {
      throw new ViewConsistencyException(
          "table view_offset has lost its row; insert ('views', '0', 0)");
    }
    return pending.getFirst();
  }

  /** The position of a row in reading order. */
  record Position(String transactionId, long ordering) {}

  /** The last row that was read, and the number of entities known up to that row. */
  record Offset(Position position, long entities) {}

  /**
   * Sets timeouts, so that a node that hangs in this transaction does not block other readers. Also
   * has the effect of {@link Sql#forceIndexScans}.
   */
  ViewOffsetTable withTimeouts() throws SQLException {
    String sql =
        """
        select set_config('idle_in_transaction_session_timeout', millis, true), set_config('statement_timeout', millis, true),
          set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_seqscan', 'off', true),
          set_config('jit', 'off', true) from (values (?)) timeout (millis)
        """;
    Sql.execute(connection, sql, Long.toString(settings.statementTimeout().toMillis()));
    return this;
  }

  /**
   * Locks the offset until this transaction ends. Returns nothing if another node holds the lock.
   */
  Optional<Offset> tryLock() throws SQLException {
    return withTimeouts().readOffset(" for update skip locked");
  }

  /** Waits for the lock on the offset, and holds it until this transaction ends. */
  void lock() throws SQLException {
    var _ = withTimeouts().readOffset(" for update");
  }

  boolean isAt(Offset offset) throws SQLException {
    return readOffset("").filter(offset::equals).isPresent();
  }

  private Optional<Offset> readOffset(String lock) throws SQLException {
    return Sql.first(
        connection,
        "select xid::text, ordering, entities from view_offset where name = 'views'" + lock,
        row ->
            new Offset(
                new Position(row.getString("xid"), row.getLong("ordering")),
                row.getLong("entities")));
  }

  /** Reads one batch. */
  List<StoredJournalRow> readAfter(Position position) throws SQLException {
    long startedAt = System.nanoTime();
    Sql.RowMapper<StoredJournalRow> mapper =
        row ->
            new StoredJournalRow(
                row.getString("xid"),
                row.getLong("ordering"),
                row.getString("persistence_id"),
                row.getLong("sequence_number"),
                row.getString("event_ser_manifest"),
                row.getBytes("event_payload"));
    var xid = position.transactionId();
    List<StoredJournalRow> rows =
        Sql.query(connection, NEXT, mapper, xid, position.ordering(), settings.batch(), MAX_BYTES);
    ViewWorkPhase.FETCH.recordSince(startedAt);
    return rows;
  }

  /** Returns whether the batch is full, so that more rows may be available immediately. */
  boolean isFullBatch(List<StoredJournalRow> rows) {
    return rows.size() == settings.batch()
        || rows.stream().mapToLong(row -> row.payload().length).sum() >= MAX_BYTES;
  }

  void saveOffset(Position last, long entities) throws SQLException {
    String sql =
        "update view_offset set xid = cast(? as xid8), ordering = ?, entities = ?, fault ="
            + " null, fault_at = null where name = 'views'";
    Sql.update(connection, sql, last.transactionId(), last.ordering(), entities);
  }

  /** Clears the recorded fault once no unreadable row remains. */
  void clearFault() throws SQLException {
    Sql.update(
        connection, "update view_offset set fault = null, fault_at = null where name = 'views'");
  }

  /** Records why the views have stopped, so that every node can report it. */
  static void recordFault(Connection connection, String description) throws SQLException {
    String sql = "update view_offset set fault = ?, fault_at = now() where name = 'views'";
    Sql.update(connection, sql, description);
  }
}
