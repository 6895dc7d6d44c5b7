package io.signalbox.runtime.audit;

import io.signalbox.runtime.audit.ChainVerifier.Row;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Streams the stored rows of the journal and the checkpoint tables, holding few rows in memory at a
 * time.
 */
record AuditJournalReader(Connection connection) {
  /** The fetch size is small because a row can be several MiB. */
  private static final int FETCH_SIZE = 20;

  private static final int HEAD_FETCH_SIZE = 1_000;

  /** On a large journal, the database may work for long before it has the next row. */
  private static final int TIMEOUT_MILLIS = 3_600_000;

  private static final String HEADS = "select ordinal, persistence_id, seq_nr, digest from ";
  private static final String OF_TENANT = "? in ('', split_part(persistence_id, '|', 2))";

  private static final String ROWS =
      """
      select persistence_id as id, sequence_number, event_ser_id, event_ser_manifest, deleted,
        (xid, ordering) <= (cast(? as xid8), ?) as within, event_payload from event_journal j
      """;

  /** Receives a row with the stored head of its entity, which a new entity does not have yet. */
  @FunctionalInterface
  interface RowVisitor<E extends Exception> {
    void accept(Row row, Optional<ChainHead> head) throws E;
  }

  /** A consumer that may throw a checked exception. */
  @FunctionalInterface
  interface RowConsumer<T, E extends Exception> {
    void accept(T value) throws E;
  }

  /** Makes all further reads in this transaction see one consistent snapshot. */
  void useSnapshotIsolation() throws SQLException {
    Sql.execute(connection, "set transaction isolation level repeatable read, read only");
    connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
  }

  /**
   * Visits the rows of one entity after another, in tree order. Entities without a head come last.
   *
   * @param missing receives each head whose entity has no rows
   */
  <E extends Exception> void forEachRow(
      Optional<String> tenant,
      AuditCheckpoint upTo,
      RowVisitor<E> visitor,
      Consumer<ChainHead> missing)
      throws SQLException, E {
    String heads = headsQuery();
    String name = tenant.orElse("");
    // A lateral join keeps the order of both sides, so the database need not sort the payloads.
    String sql =
        """
        select * from (%s where %s order by ordinal) h
        left join lateral (%s where j.persistence_id = h.persistence_id order by sequence_number) j on true
        """
            .formatted(heads, OF_TENANT, ROWS);
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, sql, name, upTo.xid(), upTo.ordering())) {
      while (row.next()) {
        if (row.getString("id") == null) {
          missing.accept(ChainHead.read(row));
        } else {
          visitor.accept(readRow(row), Optional.of(ChainHead.read(row)));
        }
      }
    }
    sql =
        """
        select * from (%s where %s and not exists (select from (%s) h where h.persistence_id = j.persistence_id)
          offset 0) j order by id, sequence_number
        """
            .formatted(ROWS, OF_TENANT, heads);
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, sql, upTo.xid(), upTo.ordering(), name)) {
      while (row.next()) {
        visitor.accept(readRow(row), Optional.empty());
      }
    }
  }

  /** Passes all chain heads to the consumer in tree order. */
  <E extends Exception> void heads(RowConsumer<ChainHead, E> consumer) throws SQLException, E {
    try (ResultSet row =
        Sql.open(connection, HEAD_FETCH_SIZE, headsQuery() + " order by ordinal")) {
      while (row.next()) {
        consumer.accept(ChainHead.read(row));
      }
    }
  }

  /** The backup of an earlier release is verified without being migrated. */
  private String headsQuery() throws SQLException {
    boolean isEarlier = Sql.exists(connection, "select where to_regclass('chain_head') is null");
    return HEADS + (isEarlier ? "entity_head" : "chain_head");
  }

  private static Row readRow(ResultSet row) throws SQLException {
    return new Row(
        row.getString("id"),
        row.getLong("sequence_number"),
        row.getInt("event_ser_id"),
        row.getString("event_ser_manifest"),
        row.getBoolean("deleted"),
        row.getBoolean("within"),
        row.getBytes("event_payload"));
  }

  /** Returns the first row in the search view for each entity that is older than the view. */
  Map<String, Long> searchedFrom() throws SQLException {
    Map<String, Long> from = new HashMap<>();
    Sql.forEach(
        connection,
        "select persistence_id, searched_from from entity_head where searched_from > 1",
        row -> from.put(row.getString("persistence_id"), row.getLong("searched_from")));
    return from;
  }

  Optional<AuditCheckpoint.Signed> latestCheckpoint() throws SQLException {
    return Sql.first(
        connection,
        "select c.statement, c.key_id, k.public_key, c.signature from audit_checkpoint c"
            + " join audit_key k on k.id = c.key_id order by c.number desc limit 1",
        row ->
            new AuditCheckpoint.Signed(
                AuditCheckpoint.parse(row.getString("statement")),
                row.getString("key_id"),
                row.getString("public_key"),
                row.getString("signature")));
  }
}
