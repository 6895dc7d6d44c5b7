package io.signalbox.runtime.thread;

import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/** Finds positions in the calls of one thread without reading their content. */
record ThreadSeeker(Connection connection, String tenant, UUID thread) {
  /** The number of earlier calls with which a page around a call begins. */
  private static final int CONTEXT_CALLS = 3;

  CallLog.ThreadPosition seek(CallLog.ThreadStart start) throws SQLException {
    long wanted =
        switch (start) {
          case CallLog.ThreadStart.Offset(long calls) -> calls;
          case CallLog.ThreadStart.Around(String call) ->
              Math.max(0, countBefore(call) - CONTEXT_CALLS);
        };
    String lastSkipped =
        """
        select started_at, id, count(*) over () from (
          select started_at, id from model_call where tenant = ? and thread = ?
          order by started_at, id limit ?) skipped
        order by started_at desc, id desc limit 1
        """;
    return Sql.first(
            connection,
            lastSkipped,
            row -> {
              PageCursor cursor =
                  new PageCursor(Sql.instant(row, "started_at"), row.getString("id"));
              return new CallLog.ThreadPosition(row.getLong("count"), Optional.of(cursor.encode()));
            },
            tenant,
            thread,
            wanted)
        .orElse(CallLog.ThreadPosition.FIRST);
  }

  /** Counts the calls before this one, or returns 0 if the thread has no such call. */
  private long countBefore(String id) throws SQLException {
    Optional<ModelCallRecord> call =
        ModelCallRows.findNewest(connection, inThread().and("id = ?", id));
    if (call.isEmpty()) {
      return 0;
    }
    return inThread()
        .and("(started_at, id) < (?, ?)", call.get().result().startedAt(), id)
        .query(connection, "select count(*) from model_call where %s", row -> row.getLong("count"))
        .getFirst();
  }

  private SqlConditions inThread() {
    return new SqlConditions(tenant).and("thread = ?", thread);
  }
}
