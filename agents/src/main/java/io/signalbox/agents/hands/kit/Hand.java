package io.signalbox.agents.hands.kit;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;

/**
 * Executes one kind of call. It is called on a virtual thread, so it may block within its timeout.
 */
@FunctionalInterface
public interface Hand {
  /**
   * Executes the call. A {@link Setback} states whether the call certainly failed or has an unknown
   * outcome.
   */
  Outcome send(Perform order) throws Setback;

  /**
   * Checks whether an earlier attempt took effect. The outcome is Succeeded, Absent, or still
   * Unknown.
   */
  default Outcome probe(Perform order) throws Setback {
    return new Outcome.Unknown(
        "The outcome cannot be verified because this call leaves no marker.");
  }
}
