package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.protocol.run.RetryPlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What the journal of a faulted run says about a retry. */
public sealed interface PlannedRetry {

  static PlannedRetry replacedIn(String ancestor) {
    return new Refused(
        "Another child of run %s has taken over this run's work, which a retry would repeat. Continue with that run."
            .formatted(ancestor));
  }

  /** The retry cannot start at its task. */
  record Refused(String reason) implements PlannedRetry {}

  /**
   * The retry can start.
   *
   * @param faultedAt the time of the fault for which the plan was made
   * @param restarted the task executions that end first, innermost first
   */
  record Ready(Optional<Instant> faultedAt, RetryPlan plan, List<Long> restarted)
      implements PlannedRetry {}
}
