package io.signalbox.runtime.run.journal;

import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.AdoptCall;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.log.LoggedCallReader;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the rows of a run within the caller's transaction. A logged call has the rows that its run
 * would have written, until a journal with its id exists.
 */
public record RunRowReader(Connection connection, ContentKeyStore keys) {

  private static final String PREFIX = "run|";
  private static final int ROWS_OF_CALL = 2;

  /** A hand-over may first wait about as long for the call's end to be committed and applied. */
  private static final Duration HANDOVER_TIME = AdoptCall.TIMEOUT.multipliedBy(2);

  private static final Outcome NOT_HANDED_OVER =
      new Outcome.Failed(
              "communication",
              503,
              "The node stopped before a run could take over the call. Send the request again.",
              Optional.empty())
          .withCode(ErrorCode.NODE_LOST);

  /** Returns rows as {@link EntityJournalReader#readFrom} does, for any entity. */
  public List<byte[]> readFrom(String persistenceId, long row, int max) throws SQLException {
    List<byte[]> stored = EntityJournalReader.readFrom(connection, persistenceId, row, max);
    if (!stored.isEmpty() || row > ROWS_OF_CALL || !persistenceId.startsWith(PREFIX)) {
      return stored;
    }
    Optional<LoggedCall> call = findCall(RunId.parse(persistenceId.substring(PREFIX.length())));
    if (call.isEmpty()) {
      // The call may have become a run since the first query.
      return EntityJournalReader.readFrom(connection, persistenceId, row, max);
    }
    var batches = LoggedCallHistory.of(call.get()).stream().skip(row - 1);
    return batches.limit(max).map(it -> JournalRow.of(it).bytes()).toList();
  }

  /** Returns the logged call with this id, unless it has become a run. */
  public Optional<LoggedCall> findCall(RunId run) throws SQLException {
    return mayBeLogged(run)
        ? LoggedCallReader.find(connection, keys, run).map(RunRowReader::withoutHandover)
        : Optional.empty();
  }

  boolean mayBeLogged(RunId run) throws SQLException {
    String sql = "select 1 from event_journal_live where persistence_id = ? limit 1";
    return TimeOrderedIds.matches(run.id()) && !Sql.exists(connection, sql, PREFIX + run.text());
  }

  /** The outcome that is handed to a run is not decided yet, so it is never shown. */
  private static LoggedCall withoutHandover(LoggedCall call) {
    if (call.end().filter(CallEnd::continuedAsRun).isEmpty()) {
      return call;
    }
    var overdue =
        call.end().map(CallEnd::at).filter(at -> at.plus(HANDOVER_TIME).isBefore(NodeClock.now()));
    return new LoggedCall(call.start(), overdue.map(at -> CallEnd.of(at, NOT_HANDED_OVER)));
  }
}
