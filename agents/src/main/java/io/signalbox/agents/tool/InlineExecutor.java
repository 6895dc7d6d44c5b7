package io.signalbox.agents.tool;

import io.signalbox.agents.trace.ToolCallSpan;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;
import java.util.function.Function;

/**
 * Executes trivial calls that have no budget and no guardrails on the caller's thread. It returns
 * empty for all other calls, which go to {@link CallDispatcher}. This class is thread-safe.
 */
public final class InlineExecutor implements Function<Perform, Optional<Outcome>> {
  private volatile Optional<ToolExecutorRegistry> executors = Optional.empty();

  /** Sets the executors of this node's dispatcher, or clears them when the dispatcher stops. */
  void setExecutors(Optional<ToolExecutorRegistry> tools) {
    executors = tools;
  }

  @Override
  public Optional<Outcome> apply(Perform call) {
    return ToolExecutorRegistry.runsInline(call) && call.bill().isEmpty() && call.guards().isEmpty()
        ? executors.map(tools -> ToolCallSpan.trace(call, () -> tools.execute(call)))
        : Optional.empty();
  }
}
