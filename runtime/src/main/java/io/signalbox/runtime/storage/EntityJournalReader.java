package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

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
    List<Map.Entry<Long, byte[]>> rows = read(connection, LIVE, persistenceId, row, max);
    if (!rows.isEmpty() && rows.getFirst().getKey() > row) {
      rows = read(connection, ALL, persistenceId, row, max);
    }
    return rows.stream().map(Map.Entry::getValue).toList();
  }

  /** Returns the payloads with their sequence numbers. */
  private static List<Map.Entry<Long, byte[]>> read(
      Connection connection, String sql, String persistenceId, long from, int max)
      throws SQLException {
    return Sql.query(
        connection,
        sql,
        row -> Map.entry(row.getLong("sequence_number"), row.getBytes("event_payload")),
        persistenceId,
        from,
        max,
        MAX_BYTES);
  }
}
