package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads one entity's rows in order, from the live partition or the archives. An entity's last row
 * is never archived, so archives are read only if its live rows begin after the requested one
 * (decision 24).
 */
public final class EntityJournalReader {
  /** A single row may exceed this limit. */
  private static final int MAX_BYTES = 2 << 20;

  private static final String ROWS =
      """
      select sequence_number, event_payload from (
        select sequence_number, event_payload, sum(octet_length(event_payload)) over (
            order by sequence_number rows unbounded preceding) - octet_length(event_payload) as before
        from (
          select sequence_number, event_payload from %s
          where persistence_id = ? and sequence_number >= ? and not deleted
          order by sequence_number limit ?) next) wanted
      where before < ? order by sequence_number
      """;
  private static final String LIVE = ROWS.formatted("event_journal_live");
  private static final String ALL = ROWS.formatted("event_journal");

  private EntityJournalReader() {}

  /**
   * Returns the payloads from the given row on, limited in number and to a few MiB. Only an empty
   * result means that there are no more.
   */
  public static List<byte[]> readFrom(
      Connection connection, String persistenceId, long row, int max) throws SQLException {
    List<byte[]> payloads = new ArrayList<>();
    long first = read(connection, LIVE, persistenceId, row, max, payloads);
    if (first > row) {
      payloads.clear();
      read(connection, ALL, persistenceId, row, max, payloads);
    }
    return payloads;
  }

  /** Returns the number of the first row found, or 0 if there is none. */
  private static long read(
      Connection connection,
      String sql,
      String persistenceId,
      long row,
      int max,
      List<byte[]> payloads)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, persistenceId);
      statement.setLong(2, row);
      statement.setInt(3, max);
      statement.setInt(4, MAX_BYTES);
      long first = 0;
      try (ResultSet found = statement.executeQuery()) {
        while (found.next()) {
          first = first == 0 ? found.getLong(1) : first;
          payloads.add(found.getBytes(2));
        }
      }
      return first;
    }
  }
}
