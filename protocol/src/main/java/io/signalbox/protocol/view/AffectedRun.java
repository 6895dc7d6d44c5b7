package io.signalbox.protocol.view;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A run that lost journal rows in a database failover.
 *
 * @param cause {@code lost-commits}, or {@code gap} if an earlier version wrote behind lost rows
 * @param storedRows the number of rows before the lost ones; 0 if the whole run was lost
 * @param calls the calls that the lost rows dispatched, which may be repeated
 * @param complete false if the run may have made further calls in the lost rows
 * @param closedAt the time at which the run was found resumed or cancelled, or was dismissed
 */
public record AffectedRun(
    String run,
    String cause,
    Instant foundAt,
    long storedRows,
    long lostRows,
    List<LostCall> calls,
    boolean complete,
    Optional<Instant> closedAt) {
  private static final int MAX_NAMED_CALLS = 3;

  public AffectedRun {
    calls = List.copyOf(calls);
  }

  /**
   * A call whose record was lost. Its arguments are not kept, because erasure could not reach them.
   *
   * @param key the idempotency key with which it was sent
   */
  public record LostCall(String key, String task, String kind, String target, Instant at) {}

  /** Says in complete sentences what was lost and which calls may be repeated. */
  public String explanation() {
    String loss = "A database failover lost " + lostRows + " journal row(s) of this run. ";
    String unknown = complete ? "" : " Further calls may have been sent that are not known.";
    if (calls.isEmpty()) {
      return loss + "No call is known to have been sent in them." + unknown;
    }
    String named =
        calls.stream()
            .limit(MAX_NAMED_CALLS)
            .map(it -> it.target() + " (" + it.key() + ")")
            .collect(Collectors.joining(", "));
    int more = calls.size() - MAX_NAMED_CALLS;
    String ending = more > 0 ? " and " + more + " more." : ".";
    return loss + "These calls were sent and may be repeated: " + named + ending + unknown;
  }
}
