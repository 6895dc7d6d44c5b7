package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobToolCallView;
import java.util.Optional;

/** A run's reply to a command. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "reply")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "run", value = RunReply.Is.class),
  @JsonSubTypes.Type(name = "approval", value = RunReply.IsApproval.class),
  @JsonSubTypes.Type(name = "done", value = RunReply.Done.class),
  @JsonSubTypes.Type(name = "refused", value = RunReply.Refused.class),
  @JsonSubTypes.Type(name = "call", value = RunReply.IsCall.class),
})
public sealed interface RunReply extends Sent {
  record Is(RunView run) implements RunReply {}

  record IsApproval(ApprovalView approval) implements RunReply {}

  record Done() implements RunReply {}

  record Refused(Refusal refusal) implements RunReply {}

  /**
   * The status of a model call or tool call. It is the reply to {@link RunCommand.Drive} and {@link
   * RunCommand.Follow}.
   *
   * @param call the id of the call's task execution
   * @param recalled whether the request repeated a call that the job already had
   * @param words the model output that the caller has not received yet
   * @param toolCall describes the call, if it is a call of an open job
   */
  record IsCall(
      long call,
      boolean recalled,
      String words,
      Optional<Outcome> outcome,
      Optional<RunView.WaitingFor> waitsFor,
      Optional<JobToolCallView> toolCall,
      Optional<JobDelivery> delivery)
      implements RunReply {

    /** Returns the lease of an action that a process may execute now. */
    public Optional<ActionLease> lease() {
      return toolCall.flatMap(JobToolCallView::lease);
    }

    /** Returns whether the call is an action that the caller's next request collects. */
    public boolean awaitsCaller() {
      return waitsFor.filter(it -> it.kind().equals(HoldReason.CALLER_RULE)).isPresent();
    }

    /** Returns the same status with the instructions for handing over the result. */
    public IsCall withDelivery(Optional<JobDelivery> instructions) {
      return new IsCall(call, recalled, words, outcome, waitsFor, toolCall, instructions);
    }
  }
}
