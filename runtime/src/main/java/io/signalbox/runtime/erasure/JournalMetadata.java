package io.signalbox.runtime.erasure;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Answers questions about runs and sessions from their journals, which unlike the views never lag.
 * It needs no content, so it works after an erasure, and it skips unreadable rows.
 */
record JournalMetadata(Connection connection) {

  private static final int FETCH_SIZE = 20;

  private static final String ROWS =
      "select sequence_number, event_payload from event_journal where persistence_id = ?"
          + " order by sequence_number";

  /**
   * The use of a session since it was last deleted.
   *
   * @param runs the runs that sent messages to it
   * @param lastRow 0 if the session never existed
   * @param isEmpty whether it has no rows to delete
   * @param isContinued whether it began with the history of another session
   */
  record SessionUse(Set<RunId> runs, long lastRow, boolean isEmpty, boolean isContinued) {}

  SessionUse use(SessionId session) throws SQLException {
    String id = "session|" + session.text();
    Set<RunId> runs = new LinkedHashSet<>();
    long lastRow = 0;
    long deletedAt = 0;
    boolean isContinued = false;
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, ROWS, id)) {
      while (row.next()) {
        lastRow = row.getLong("sequence_number");
        var batch = parse(id, row.getBytes("event_payload"), SessionEventBatch.class);
        for (SessionEvent event : batch.map(SessionEventBatch::facts).orElse(List.of())) {
          if (event instanceof SessionEvent.MessageReceived message) {
            runs.add(message.run());
          } else if (event instanceof SessionEvent.Continued continued) {
            // A replay's copy of a history belongs to the replay, and is removed with it.
            isContinued |=
                !continued.from().equals(session)
                    && !continued.through().startsWith(MessageContext.MessageRef.BEFORE);
          } else if (event instanceof SessionEvent.SessionErased it && it.deletion().isPresent()) {
            runs.clear();
            deletedAt = lastRow;
            isContinued = false;
          }
        }
      }
    }
    return new SessionUse(runs, lastRow, deletedAt == lastRow, isContinued);
  }

  /** Passes each stored row of an entity to the consumer, in order. */
  void forEachRow(String id, RowConsumer consumer) throws SQLException {
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, ROWS, id)) {
      while (row.next()) {
        consumer.accept(row.getBytes("event_payload"));
      }
    }
  }

  /** Receives the stored bytes of a row. */
  @FunctionalInterface
  interface RowConsumer {
    void accept(byte[] payload) throws SQLException;
  }

  /** Returns whether the child was started by this parent, and has not been deleted. */
  boolean isChild(RunId parent, RunId child) throws SQLException {
    return runEvents(child, "asc").stream()
        .anyMatch(
            it ->
                it instanceof RunEvent.RunStarted start
                    && start.parent().filter(p -> p.run().equals(parent.id())).isPresent());
  }

  /**
   * Returns the runs below a child whose own journal is gone. Their ids begin with the child's, and
   * their start names the child as the parent or has the same topmost ancestor as the run.
   */
  List<RunId> descendantsOfDeleted(RunId run, RunId child) throws SQLException {
    List<RunId> found = new ArrayList<>();
    if (runEvents(child, "asc").stream().anyMatch(RunEvent.RunStarted.class::isInstance)) {
      return found;
    }
    Optional<String> root = parent(run).flatMap(ParentRun::root).or(() -> Optional.of(run.id()));
    for (RunId candidate :
        Sql.query(
            connection,
            "select id from run_view where tenant = ? and starts_with(id, ?) order by id",
            it -> new RunId(run.tenant(), it.getString("id")),
            run.tenant(),
            child.id() + "-")) {
      if (parent(candidate)
          .filter(
              it -> it.root().isPresent() ? it.root().equals(root) : it.run().equals(child.id()))
          .isPresent()) {
        found.add(candidate);
      }
    }
    return found;
  }

  private Optional<ParentRun> parent(RunId run) throws SQLException {
    return runEvents(run, "asc").stream()
        .flatMap(
            it ->
                it instanceof RunEvent.RunStarted start ? start.parent().stream() : Stream.empty())
        .findFirst();
  }

  boolean isErasedOrDeleted(RunId run) throws SQLException {
    return runEvents(run, "desc").stream()
        .anyMatch(it -> it instanceof RunEvent.RunErased || it instanceof RunEvent.RunDeleted);
  }

  /** Returns whether the conversation has rows to delete. */
  boolean exists(ConversationId conversation) throws SQLException {
    String id = conversation.persistenceId();
    return endRow(id, "desc")
        .filter(
            row ->
                parse(id, row, ConversationEventBatch.class)
                    .filter(ConversationEventBatch::deletesJournal)
                    .isEmpty())
        .isPresent();
  }

  private List<RunEvent> runEvents(RunId run, String direction) throws SQLException {
    String id = "run|" + run.text();
    var batch = endRow(id, direction).flatMap(row -> parse(id, row, RunEventBatch.class));
    return batch.map(RunEventBatch::facts).orElse(List.of());
  }

  private Optional<byte[]> endRow(String id, String direction) throws SQLException {
    return Sql.first(
        connection, ROWS + " " + direction + " limit 1", it -> it.getBytes("event_payload"), id);
  }

  private static <T extends Stored> Optional<T> parse(String id, byte[] row, Class<T> type) {
    return UnreadableRows.read("event_journal", id, () -> JournalRow.read(row, type).batch());
  }
}
