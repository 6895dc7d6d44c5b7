package io.signalbox.engine.run.interpreter.decision;

import java.time.Duration;
import java.util.Optional;

/**
 * The limits of one run.
 *
 * @param eventsPerBatch the number of events after which a batch ends and the run continues in the
 *     next, so that an endless loop can be stopped between batches
 * @param httpTimeout the timeout of a plain {@code call: http}
 * @param toolCallsPerMessage absent if it follows from the limits of each agent
 * @param eventsPerListen the maximum number of events that one listen task consumes
 * @param eventsQueued the maximum number of events queued for one listen task; further ones are
 *     deferred
 * @param nesting the maximum nesting depth of {@code run: workflow}
 * @param processTimeout the timeout of a shell command, script or container, unless its task has a
 *     shorter one
 * @param beyond the limits of the DSL extensions
 */
public record RunBounds(
    int eventsPerBatch,
    Duration httpTimeout,
    int attempts,
    Optional<Integer> toolCallsPerMessage,
    int eventsPerListen,
    int eventsQueued,
    int nesting,
    Duration processTimeout,
    RunLimits limits,
    DslExtensionLimits beyond) {
  public static final RunBounds STANDARD =
      new RunBounds(
          1000,
          Duration.ofSeconds(30),
          10,
          Optional.empty(),
          10_000,
          1000,
          10,
          Duration.ofSeconds(60),
          RunLimits.STANDARD,
          DslExtensionLimits.STANDARD);
}
