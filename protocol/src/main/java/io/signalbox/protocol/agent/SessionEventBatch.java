package io.signalbox.protocol.agent;

import io.signalbox.protocol.Stored;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One journal row of a session.
 *
 * @param previous the hex SHA-256 of the previous row's stored bytes; empty for the first row
 * @param busy whether the session must be woken even if no message arrives
 * @param claims digests of the blobs that the events refer to (decision 11); absent if there are
 *     none
 * @param halted the reason that the mailbox needs an operator, if it does
 */
public record SessionEventBatch(
    Instant at,
    String previous,
    List<SessionEvent> facts,
    boolean busy,
    Optional<List<String>> claims,
    Optional<String> halted)
    implements Stored {
  public SessionEventBatch {
    facts = List.copyOf(facts);
    claims = claims.map(List::copyOf);
  }

  /** Creates a batch whose events hold all their values inline. */
  public SessionEventBatch(Instant at, String previous, List<SessionEvent> facts, boolean busy) {
    this(at, previous, facts, busy, Optional.empty(), Optional.empty());
  }
}
