package io.signalbox.protocol.audit;

import io.signalbox.protocol.SessionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request to erase content permanently.
 *
 * @param runs the runs to erase
 * @param labels selects the runs that have all of these labels; an empty map selects none
 * @param value selects the runs in which a guardrail found this value
 * @param session the session to erase
 * @param thread the id or name of a thread to erase together with its runs
 * @param by the responsible principal
 */
public record ErasureRequest(
    String tenant,
    List<String> runs,
    Map<String, String> labels,
    Optional<String> value,
    Optional<SessionId> session,
    Optional<String> thread,
    String reason,
    String by) {
  public ErasureRequest {
    runs = List.copyOf(runs);
    labels = Map.copyOf(labels);
  }
}
