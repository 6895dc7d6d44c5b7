package io.signalbox.engine.run.interpreter.call;

import io.signalbox.engine.run.state.CallSideEffects;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;

/**
 * The schedule of a tool call that waits while its service is down. It follows from the number of
 * attempts, so it needs no state, and the time spent on an approval does not count.
 */
record ServiceWait(Duration limit) {
  private static final int MAX_PAUSE_SECONDS = 60;

  static ServiceWait of(TaskState.Calling call) {
    return new ServiceWait(
        call.tool().flatMap(ToolDefinition::waitWhileDown).orElse(Duration.ZERO));
  }

  /** Returns whether the service was unavailable, and no attempt can have changed anything. */
  static boolean isDown(TaskState.Calling call, Outcome.Failed failed) {
    boolean isUnavailable = failed.kind().equals("communication") && failed.status() == 503;
    return CallSideEffects.hasSideEffects(call)
        ? isUnavailable && call.doubts() == 0
        : isUnavailable || AmbiguousOutcomes.isProxyError(failed);
  }

  static Duration pauseAfter(int attempt) {
    return Duration.ofSeconds(Math.min(attempt, MAX_PAUSE_SECONDS));
  }

  /** Returns the number of further attempts whose pauses cover the limit. */
  int retries() {
    int retries = 0;
    for (Duration left = limit; left.isPositive(); left = left.minus(pauseAfter(retries))) {
      retries++;
    }
    return retries;
  }
}
