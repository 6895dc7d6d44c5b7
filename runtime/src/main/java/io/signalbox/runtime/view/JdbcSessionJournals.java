package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads the rows of sessions directly from the journal. */
public record JdbcSessionJournals(Database database, ContentKeyStore keys)
    implements SessionJournalReader {
  private static final int PAGE_SIZE = 200;
  private static final SessionEventBatch DELETED_ROW =
      new SessionEventBatch(Instant.EPOCH, "", List.of(), false);

  @Override
  public List<SessionEventBatch> readAfter(SessionId session, long rows) {
    String id = "session|" + session.text();
    return database.callOrRefuse(
        connection -> {
          DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
          // Callers count rows, so each deleted row is returned as an empty batch.
          long deleted =
              Sql.query(
                      connection,
                      "select turns from tombstone where persistence_id = ?",
                      row -> row.getLong(1),
                      id)
                  .stream()
                  .findFirst()
                  .orElse(0L);
          List<SessionEventBatch> batches =
              new ArrayList<>(Collections.nCopies((int) Math.max(0, deleted - rows), DELETED_ROW));
          for (byte[] row :
              EntityJournalReader.readFrom(
                  connection, id, Math.max(rows, deleted) + 1, PAGE_SIZE)) {
            batches.add(reader.readBatch(id, row, SessionEventBatch.class));
          }
          return batches;
        });
  }

  @Override
  public List<SessionEvent> eventsOf(MessageContext.MessageRef message) {
    RunId run =
        new RunId(
            message.session().tenant(), message.key().substring(0, message.key().lastIndexOf('-')));
    return database
        .callOrRefuse(
            connection ->
                new RunHistoryQuery(connection, keys, run)
                    .sessionBatches(message.session(), message.key(), PAGE_SIZE))
        .stream()
        .flatMap(it -> it.facts().stream())
        .filter(it -> it.key().equals(message.key()))
        .toList();
  }

  @Override
  public List<HaltedSession> findHalted(String tenant) {
    return database.callOrRefuse(
        connection ->
            Sql.query(
                connection,
                "select agent, id, why, since from halted_session where tenant = ? order by since"
                    + " limit 500",
                row ->
                    new HaltedSession(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        ViewRows.instant(row, "since")),
                tenant));
  }
}
