package io.signalbox.protocol.agent;

import com.google.common.collect.Lists;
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
 * @param definedIn the number of the row that holds the {@link MessageDefinition} of this row's
 *     message, which is this row or an earlier one; format level 12
 */
public record SessionEventBatch(
    Instant at,
    String previous,
    List<SessionEvent> facts,
    boolean busy,
    Optional<List<String>> claims,
    Optional<String> halted,
    Optional<Long> definedIn)
    implements Stored {
  public SessionEventBatch {
    facts = List.copyOf(facts);
    claims = claims.map(List::copyOf);
  }

  /** Creates a batch whose events hold all their values inline. */
  public SessionEventBatch(Instant at, String previous, List<SessionEvent> facts, boolean busy) {
    this(at, previous, facts, busy, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** Returns the definition in this row, unless it is empty. A row has at most one message. */
  public Optional<MessageDefinition> findDefinition() {
    for (SessionEvent event : facts) {
      if (event instanceof SessionEvent.MessageReceived it) {
        return Optional.of(new MessageDefinition(it.agent().instructions(), it.tools()))
            .filter(found -> !found.equals(MessageDefinition.OMITTED));
      }
    }
    return Optional.empty();
  }

  /** Returns the earlier row whose definition this row's message omits, if it does. */
  public Optional<Long> findReference() {
    return definedIn.filter(_ -> findDefinition().isEmpty());
  }

  /** Returns the batch whose message has this definition, which that row holds. */
  public SessionEventBatch with(MessageDefinition definition, long row) {
    List<SessionEvent> changed =
        Lists.transform(
            facts,
            event ->
                event instanceof SessionEvent.MessageReceived it ? it.with(definition) : event);
    return new SessionEventBatch(at, previous, changed, busy, claims, halted, Optional.of(row));
  }
}
