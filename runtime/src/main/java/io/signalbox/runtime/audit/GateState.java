package io.signalbox.runtime.audit;

import io.signalbox.protocol.audit.GateFact;
import io.signalbox.protocol.audit.GateTurn;
import io.signalbox.protocol.journal.JournalRow;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of an audit log entity.
 *
 * @param digest the digest of the last row; empty before the first
 * @param last the ids of the entries in the last row, so that a write with an unknown outcome is
 *     not repeated
 */
public record GateState(String digest, Set<String> last) {
  static final GateState EMPTY = new GateState("", Set.of());

  public GateState {
    last = Set.copyOf(last);
  }

  private static String id(GateFact fact) {
    return switch (fact) {
      case GateFact.Noted noted -> noted.id();
    };
  }

  GateState after(JournalRow<GateTurn> row) {
    return new GateState(
        row.digest(),
        row.turn().facts().stream().map(GateState::id).collect(Collectors.toUnmodifiableSet()));
  }
}
