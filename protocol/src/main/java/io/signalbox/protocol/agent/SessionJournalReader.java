package io.signalbox.protocol.agent;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads session journals. Methods block and may throw {@link RefusalException}. */
public interface SessionJournalReader {
  /** Stands for a deleted row, because callers count rows. */
  SessionEventBatch DELETED_ROW = new SessionEventBatch(Instant.EPOCH, "", List.of(), false);

  /** Returns the next rows as they are stored, in which a message may lack its definition. */
  List<SessionEventBatch> readStored(SessionId session, long rows, int limit);

  /** Returns the stored rows that have events of one message. */
  List<SessionEventBatch> readStored(MessageContext.MessageRef message);

  /**
   * Returns the next event batches after the given number of rows. The list is empty only at the
   * end.
   */
  default List<SessionEventBatch> readAfter(SessionId session, long rows) {
    return withDefinitions(session, readStored(session, rows, 200));
  }

  /** Returns the events of one message. */
  default List<SessionEvent> eventsOf(MessageContext.MessageRef message) {
    return withDefinitions(message.session(), readStored(message)).stream()
        .flatMap(it -> it.facts().stream())
        .filter(it -> it.key().equals(message.key()))
        .toList();
  }

  private List<SessionEventBatch> withDefinitions(SessionId session, List<SessionEventBatch> rows) {
    Map<Long, SessionEventBatch> sources = new HashMap<>();
    List<SessionEventBatch> complete = new ArrayList<>();
    for (SessionEventBatch batch : rows) {
      if (batch.findReference().isEmpty()) {
        batch.definedIn().ifPresent(row -> sources.put(row, batch));
        complete.add(batch);
        continue;
      }
      long row = batch.findReference().get();
      SessionEventBatch source = sources.computeIfAbsent(row, _ -> readSource(session, row));
      // A deletion that has just removed the definition has removed this row too.
      complete.add(source.findDefinition().map(it -> batch.with(it, row)).orElse(DELETED_ROW));
    }
    return complete;
  }

  private SessionEventBatch readSource(SessionId session, long row) {
    return readStored(session, row - 1, 1).stream()
        .findFirst()
        .filter(
            it ->
                it.equals(DELETED_ROW)
                    || (it.definedIn().equals(Optional.of(row)) && it.findReference().isEmpty()))
        .orElseThrow(
            () ->
                RefusalException.busy(
                        "The journal of the session %s lacks row %d. An operator must restore the row."
                            .formatted(session.text(), row))
                    .withCode(ErrorCode.ENTITY_UNREADABLE));
  }

  /** Returns the owner of a session that has a history. */
  default Optional<Owner> findOwner(SessionId session) {
    return Optional.ofNullable(Blocking.await(loadOwners(List.of(session))).get(session));
  }

  /** Like {@link #findOwner}, but does not block. Concurrent requests share a statement. */
  CompletionStage<Map<SessionId, Owner>> loadOwners(List<SessionId> sessions);

  /** Returns the owner of a session if this node has it in memory. It does not block. */
  default Optional<Owner> findResidentOwner(SessionId session) {
    return Optional.empty();
  }

  /** Returns the oldest 500 visible sessions that are paused or hold an undelivered message. */
  List<HaltedSession> findHalted(String tenant, Visibility visibility);

  /** A session that needs an operator. {@code why} is {@code paused} or {@code undelivered}. */
  record HaltedSession(String agent, String session, String why, Instant since, Owner owner) {}
}
