package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Sent;
import java.util.Optional;

/** A run's answer to a command. */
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
   * How a call stands.
   *
   * @param recalled whether the job had it before this request
   * @param words of its model that the asker has not heard
   */
  record IsCall(
      long call,
      boolean recalled,
      String words,
      Optional<Outcome> outcome,
      Optional<RunView.WaitingFor> waitsFor)
      implements RunReply {}
}
