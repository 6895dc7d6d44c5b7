package io.signalbox.bench.simulation;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a run has made of one input. It is reported once its events are stored, so a rule that reads
 * these knows their exact order, even if replies are lost.
 *
 * @param workflowVersion the version of the run's workflow at the decision
 * @param rulesVersion the version of the catalog at the decision
 * @param edits the edits that the run's view reports after the decision
 */
public record DecidedInput(
    String run,
    RunInput input,
    Optional<Refusal> refusal,
    List<RunEvent> events,
    Instant at,
    String workflowVersion,
    long rulesVersion,
    List<String> edits) {
  /** Returns whether a lack of memory has stopped the run and left its tasks as they were. */
  boolean isInterruption() {
    return input instanceof RunInput.MemoryExceeded && !endsTaskEarly();
  }

  boolean endsTaskEarly() {
    return events.stream()
        .anyMatch(it -> it instanceof RunEvent.TaskFaulted || it instanceof RunEvent.TaskCancelled);
  }
}
