package io.signalbox.protocol.policy;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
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
 * @param taintRules rules with standing plans, which replace the taint rules of the same name
 */
public record PolicyReplayRequest(
    List<Policy> policies,
    Instant from,
    Instant to,
    Optional<String> namespace,
    Optional<String> workflow,
    int runs,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<TaintRule> taintRules) {
  public PolicyReplayRequest {
    policies = List.copyOf(policies);
    taintRules = List.copyOf(taintRules);
  }
}
