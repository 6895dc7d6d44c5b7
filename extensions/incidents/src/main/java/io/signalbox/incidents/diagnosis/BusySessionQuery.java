package io.signalbox.incidents.diagnosis;

import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the run that occupies a named session in which another run's message is queued. */
record BusySessionQuery(Connection connection, ContentKeyStore keys, Visibility visibility) {
  private static final int MAX_SESSIONS = 5;
  private static final int MAX_ROWS = 1000;

  /** Returns the cause of the first message that waits in this way. */
  Optional<RunDiagnosis.Cause> find(RunId run, DiagnosisHistory history) throws SQLException {
    var messages =
        history.executions().stream()
            .filter(
                it ->
                    !history.status.ended()
                        && it.isOpen()
                        && it.calls(CallKind.AGENT)
                        && it.children.isEmpty())
            .flatMap(it -> it.last(RunEvent.CallDispatched.class).stream())
            .filter(it -> it.event().arguments().hasNonNull("session"))
            .limit(MAX_SESSIONS)
            .toList();
    for (var sent : messages) {
      RunEvent.CallDispatched call = sent.event();
      var session =
          new SessionId(run.tenant(), call.target(), call.arguments().path("session").asText());
      Optional<String> other =
          findCurrentTurn(session).map(ActionRow::runOf).filter(it -> !it.equals(run.id()));
      if (other.isPresent()) {
        String why =
            "the session of %s is busy with %s"
                .formatted(call.target(), describe(run.tenant(), other.get()));
        return Optional.of(
            new RunDiagnosis.Cause(call.task(), sent.seq(), RunDiagnosis.Kind.OTHER, why));
      }
    }
    return Optional.empty();
  }

  /** Returns the key of the last message for which the model was asked, unless it has ended. */
  private Optional<String> findCurrentTurn(SessionId session) throws SQLException {
    String id = "session|" + session.text();
    long last =
        Sql.single(
            connection,
            "select max(sequence_number) as last from event_journal_live where persistence_id = ?",
            it -> it.getLong("last"),
            id);
    var reader = new DecryptingRowReader(keys, connection);
    List<String> ended = new ArrayList<>();
    for (long row = last; row > Math.max(0, last - MAX_ROWS); row--) {
      for (byte[] payload : EntityJournalReader.readFrom(connection, id, row, 1)) {
        for (SessionEvent event :
            reader.readMetadata(id, payload, SessionEventBatch.class).facts().reversed()) {
          if (event instanceof SessionEvent.ModelAsked) {
            return Optional.of(event.key()).filter(it -> !ended.contains(it));
          } else if (event instanceof SessionEvent.Replied
              || event instanceof SessionEvent.Abandoned) {
            ended.add(event.key());
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Names the run and its open approval only to a reader who may find that run. */
  private String describe(String tenant, String run) throws SQLException {
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(visibility);
    String sql =
        """
        select (select min(a.id) from approval_view a
                where a.tenant = r.tenant and a.run = r.id and a.status = 'open') as approval
        from run_view r where tenant = ? and id = ? and %s
        """
            .formatted(searchable.sql());
    return Sql.first(
            connection,
            sql,
            it ->
                "run "
                    + run
                    + Sql.optionalText(it, "approval")
                        .map(", which waits for approval "::concat)
                        .orElse(""),
            OwnerColumns.parameters(searchable, tenant, run))
        .orElse("another run");
  }
}
