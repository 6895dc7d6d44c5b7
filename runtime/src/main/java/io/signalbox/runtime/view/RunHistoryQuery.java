package io.signalbox.runtime.view;

import io.signalbox.engine.run.history.HistoryEventMapper;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.view.Views;
import io.signalbox.protocol.view.Views.HistoryEvent;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.run.journal.CallStateReader;
import io.signalbox.runtime.run.journal.RunRowReader;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reads one run's rows directly from the journal, so the result never lags. */
public final class RunHistoryQuery {
  private static final int PAGE_SIZE = 200;

  /** The limit on journal rows for one page of history. A single row may be larger. */
  private static final long MAX_BYTES = 4 << 20;

  private static final String EXCHANGE =
      """
      select event_payload from event_journal_live
      where persistence_id = ? and not deleted and position(? in event_payload) > 0
      order by sequence_number limit ?
      """;
  private static final String LANDMARKS =
      """
      (select sequence_number from event_journal
       where persistence_id = ? and (sequence_number = 1 or position('"tool":{' in event_payload) > 0)
       order by sequence_number limit 50)
      union
      (select sequence_number from event_journal
       where persistence_id = ? and position(? in event_payload) > 0
       order by sequence_number desc limit 20)
      order by 1
      """;
  private static final String LAST =
      "select coalesce(max(sequence_number), 0) as last_row"
          + " from event_journal_live where persistence_id = ?";

  private final Connection connection;
  private final DecryptingRowReader reader;
  private final RunRowReader stored;
  private final String persistenceId;
  private long bytes;

  public RunHistoryQuery(Connection connection, ContentKeyStore keys, RunId run) {
    this.connection = connection;
    this.reader = new DecryptingRowReader(keys, connection);
    this.stored = new RunRowReader(connection, keys);
    this.persistenceId = "run|" + run.text();
  }

  /** Returns the sequence number of the last row, or 0 if the run is unknown. */
  long lastRow() throws SQLException {
    long last = Sql.single(connection, LAST, row -> row.getLong("last_row"), persistenceId);
    return last > 0 ? last : stored.readFrom(persistenceId, 1, PAGE_SIZE).size();
  }

  /** Returns the size of the rows read so far. */
  public long bytesRead() {
    return bytes;
  }

  /** Reads the next event batches. The result is empty only if there are no more. */
  public List<RunEventBatch> readBatches(long fromRow, int limit) throws SQLException {
    List<RunEventBatch> batches = new ArrayList<>();
    for (byte[] payload : stored.readFrom(persistenceId, fromRow, limit)) {
      batches.add(decode(payload));
    }
    return batches;
  }

  private RunEventBatch decode(byte[] payload) throws SQLException {
    bytes += payload.length;
    return reader.readBatch(persistenceId, payload, RunEventBatch.class);
  }

  /**
   * Returns the first batch, those that record a tool, and the last ones that name this task, up to
   * a few MiB.
   */
  public List<RunEventBatch> keyBatches(String task) throws SQLException {
    byte[] needle = ("\"task\":" + ViewRows.toJson(task)).getBytes(StandardCharsets.UTF_8);
    Sql.RowMapper<Long> mapper = row -> row.getLong("sequence_number");
    List<Long> rows =
        Sql.query(connection, LANDMARKS, mapper, persistenceId, persistenceId, needle);
    if (rows.isEmpty()) {
      return readBatches(1, PAGE_SIZE); // A logged call has no stored rows.
    }
    List<RunEventBatch> batches = new ArrayList<>();
    for (int i = 0; i < rows.size() && bytes < MAX_BYTES; i++) {
      batches.addAll(readBatches(rows.get(i), 1));
    }
    return batches;
  }

  /** Returns the event batches of an agent's session that concern the message with this key. */
  List<SessionEventBatch> sessionBatches(SessionId session, String key, int limit)
      throws SQLException {
    String id = "session|" + session.text();
    String marker = "\"key\":" + ViewRows.toJson(key);
    return Sql.query(
        connection,
        EXCHANGE,
        row -> reader.readBatch(id, row.getBytes("event_payload"), SessionEventBatch.class),
        id,
        marker.getBytes(StandardCharsets.UTF_8),
        limit);
  }

  Views.Events readPage(long lastRow, long after, int limit) throws SQLException {
    List<RunEventBatch> batches = new ArrayList<>();
    long firstRow = findRow(lastRow, after + 1);
    long row = firstRow;
    long count = 0;
    bytes = 0;
    while (row <= lastRow && count < limit && bytes < MAX_BYTES) {
      List<byte[]> payloads = stored.readFrom(persistenceId, row, Math.min(limit, PAGE_SIZE));
      // Decoding a row is most of the work, so no row beyond the page is decoded.
      for (int i = 0; i < payloads.size() && count < limit; i++, row++) {
        batches.add(decode(payloads.get(i)));
        count += HistoryEventMapper.countAfter(batches.getLast(), after);
      }
      row += payloads.isEmpty() ? PAGE_SIZE : 0;
    }
    boolean ended = !batches.isEmpty() && batches.getLast().status().ended();
    List<HistoryEvent> events = new ArrayList<>();
    // A client that follows a quiet run causes no further reads.
    if (count > 0) {
      CallStateTracker calls =
          new CallStateReader(stored::readFrom, reader, persistenceId).trackUpTo(firstRow, batches);
      for (RunEventBatch batch : batches) {
        HistoryEventMapper.of(batch, calls).stream()
            .filter(it -> it.seq() > after)
            .forEach(events::add);
      }
    }
    boolean truncated = events.size() > limit;
    boolean more = truncated || row <= lastRow;
    return new Views.Events(truncated ? events.subList(0, limit) : events, more, ended && !more);
  }

  /** Returns the row that contains this history number, or the last row if none does. */
  private long findRow(long lastRow, long seq) throws SQLException {
    if (seq == 1) {
      return 1;
    }
    if (startsAtOrBefore(lastRow, seq)) { // Clients that follow a run usually ask for its end.
      return lastRow;
    }
    long low = 1;
    long high = Math.max(1, lastRow - 1);
    while (low < high) { // History numbers increase with the rows, so binary search applies.
      long middle = low + (high - low + 1) / 2;
      if (startsAtOrBefore(middle, seq)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private boolean startsAtOrBefore(long row, long seq) throws SQLException {
    List<RunEventBatch> found = readBatches(row, 1);
    return !found.isEmpty() && found.getFirst().firstSeq() <= seq;
  }
}
