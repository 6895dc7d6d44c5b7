package io.signalbox.protocol.calllog;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How a logged call ended.
 *
 * @param outcome the outcome as a run would have journalled it
 * @param decisions the events that a run would have journalled just before the outcome, such as
 *     findings of guardrails and decisions on local tool calls
 * @param continuedAsRun whether a run with the call's id took the call over
 */
public record CallEnd(
    Instant at,
    Outcome outcome,
    List<RunEvent> decisions,
    Optional<RunEvent.RunCancelled> cancelled,
    boolean continuedAsRun) {
  public CallEnd {
    decisions = List.copyOf(decisions);
  }

  /** Returns an end that has only an outcome. */
  public static CallEnd of(Instant at, Outcome outcome) {
    return new CallEnd(at, outcome, List.of(), Optional.empty(), false);
  }
}
