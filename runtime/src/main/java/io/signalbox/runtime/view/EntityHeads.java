package io.signalbox.runtime.view;

import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.audit.Head;
import io.signalbox.runtime.storage.Columns;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the last row read of each entity. A gap in the sequence numbers stops the views. A row
 * that lacks the previous row's hash is reported, because the journal was then modified outside the
 * gateway.
 */
final class EntityHeads {
  /** An entity's head and, for a run, the principal that started it. */
  private record Known(Head head, String startedBy) {}

  private final Map<String, Known> heads;
  private final Map<String, Known> changed = new HashMap<>();
  private final List<String> broken = new ArrayList<>();
  private long entities;

  private EntityHeads(Map<String, Known> heads, long entities) {
    this.heads = heads;
    this.entities = entities;
  }

  /**
   * Loads the heads of the entities in these rows.
   *
   * @param entities the number of entities known so far
   */
  static EntityHeads load(Connection connection, List<StoredRow> rows, long entities)
      throws SQLException {
    String[] ids = rows.stream().map(StoredRow::persistenceId).distinct().toArray(String[]::new);
    Map<String, Known> heads = new HashMap<>();
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select ordinal, persistence_id, seq_nr, digest, started_by from entity_head"
                + " where persistence_id = any(?)")) {
      statement.setArray(1, connection.createArrayOf("text", ids));
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          Head head = new Head(row.getLong(1), row.getString(2), row.getLong(3), row.getString(4));
          heads.put(head.id(), new Known(head, row.getString(5)));
        }
      }
    }
    return new EntityHeads(heads, entities);
  }

  /** Returns the rows that have not been read before. */
  List<StoredRow> follow(List<StoredRow> rows) {
    Map<String, Long> numbers = new HashMap<>();
    heads.forEach((id, known) -> numbers.put(id, known.head().seq()));
    return fresh(rows, numbers);
  }

  /** Returns the rows that follow the given heads, and advances those heads. */
  static List<StoredRow> fresh(List<StoredRow> rows, Map<String, Long> heads) {
    List<StoredRow> fresh = new ArrayList<>();
    for (StoredRow row : rows) {
      long head = heads.getOrDefault(row.persistenceId(), 0L);
      if (head == 0 && row.sequenceNumber() > 1 && isDeletion(row)) {
        head = row.sequenceNumber() - 1; // The earlier rows were deleted on purpose.
      }
      if (row.sequenceNumber() > head + 1) {
        throw new ViewFault(
            "journal rows are missing: %s goes from row %d to row %d (ordering %d, xid %s)"
                .formatted(
                    row.persistenceId(), head, row.sequenceNumber(), row.ordering(), row.xid()));
      }
      if (row.sequenceNumber() == head + 1) {
        heads.put(row.persistenceId(), row.sequenceNumber());
        fresh.add(row);
      }
    }
    return fresh;
  }

  private static boolean isDeletion(StoredRow row) {
    try {
      return row.manifest().equals("turn")
          && row.as(Turn.class).turn().facts().stream().anyMatch(Fact.RunDeleted.class::isInstance);
    } catch (ViewFault unreadable) {
      return false; // The missing rows are the more important error to report.
    }
  }

  /**
   * A row that becomes its entity's next head.
   *
   * @param previous the previous digest that the row records
   * @param startedBy the principal that started the run; empty for other entities
   */
  record Move(String id, long seq, String digest, String previous, String startedBy) {
    static Move to(StoredRow row, String previous, String startedBy) {
      String digest = ChainCheck.digest(row.payload());
      return new Move(row.persistenceId(), row.sequenceNumber(), digest, previous, startedBy);
    }
  }

  void move(Move to) {
    String id = to.id();
    Known known = heads.get(id);
    if (known == null) {
      known = new Known(new Head(entities++, id, 0, ""), "");
    } else if (!known.head().digest().equals(to.previous())) {
      broken.add("row %d of %s does not follow the row before".formatted(to.seq(), id));
    }
    Known moved =
        new Known(new Head(known.head().ordinal(), id, to.seq(), to.digest()), to.startedBy());
    heads.put(id, moved);
    changed.put(id, moved);
  }

  /** Returns the principal that started the run, or an empty string for other entities. */
  String startedBy(String id) {
    return Optional.ofNullable(heads.get(id)).map(Known::startedBy).orElse("");
  }

  long entities() {
    return entities;
  }

  List<String> broken() {
    return List.copyOf(broken);
  }

  /** Writes the changed heads and returns their positions in the Merkle tree. */
  List<Long> store(Connection connection) throws SQLException {
    Columns rows = new Columns(5);
    List<Long> places = new ArrayList<>();
    for (Known known : changed.values()) {
      Head head = known.head();
      places.add(head.ordinal());
      rows.add(
          Long.toString(head.ordinal()),
          head.id(),
          Long.toString(head.seq()),
          head.digest(),
          known.startedBy());
    }
    rows.execute(
        connection,
        """
        insert into entity_head (ordinal, persistence_id, seq_nr, digest, started_by)
        select cast(ordinal as bigint), id, cast(seq_nr as bigint), digest, started_by
        from %s as row (ordinal, id, seq_nr, digest, started_by)
        on conflict (persistence_id)
        do update set seq_nr = excluded.seq_nr, digest = excluded.digest
        """);
    return places;
  }
}
