package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.partitions.PartitionTestHistory.EntityJournal;
import io.signalbox.bench.partitions.PartitionTestHistory.StoredRow;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the journal directly from the database, bypassing the gateway. */
final class RawJournalReader {
  private RawJournalReader() {}

  static List<EntityJournal> read(BenchPostgres.DatabaseHandle base) throws IOException {
    Map<String, List<StoredRow>> rows = new LinkedHashMap<>();
    try (Connection connection = base.connect();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select persistence_id, sequence_number, writer, event_payload from event_journal"
                    + " order by persistence_id, sequence_number")) {
      while (row.next()) {
        rows.computeIfAbsent(row.getString(1), _ -> new ArrayList<>())
            .add(new StoredRow(row.getLong(2), row.getString(3), row.getBytes(4)));
      }
    } catch (SQLException e) {
      throw new IOException("The journal cannot be read: " + e.getMessage(), e);
    }
    return rows.entrySet().stream()
        .map(it -> new EntityJournal(it.getKey(), it.getValue()))
        .toList();
  }
}
