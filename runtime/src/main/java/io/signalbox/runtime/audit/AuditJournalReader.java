package io.signalbox.runtime.audit;

import io.signalbox.runtime.audit.ChainVerifier.Row;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Streams the stored rows of the journal and the checkpoint tables, holding few rows in memory at a
 * time.
 */
final class AuditJournalReader {
  /** The fetch size is small because a row can be several MiB. */
  private static final int FETCH_SIZE = 20;

  private static final String ROWS =
      """
      select persistence_id, sequence_number, event_ser_id, event_ser_manifest, deleted,
        (xid, ordering) <= (cast(? as xid8), ?) as within, event_payload
      from event_journal where cast(? as text) = '' or split_part(persistence_id, '|', 2) = ?
      order by persistence_id, sequence_number
      """;

  private final Connection connection;

  AuditJournalReader(Connection connection) {
    this.connection = connection;
  }

  /** A consumer that may throw a checked exception. */
  @FunctionalInterface
  interface RowConsumer<T, E extends Exception> {
    void accept(T value) throws E;
  }

  /** Makes all further reads in this transaction see one consistent snapshot. */
  void useSnapshotIsolation() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("set transaction isolation level repeatable read, read only");
    }
  }

  <E extends Exception> void forEachRow(
      Optional<String> tenant, AuditCheckpoint upTo, RowConsumer<Row, E> consumer)
      throws SQLException, E {
    try (PreparedStatement statement = connection.prepareStatement(ROWS)) {
      statement.setString(1, upTo.xid());
      statement.setLong(2, upTo.ordering());
      statement.setString(3, tenant.orElse(""));
      statement.setString(4, tenant.orElse(""));
      statement.setFetchSize(FETCH_SIZE);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          consumer.accept(
              new Row(
                  row.getString(1),
                  row.getLong(2),
                  row.getInt(3),
                  row.getString(4),
                  row.getBoolean(5),
                  row.getBoolean(6),
                  row.getBytes(7)));
        }
      }
    }
  }

  /** Passes all chain heads to the consumer in tree order. */
  <E extends Exception> void heads(RowConsumer<ChainHead, E> consumer) throws SQLException, E {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select ordinal, persistence_id, seq_nr, digest from entity_head order by ordinal")) {
      statement.setFetchSize(FETCH_SIZE);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          consumer.accept(
              new ChainHead(row.getLong(1), row.getString(2), row.getLong(3), row.getString(4)));
        }
      }
    }
  }

  /** Returns the first row in the search view for each entity that is older than the view. */
  Map<String, Long> searchedFrom() throws SQLException {
    Map<String, Long> from = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select persistence_id, searched_from from entity_head where searched_from > 1")) {
      while (row.next()) {
        from.put(row.getString(1), row.getLong(2));
      }
    }
    return from;
  }

  Optional<AuditCheckpoint.Signed> latestCheckpoint() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select c.statement, c.key_id, k.public_key, c.signature from audit_checkpoint c"
                    + " join audit_key k on k.id = c.key_id order by c.number desc limit 1")) {
      return row.next()
          ? Optional.of(
              new AuditCheckpoint.Signed(
                  AuditCheckpoint.parse(row.getString(1)),
                  row.getString(2),
                  row.getString(3),
                  row.getString(4)))
          : Optional.empty();
    }
  }

  /** The root over all heads, and the heads of one tenant by id. */
  record Heads(String root, Map<String, ChainHead> ofTenant) {}

  Heads heads(Optional<String> tenant) throws SQLException {
    List<String> leaves = new ArrayList<>();
    Map<String, ChainHead> wanted = new HashMap<>();
    heads(
        head -> {
          leaves.add(MerkleTree.leaf(head));
          if (tenant.isEmpty() || head.id().split("\\|", 3)[1].equals(tenant.get())) {
            wanted.put(head.id(), head);
          }
        });
    return new Heads(MerkleTree.root(leaves), wanted);
  }
}
