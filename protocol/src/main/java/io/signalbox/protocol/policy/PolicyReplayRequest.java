package io.signalbox.protocol.policy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Asks which past calls would be decided differently under other policies.
 *
 * @param policies replace the policies of the same name and are treated as enforced
 * @param from the earliest start time of the runs, inclusive
 * @param to the latest start time, exclusive
 * @param runs the number of most recent runs to examine
 */
public record PolicyReplayRequest(
    List<Policy> policies,
    Instant from,
    Instant to,
    Optional<String> namespace,
    Optional<String> workflow,
    int runs) {
  public PolicyReplayRequest {
    policies = List.copyOf(policies);
  }
}
