package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * What a retry keeps of the work that it restarts. Format level 9.
 *
 * @param calls the calls of the restarted tasks that must not simply be made again, oldest first
 * @param rewind present if a list of tasks goes back to an earlier one
 * @param context the context with which the restarted task first began, if it has changed since
 * @param decisions the votes on the calls of the restarted tasks; release 0.6 ignores them
 */
public record RetryPlan(
    List<CallSummary> calls,
    Optional<Rewind> rewind,
    Optional<JsonNode> context,
    Optional<List<CallDecision>> decisions) {
  public static final RetryPlan EMPTY =
      new RetryPlan(List.of(), Optional.empty(), Optional.empty(), Optional.empty());

  public RetryPlan {
    calls = List.copyOf(calls);
    decisions = decisions.filter(it -> !it.isEmpty());
  }

  /**
   * The task at which a list continues.
   *
   * @param id the task execution that runs the list
   * @param since the history number at which the task had started
   * @param steps the JSON pointer of the list
   */
  public record Rewind(long id, long since, String steps, String task, JsonNode input) {}
}
