package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunReply;
import java.util.Optional;

/**
 * The call that a request to a job was matched to.
 *
 * @param recalled whether the job had the call before the request; for a report, whether it is
 *     complete
 * @param check the request with which an executor checks a reported outcome
 */
public record JobAnswer(
    long call, boolean recalled, Optional<JobDelivery> delivery, Optional<Perform> check) {
  public JobAnswer(long call, boolean recalled, Optional<JobDelivery> delivery) {
    this(call, recalled, delivery, Optional.empty());
  }

  /** Returns the reply to the request, given the state after its event batch. */
  public RunReply.IsCall toReply(RunId run, RunState state) {
    return JobEventApplier.callStatus(run, state, call, recalled).withDelivery(delivery);
  }
}
