package io.signalbox.protocol.agent;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads session journals. Methods block and may throw {@link RefusalException}. */
public interface SessionJournalReader {
  /**
   * Returns the next event batches after the given number of rows. The list is empty only at the
   * end.
   */
  List<SessionEventBatch> readAfter(SessionId session, long rows);

  /** Returns the events of one message. */
  List<SessionEvent> eventsOf(MessageContext.MessageRef message);

  /** Returns the owner of a session that has a history. */
  default Optional<Owner> findOwner(SessionId session) {
    return Optional.ofNullable(Blocking.await(loadOwners(List.of(session))).get(session));
  }

  /** Like {@link #findOwner}, but does not block. Concurrent requests share a statement. */
  CompletionStage<Map<SessionId, Owner>> loadOwners(List<SessionId> sessions);

  /** Returns the oldest 500 visible sessions that are paused or hold an undelivered message. */
  List<HaltedSession> findHalted(String tenant, Visibility visibility);

  /** A session that needs an operator. {@code why} is {@code paused} or {@code undelivered}. */
  record HaltedSession(String agent, String session, String why, Instant since, Owner owner) {}
}
