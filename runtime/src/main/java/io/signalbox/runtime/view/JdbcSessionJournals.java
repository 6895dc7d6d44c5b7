package io.signalbox.runtime.view;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.common.collect.Maps;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ResidentSessionOwners;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.blob.StorageJson;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.StatementBatcher;
import io.signalbox.runtime.storage.VisibilitySql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Reads the rows of sessions directly from the journal. */
public record JdbcSessionJournals(
    Database database,
    ContentKeyStore keys,
    ResidentSessionOwners residents,
    StatementBatcher<List<SessionId>, Map<SessionId, Owner>> owners)
    implements SessionJournalReader {
  private static final int PAGE_SIZE = 200;

  /** A turn has two rows for most of its model calls, and one more for each further tool call. */
  private static final int MAX_ROWS_OF_TURN = 10_000;

  private static final StatementBatcher.Limits LIMITS =
      new StatementBatcher.Limits(2, 256, 100_000);

  /**
   * Finds the oldest live row of each session that has rows. The last row is never archived, and a
   * deleted row has a tombstone until it is purged.
   */
  private static final String OLDEST_ROWS =
      """
      select n, case when sequence_number = 1 and (select true from tombstone where persistence_id = id) is null
        then event_payload end as first_row
      from unnest(?::text[]) with ordinality q(id, n), lateral (select sequence_number, event_payload
        from event_journal_live where persistence_id = id order by sequence_number limit 1) oldest
      """;

  /** Creates a reader whose batches wait for the work in the queue of {@code callers}. */
  public static JdbcSessionJournals create(
      Database database, ContentKeyStore keys, ResidentSessionOwners residents, Executor callers) {
    Executor threads =
        StatementBatcher.viaQueueOf(callers, StatementBatcher.threads("owners", LIMITS.lanes()));
    var owners =
        new StatementBatcher<>(
            database.pool()::getConnection, threads, LIMITS, JdbcSessionJournals::findOwners);
    return new JdbcSessionJournals(database, keys, residents, owners);
  }

  @Override
  public List<SessionEventBatch> readStored(SessionId session, long rows, int limit) {
    String id = "session|" + session.text();
    return database.readOrRefuse(
        connection -> {
          DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
          long deleted = countDeleted(connection, id);
          List<SessionEventBatch> batches =
              new ArrayList<>(Collections.nCopies((int) Math.max(0, deleted - rows), DELETED_ROW));
          for (byte[] row :
              EntityJournalReader.readFrom(connection, id, Math.max(rows, deleted) + 1, limit)) {
            batches.add(reader.readBatch(id, row, SessionEventBatch.class));
          }
          return batches;
        });
  }

  @Override
  public List<SessionEventBatch> readStored(MessageContext.MessageRef message) {
    RunId run =
        new RunId(
            message.session().tenant(), message.key().substring(0, message.key().lastIndexOf('-')));
    return database.callOrRefuse(
        connection ->
            new RunHistoryQuery(connection, keys, run)
                .sessionBatches(message.session(), message.key(), MAX_ROWS_OF_TURN));
  }

  @Override
  public CompletionStage<Map<SessionId, Owner>> loadOwners(List<SessionId> sessions) {
    // No stored name has this character, and it would fail the statement for all other callers.
    if (sessions.stream().anyMatch(it -> it.text().indexOf('\0') >= 0)) {
      return CompletableFuture.failedStage(
          RefusalException.invalid(
              "The name of an agent or a session cannot contain the character NUL."));
    }
    return owners
        .submit(sessions)
        .exceptionallyCompose(it -> CompletableFuture.failedStage(Database.refusalFor(it)));
  }

  @Override
  public Optional<Owner> findResidentOwner(SessionId session) {
    return residents.find(session);
  }

  /** The first row nearly always names the owner, so few sessions need a search of their own. */
  private static List<Map<SessionId, Owner>> findOwners(
      Connection connection, List<List<SessionId>> requests) throws SQLException {
    List<SessionId> sessions = requests.stream().flatMap(List::stream).toList();
    Map<SessionId, Owner> found = new HashMap<>();
    Sql.RowHandler collect =
        row -> {
          SessionId session = sessions.get(row.getInt("n") - 1);
          var owner =
              Optional.ofNullable(row.getBytes("first_row")).flatMap(it -> ownerIn(session, it));
          owner = owner.isPresent() ? owner : findOwner(connection, session);
          owner.ifPresent(it -> found.put(session, it));
        };
    var ids = Sql.column(sessions, it -> "session|" + it.text());
    Sql.forEach(connection, Sql.PLAN_ONCE + OLDEST_ROWS, collect, ids);
    return requests.stream().map(it -> Maps.filterKeys(found, it::contains)).toList();
  }

  /** Reads the row without its encrypted content. */
  static Optional<Owner> ownerIn(SessionId session, byte[] row) {
    String id = "session|" + session.text();
    return UnreadableRows.read(
            "event_journal",
            id,
            () ->
                findFirstSender(row)
                    .or(
                        () ->
                            JournalRow.read(row, SessionEventBatch.class).batch().facts().stream()
                                .flatMap(it -> SessionOwners.of(session, it).stream())
                                .findFirst()))
        .orElse(Optional.of(Owner.ADMINISTRATORS));
  }

  /** A row nearly always begins with a message, whose long instructions and tools this skips. */
  private static Optional<Owner> findFirstSender(byte[] row) {
    try {
      List<EventOrigin> events = StorageJson.MAPPER.readValue(row, RowOrigins.class).facts();
      return events.stream().findFirst().flatMap(EventOrigin::origin).map(MessageOrigin::owner);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record RowOrigins(List<EventOrigin> facts) {}

  /** Only a message has an origin. Without the annotation, Jackson buffers the other fields. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  private record EventOrigin(Optional<MessageOrigin> origin) {}

  /** Searches the session's rows, including archived ones, for the first that names an owner. */
  static Optional<Owner> findOwner(Connection connection, SessionId session) throws SQLException {
    String id = "session|" + session.text();
    long next = countDeleted(connection, id) + 1;
    for (int size = 1; ; size = PAGE_SIZE) {
      List<byte[]> rows = EntityJournalReader.readFrom(connection, id, next, size);
      for (byte[] row : rows) {
        Optional<Owner> owner = ownerIn(session, row);
        if (owner.isPresent()) {
          return owner;
        }
      }
      if (rows.isEmpty()) {
        return Optional.empty();
      }
      next += rows.size();
    }
  }

  private static long countDeleted(Connection connection, String id) throws SQLException {
    String sql = "select coalesce(deleted_rows(?), 0) as turns";
    return Sql.single(connection, sql, row -> row.getLong("turns"), id);
  }

  @Override
  public List<HaltedSession> findHalted(String tenant, Visibility visibility) {
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
    return database.callOrRefuse(
        connection ->
            Sql.query(
                connection,
                """
                select agent, id, why, since, %s from halted_session left join session_view using (tenant, agent, id)
                where tenant = ? and %s order by since limit 500
                """
                    .formatted(OwnerColumns.NAMES, listed.sql()),
                row ->
                    new HaltedSession(
                        row.getString("agent"),
                        OwnedNames.plain(row.getString("id")),
                        row.getString("why"),
                        Sql.instant(row, "since"),
                        OwnerColumns.read(row)),
                OwnerColumns.parameters(listed, tenant)));
  }
}
