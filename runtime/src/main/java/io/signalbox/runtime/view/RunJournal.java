package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.view.ViewQuery.HistoryEvent;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import io.signalbox.runtime.storage.EntityRows;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reads one run's rows directly from the journal, so the result never lags. */
final class RunJournal {
  private static final int PAGE = 200;

  /** The limit on journal rows for one page of history. A single row may be larger. */
  private static final long MOST_BYTES = 4 << 20;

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
      "select coalesce(max(sequence_number), 0) from event_journal_live where persistence_id = ?";

  private final Connection connection;
  private final OpenRows open;
  private final String persistenceId;
  private long bytes;

  RunJournal(Connection connection, ContentKeys keys, RunId run) {
    this.connection = connection;
    this.open = new OpenRows(keys, connection);
    this.persistenceId = "run|" + run.text();
  }

  /**
   * The history events with numbers above {@code after}.
   *
   * @param more whether further events already exist
   * @param ended whether the run ends with this page
   */
  record Slice(List<HistoryEvent> events, boolean more, boolean ended) {}

  /** Returns the sequence number of the last row, or 0 if the run is unknown. */
  long last() throws SQLException {
    return Rows.all(connection, LAST, it -> it.setString(1, persistenceId), row -> row.getLong(1))
        .getFirst();
  }

  /** Returns the size of the rows read so far. */
  long bytes() {
    return bytes;
  }

  /** Reads the next event batches. The result is empty only if there are no more. */
  List<Turn> turns(long fromRow, int limit) throws SQLException {
    List<Turn> turns = new ArrayList<>();
    for (byte[] payload : EntityRows.from(connection, persistenceId, fromRow, limit)) {
      turns.add(opened(payload));
    }
    return turns;
  }

  private Turn opened(byte[] payload) throws SQLException {
    bytes += payload.length;
    return open.turn(persistenceId, payload, Turn.class);
  }

  /**
   * Returns the first batch, those that record a tool, and the last ones that name this task, up to
   * a few MiB.
   */
  List<Turn> landmarks(String task) throws SQLException {
    List<Long> rows =
        Rows.all(
            connection,
            LANDMARKS,
            statement -> {
              statement.setString(1, persistenceId);
              statement.setString(2, persistenceId);
              statement.setBytes(
                  3, ("\"task\":" + Rows.text(task)).getBytes(StandardCharsets.UTF_8));
            },
            row -> row.getLong(1));
    List<Turn> turns = new ArrayList<>();
    for (int i = 0; i < rows.size() && bytes < MOST_BYTES; i++) {
      turns.addAll(turns(rows.get(i), 1));
    }
    return turns;
  }

  /** Returns the event batches of an agent's session that concern the message with this key. */
  List<SessionTurn> exchange(SessionId session, String key, int limit) throws SQLException {
    String id = "session|" + session.text();
    String mark = "\"key\":" + Rows.text(key);
    return Rows.all(
        connection,
        EXCHANGE,
        statement -> {
          statement.setString(1, id);
          statement.setBytes(2, mark.getBytes(StandardCharsets.UTF_8));
          statement.setInt(3, limit);
        },
        row -> open.turn(id, row.getBytes(1), SessionTurn.class));
  }

  Slice slice(long lastRow, long after, int limit) throws SQLException {
    List<HistoryEvent> events = new ArrayList<>();
    long row = rowOf(lastRow, after + 1);
    boolean ended = false;
    bytes = 0;
    while (row <= lastRow && events.size() < limit && bytes < MOST_BYTES) {
      List<byte[]> payloads =
          EntityRows.from(connection, persistenceId, row, Math.min(limit, PAGE));
      // Decoding a row is most of the work, so no row beyond the page is decoded.
      for (int i = 0; i < payloads.size() && events.size() < limit; i++, row++) {
        Turn turn = opened(payloads.get(i));
        HistoryEvents.of(turn).stream().filter(it -> it.seq() > after).forEach(events::add);
        ended = turn.status().ended();
      }
      row += payloads.isEmpty() ? PAGE : 0;
    }
    boolean cut = events.size() > limit;
    boolean more = cut || row <= lastRow;
    return new Slice(cut ? events.subList(0, limit) : events, more, ended && !more);
  }

  /** Returns the row that contains this history number, or the last row if none does. */
  private long rowOf(long lastRow, long seq) throws SQLException {
    if (seq == 1) {
      return 1;
    }
    if (beginsBy(lastRow, seq)) { // Clients that follow a run usually ask for its end.
      return lastRow;
    }
    long low = 1;
    long high = Math.max(1, lastRow - 1);
    while (low < high) { // History numbers increase with the rows, so binary search applies.
      long middle = low + (high - low + 1) / 2;
      if (beginsBy(middle, seq)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private boolean beginsBy(long row, long seq) throws SQLException {
    List<Turn> found = turns(row, 1);
    return !found.isEmpty() && found.getFirst().firstSeq() <= seq;
  }
}
