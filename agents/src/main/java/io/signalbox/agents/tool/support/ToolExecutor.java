package io.signalbox.agents.tool.support;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;

/**
 * Executes one kind of call. It is called on a virtual thread, so it may block within its timeout.
 */
@FunctionalInterface
public interface ToolExecutor {
  /**
   * Executes the call. A {@link CallException} states whether the call certainly failed or has an
   * unknown outcome.
   */
  Outcome send(Perform request) throws CallException;

  /**
   * Checks whether an earlier attempt took effect. The outcome is Succeeded, Absent, or still
   * Unknown.
   */
  default Outcome probe(Perform request) throws CallException {
    return new Outcome.Unknown(
        "The outcome cannot be verified because this call leaves no marker.");
  }
}
