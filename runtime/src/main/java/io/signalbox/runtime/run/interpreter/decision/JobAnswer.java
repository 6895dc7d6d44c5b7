package io.signalbox.runtime.run.interpreter.decision;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunState;
import java.util.Optional;

/**
 * The call that a request to a job was matched to.
 *
 * @param recalled whether the job had the call before the request
 */
public record JobAnswer(long call, boolean recalled, Optional<JobDelivery> delivery) {
  /** Returns the reply to the request, given the state after its event batch. */
  public RunReply.IsCall toReply(RunId run, RunState state) {
    return JobEventApplier.callStatus(run, state, call, recalled).withDelivery(delivery);
  }
}
