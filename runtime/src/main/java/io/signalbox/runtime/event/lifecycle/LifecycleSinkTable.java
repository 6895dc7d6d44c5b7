package io.signalbox.runtime.event.lifecycle;

import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.modelcall.log.LoggedCallReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks each sink's position in the journal. As in the views, a row is read only after every
 * transaction that started no later has ended, so that no earlier row can still appear.
 */
final class LifecycleSinkTable {
  /** The number of bytes read at once. A single row may be larger. */
  private static final long MAX_BATCH_BYTES = 16 << 20;

  private static final WorkflowRef UNKNOWN_WORKFLOW =
      new WorkflowRef("unknown", "unknown", "0.0.0");

  /** Stands for the workflow of a replay, whose events no sink receives. */
  private static final WorkflowRef REPLAY = new WorkflowRef("", "", "");

  /** Stands for a run whose first two rows repeat the call log, from which sinks have them. */
  private static final WorkflowRef COPIED_CALL = new WorkflowRef("", "copied", "");

  /** A position in the journal. */
  record Position(String xid, long ordering) {}

  /** An event batch of a run. The suffix keeps the ids of a lost end apart from a late one's. */
  record RunBatch(RunId run, WorkflowRef workflow, RunEventBatch eventBatch, String idSuffix) {}

  /** A journal row. A run's row has one batch, and a row of the call log has two for each call. */
  record Row(Position position, List<RunBatch> batches) {}

  /**
   * Acquires the sink's lease for this node, and returns false if another node holds it. A new sink
   * starts at the current end of the journal.
   */
  static boolean acquireLease(Connection connection, String sink, String holder, Duration lease)
      throws SQLException {
    String insert =
        "insert into lifecycle_sink (name, xid, ordering)"
            + " values (?, (select settled_xid()), 0)"
            + " on conflict do nothing";
    Sql.update(connection, insert, sink);
    String sql =
        "update lifecycle_sink set holder = ?, held_until = now() + ? * interval '1"
            + " millisecond' where name = ? and (holder = ? or held_until is null or held_until"
            + " < now())";
    return Sql.update(connection, sql, holder, lease.toMillis(), sink, holder) == 1;
  }

  /**
   * The next rows of runs. The {@code lastPosition} value is the position of the last row examined,
   * if any.
   */
  record Page(List<Row> rows, Optional<Position> lastPosition, boolean full) {
    Page {
      rows = List.copyOf(rows);
    }
  }

  static Page readNext(Connection connection, ContentKeyStore keys, String sink, int batch)
      throws SQLException {
    DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
    List<Row> rows = new ArrayList<>();
    Map<String, WorkflowRef> workflows = new HashMap<>();
    Optional<Position> lastPosition = Optional.empty();
    int count = 0;
    long bytes = 0;
    String sql =
        """
            select j.xid::text, j.ordering, j.persistence_id, j.sequence_number, j.event_ser_manifest, j.event_payload
              from event_journal j
             where (j.xid, j.ordering) > (
                 select s.xid, s.ordering from lifecycle_sink s where s.name = ?)
               and j.xid < (select settled_xid())
             order by j.xid, j.ordering limit ?
            """;
    try (ResultSet row = Sql.open(connection, 20, sql, sink, batch)) {
      while (bytes < MAX_BATCH_BYTES && row.next()) {
        count++;
        byte[] payload = row.getBytes("event_payload");
        bytes += payload.length;
        Position position = new Position(row.getString("xid"), row.getLong("ordering"));
        lastPosition = Optional.of(position);
        String id = row.getString("persistence_id");
        if (LoggedCallReader.isChain(id)) {
          long number = row.getLong("sequence_number");
          UnreadableRows.read(
                  "event_journal",
                  id,
                  () -> LoggedCallReader.readRow(connection, keys, id, number, payload))
              .ifPresent(calls -> rows.add(new Row(position, batchesOf(calls))));
        } else if (row.getString("event_ser_manifest").equals("turn")) {
          Optional<RunEventBatch> readable =
              UnreadableRows.read(
                  "event_journal", id, () -> reader.readBatch(id, payload, RunEventBatch.class));
          if (readable.isEmpty()) {
            continue;
          }
          RunEventBatch eventBatch = readable.get();
          RunId run = RunId.parse(id.substring(id.indexOf('|') + 1));
          WorkflowRef workflow = workflows.get(id);
          if (workflow == null) {
            Optional<WorkflowRef> started = startedWorkflow(eventBatch);
            workflow = started.isPresent() ? started.get() : workflowOf(connection, id);
            workflows.put(id, workflow);
          }
          boolean isCopy = workflow.equals(COPIED_CALL);
          if (isCopy ? row.getLong("sequence_number") > 2 : !workflow.equals(REPLAY)) {
            WorkflowRef shown = isCopy ? LoggedCallHistory.WORKFLOW : workflow;
            rows.add(new Row(position, List.of(new RunBatch(run, shown, eventBatch, ""))));
          }
        }
      }
    }
    return new Page(rows, lastPosition, count == batch || bytes >= MAX_BATCH_BYTES);
  }

  private static List<RunBatch> batchesOf(List<LoggedCall> calls) {
    List<RunBatch> batches = new ArrayList<>();
    for (LoggedCall call : calls) {
      if (call.end().filter(CallEnd::continuedAsRun).isEmpty()) {
        for (var batch : LoggedCallHistory.of(call)) {
          String suffix = call.wasLost() && batch.status().ended() ? "-lost" : "";
          batches.add(new RunBatch(call.start().run(), LoggedCallHistory.WORKFLOW, batch, suffix));
        }
      }
    }
    return List.copyOf(batches);
  }

  /** Reads the run's workflow from its first row. */
  private static WorkflowRef workflowOf(Connection connection, String persistenceId)
      throws SQLException {
    String sql =
        "select event_payload from event_journal"
            + " where persistence_id = ? and sequence_number = 1";
    return Sql.first(connection, sql, row -> row.getBytes("event_payload"), persistenceId)
        .flatMap(
            payload ->
                UnreadableRows.read(
                    "event_journal",
                    persistenceId,
                    () -> JournalRow.read(payload, RunEventBatch.class).batch()))
        .flatMap(LifecycleSinkTable::startedWorkflow)
        .orElse(UNKNOWN_WORKFLOW);
  }

  private static Optional<WorkflowRef> startedWorkflow(RunEventBatch eventBatch) {
    if (eventBatch.facts().stream().anyMatch(RunEvent.ReplayStarted.class::isInstance)) {
      return Optional.of(REPLAY);
    }
    if (LoggedCallHistory.isRenderedStart(eventBatch)) {
      return Optional.of(COPIED_CALL);
    }
    var starts = eventBatch.facts().stream().filter(RunEvent.RunStarted.class::isInstance);
    return starts.map(it -> ((RunEvent.RunStarted) it).workflow()).findFirst();
  }

  /** Saves the sink's position and renews the lease. Returns false if another node now holds it. */
  static boolean saveProgress(
      Connection connection, String sink, String holder, Position position, Duration lease)
      throws SQLException {
    String sql =
        "update lifecycle_sink set xid = cast(? as xid8), ordering = ?,"
            + " held_until = now() + ? * interval '1 millisecond'"
            + " where name = ? and holder = ?";
    return Sql.update(
            connection, sql, position.xid(), position.ordering(), lease.toMillis(), sink, holder)
        == 1;
  }

  static int insertDeadLetter(Connection connection, String sink, CloudEvent event, String reason)
      throws SQLException {
    String sql =
        "insert into lifecycle_dead_letter (sink, id, event, why) values (?, ?, ?::json, ?)"
            + " on conflict do nothing";
    return Sql.update(connection, sql, sink, event.id(), event.toJson().toString(), reason);
  }

  /** Returns a query that finds a value unless the sink is known and has received every row. */
  static String anyUnsent(String sink) {
    return """
    select 1 where not exists (select from lifecycle_sink s where s.name = '%s'
      and (select true from event_journal j where (j.xid, j.ordering) > (s.xid, s.ordering)
        order by j.xid, j.ordering limit 1) is null)
    """
        .formatted(sink.replace("'", "''"));
  }
}
