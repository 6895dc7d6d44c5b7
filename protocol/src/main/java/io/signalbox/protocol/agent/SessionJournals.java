package io.signalbox.protocol.agent;

import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.List;

/** Reads session journals. Every method blocks and may throw {@link Refusing}. */
public interface SessionJournals {
  /**
   * Returns the next event batches after the given number of rows. The list is empty only at the
   * end.
   */
  List<SessionTurn> after(SessionId session, long rows);

  /** Returns the events of one message. */
  List<SessionFact> about(Brief.Point message);

  /** Returns the oldest 500 sessions that are paused or hold an undelivered message. */
  List<Halted> halted(String tenant);

  /** A session that needs an operator. {@code why} is {@code paused} or {@code undelivered}. */
  record Halted(String agent, String session, String why, Instant since) {}
}
