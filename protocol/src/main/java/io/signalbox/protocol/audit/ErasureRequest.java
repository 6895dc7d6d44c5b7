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
 * @param endUser selects the runs, sessions and memories of this end user
 * @param person selects the own runs, threads, sessions and memories of this principal
 * @param sessions the sessions to erase
 * @param threads the ids or names of threads to erase together with their runs
 * @param by the responsible principal
 * @param dryRun whether the selection is only listed
 */
public record ErasureRequest(
    String tenant,
    List<String> runs,
    Map<String, String> labels,
    Optional<String> value,
    Optional<EndUser> endUser,
    Optional<String> person,
    List<SessionId> sessions,
    List<String> threads,
    String reason,
    String by,
    boolean dryRun) {
  public ErasureRequest {
    runs = List.copyOf(runs);
    labels = Map.copyOf(labels);
    sessions = List.copyOf(sessions);
    threads = List.copyOf(threads);
  }

  /** An end user. The team is needed only if several teams use the name. */
  public record EndUser(String name, Optional<String> team) {}
}
