package io.signalbox.engine.run.state;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;

/** Determines what a settled call has consumed. All methods are pure. */
public final class CallUsage {
  private static final Usage ONE_CALL = new Usage(1, 0, 0, 0);

  private CallUsage() {}

  /** Returns the call's share of its run's usage, which does not include child runs. */
  static Usage ofRun(RunEvent.CallSettled event) {
    if (event.outcome() instanceof Outcome.Succeeded ok) {
      return ok.usage();
    }
    if (event.settledBy().equals(ChildRunEventApplier.SETTLED_BY_CHILD)) {
      return Usage.NONE;
    }
    return event.outcome() instanceof Outcome.Failed it ? it.usage().orElse(ONE_CALL) : ONE_CALL;
  }

  /** Returns the usage of a failure. A failed task also takes its answered messages with it. */
  static Usage unreported(RunState state, RunEvent.CallSettled event) {
    if (!(event.outcome() instanceof Outcome.Failed failed)) {
      return Usage.NONE;
    }
    Usage own = failed.usage().orElse(Usage.NONE);
    TaskExecution execution = state.live().get(event.id());
    return execution == null
            || execution.asked().isPresent()
            || !(execution.work() instanceof TaskState.Calling call
                && call.kind() == CallKind.AGENT)
        ? own
        : state.descendants(event.id()).stream()
            .map(state::get)
            .map(CallUsage::ofAnswer)
            .reduce(own, Usage::plus);
  }

  /** Returns the usage of an agent's call that has succeeded. A crew reports it in its result. */
  public static Usage ofAnswer(TaskExecution execution) {
    if (!(execution.work() instanceof TaskState.Returned(Outcome.Succeeded done))) {
      return Usage.NONE;
    }
    if (execution.asked().filter(it -> it.tool().startsWith(InternalTools.CREW)).isEmpty()) {
      return done.usage();
    }
    long costMicros = Math.round(done.result().path("money").asDouble() * 1e6);
    return done.usage().plus(new Usage(0, done.result().path("tokens").asLong(), 0, costMicros));
  }
}
