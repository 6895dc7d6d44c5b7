package io.signalbox.agents.hands;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;
import java.util.function.Function;

/**
 * Executes trivial calls that have no budget and no guardrails on the caller's thread. It returns
 * empty for all other calls, which go to {@link Hands}. This class is thread-safe.
 */
public final class AtOnce implements Function<Perform, Optional<Outcome>> {
  private volatile Optional<Toolbox> toolbox = Optional.empty();

  /** Sets the executors of this node's dispatcher, or clears them when the dispatcher stops. */
  void with(Optional<Toolbox> tools) {
    toolbox = tools;
  }

  @Override
  public Optional<Outcome> apply(Perform order) {
    return Toolbox.atOnce(order) && order.bill().isEmpty() && order.guards().isEmpty()
        ? toolbox.map(tools -> tools.carryOut(order))
        : Optional.empty();
  }
}
