package io.signalbox.runtime.audit;

import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.audit.Verification.Fault;
import io.signalbox.runtime.storage.Sql;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the audit search view with the entries derived from the journal. For each entity it
 * compares the number of entries and the sum of their hashes.
 */
final class Comparison {
  private static final String AHEAD =
      """
      select distinct e.persistence_id, e.seq_nr from audit_entry e
      left join entity_head h using (persistence_id)
      where e.tenant = ? and e.seq_nr > coalesce(h.seq_nr, 0)
      """;

  private final Map<String, long[]> sums = new HashMap<>();
  private final Map<String, String> starters = new HashMap<>();
  private final Map<String, Head> heads;
  private final Map<String, Long> searchedFrom;
  private final Set<Place> ahead;

  private record Place(String id, long seq) {}

  /**
   * Compares a tenant's entries up to the given heads. Later rows count if the view already has
   * them, which can happen during a batch or after a failed one.
   */
  Comparison(Connection connection, String tenant, Map<String, Head> heads) throws SQLException {
    this.heads = heads;
    this.searchedFrom = new JournalRows(connection).searchedFrom();
    this.ahead =
        Set.copyOf(
            Sql.all(connection, AHEAD, it -> new Place(it.getString(1), it.getLong(2)), tenant));
  }

  void row(Verification.Row row, Link link) {
    Head head = heads.get(row.id());
    boolean read = head != null && row.seq() <= head.seq();
    boolean shown =
        read
            ? row.seq() >= searchedFrom.getOrDefault(row.id(), 1L)
            : ahead.contains(new Place(row.id(), row.seq()));
    if (read && link.deletes()) {
      sums.remove(row.id()); // The view dropped the earlier entries when the run was deleted.
    }
    if (shown) {
      entries(row, link).forEach(entry -> add(row.id(), text(entry), 1));
    } else if (row.seq() == 1) {
      entries(row, link); // The first row names the actor of the later rows.
    }
  }

  private List<Entry> entries(Verification.Row row, Link link) {
    if (!row.id().startsWith("run|")) {
      return Entries.ofOther(row.id(), row.seq(), link.turn());
    }
    try {
      Turn turn = JournalRow.read(row.payload(), Turn.class).turn();
      if (turn.facts().getFirst() instanceof Fact.RunStarted start) {
        starters.put(row.id(), start.startedBy());
      }
      return Entries.ofRun(row.id(), row.seq(), turn, starters.getOrDefault(row.id(), ""));
    } catch (UncheckedIOException unreadable) {
      return List.of(); // The chain verification reports the damaged row.
    }
  }

  private void add(String id, String text, int sign) {
    long[] sum = sums.computeIfAbsent(id, _ -> new long[3]);
    String hash = Tree.hash(text);
    sum[0] += sign;
    sum[1] += sign * Long.parseUnsignedLong(hash.substring(0, 16), 16);
    sum[2] += sign * Long.parseUnsignedLong(hash.substring(16, 32), 16);
  }

  /** Returns the entities whose entries in the view differ from those in the journal. */
  List<Fault> differences(Connection connection, String tenant) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select " + SearchTable.COLUMNS + " from audit_entry e where tenant = ?")) {
      statement.setString(1, tenant);
      statement.setFetchSize(500);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          Entry entry = SearchTable.entry(row);
          add(entry.source(), text(entry), -1);
        }
      }
    }
    List<Fault> differences = new ArrayList<>();
    sums.forEach(
        (id, sum) -> {
          if (sum[0] != 0 || sum[1] != 0 || sum[2] != 0) {
            differences.add(
                new Fault(id, 0, "the search view does not show what the journal holds"));
          }
        });
    return differences;
  }

  private static String text(Entry entry) {
    return entry.json().put("tenant", entry.tenant()).toString();
  }
}
