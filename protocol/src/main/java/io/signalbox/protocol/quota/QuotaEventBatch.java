package io.signalbox.protocol.quota;

import io.signalbox.protocol.Stored;
import java.time.Instant;
import java.util.List;

/**
 * One row of a tenant's quota journal, holding all events that were decided together.
 *
 * @param previous the hex SHA-256 of the previous row's stored bytes; empty for the first row
 */
public record QuotaEventBatch(Instant at, String previous, List<QuotaEvent> facts)
    implements Stored {
  public QuotaEventBatch {
    facts = List.copyOf(facts);
  }
}
