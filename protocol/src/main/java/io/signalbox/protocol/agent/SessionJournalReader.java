package io.signalbox.protocol.agent;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.List;

/** Reads session journals. Every method blocks and may throw {@link RefusalException}. */
public interface SessionJournalReader {
  /**
   * Returns the next event batches after the given number of rows. The list is empty only at the
   * end.
   */
  List<SessionEventBatch> readAfter(SessionId session, long rows);

  /** Returns the events of one message. */
  List<SessionEvent> eventsOf(MessageContext.MessageRef message);

  /** Returns the oldest 500 sessions that are paused or hold an undelivered message. */
  List<HaltedSession> findHalted(String tenant);

  /** A session that needs an operator. {@code why} is {@code paused} or {@code undelivered}. */
  record HaltedSession(String agent, String session, String why, Instant since) {}
}
