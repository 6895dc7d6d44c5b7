package io.signalbox.protocol.agent;

import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.List;

/** Reads what sessions have journalled. Every method waits, and may throw {@link Refusing}. */
public interface SessionJournals {
  /** The next turns after so many; none only where there are no more. */
  List<SessionTurn> after(SessionId session, long rows);

  /** The facts about one message. */
  List<SessionFact> about(Brief.Point message);

  /** Sessions that are paused or hold what they could not handle, the oldest 500. */
  List<Halted> halted(String tenant);

  /** {@code why} is {@code paused} or {@code undelivered}. */
  record Halted(String agent, String session, String why, Instant since) {}
}
