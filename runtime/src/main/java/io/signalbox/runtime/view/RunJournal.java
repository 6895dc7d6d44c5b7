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

/** One run's own rows of the journal, read directly: no view can be behind them. */
final class RunJournal {
  private static final int PAGE = 200;

  /** Of journal rows for one page of history; a single row may be larger. */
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
   * History numbers above {@code after}.
   *
   * @param more whether others follow that are there already
   * @param ended whether the run ends there
   */
  record Slice(List<HistoryEvent> events, boolean more, boolean ended) {}

  /** The sequence number of the last row; 0 where the run is unknown. */
  long last() throws SQLException {
    return Rows.all(connection, LAST, it -> it.setString(1, persistenceId), row -> row.getLong(1))
        .getFirst();
  }

  /** Of the rows read so far. */
  long bytes() {
    return bytes;
  }

  /** The next turns, as many as are read at once; none only where there are no more. */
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
   * The first turn, those that record a tool, and the last that name this task; some MiB of them at
   * most.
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

  /** The turns of an agent's session that are about the message with this key. */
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
      // opening a row is most of the work, so none is opened beyond the page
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

  /** The row that holds this history number, if any does; the last row else. */
  private long rowOf(long lastRow, long seq) throws SQLException {
    if (seq == 1) {
      return 1;
    }
    if (beginsBy(lastRow, seq)) { // whoever follows a run asks from its end
      return lastRow;
    }
    long low = 1;
    long high = Math.max(1, lastRow - 1);
    while (low < high) { // numbers only grow along the rows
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
