package io.signalbox.boot.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunReply;
import java.util.Optional;

/**
 * The answer to a tool request: a result, or else the call that is not done yet.
 *
 * @param replayed present if the answer said that it belongs to an earlier call
 * @param mayRepeat whether the result said that an equal call was made earlier
 */
record SimulatedAnswer(
    long call, Optional<String> text, Optional<JobDelivery.Notice> replayed, boolean mayRepeat) {
  static SimulatedAnswer of(RunReply.IsCall settled, Optional<JobDelivery.Notice> replayed) {
    return new SimulatedAnswer(
        settled.call(),
        Optional.of(result(settled).asText()),
        replayed,
        settled.toolCall().orElseThrow().mayRepeat());
  }

  String inTranscript() {
    return (replayed.filter(it -> it != JobDelivery.Notice.METADATA).isPresent()
            ? JobDelivery.REPEATED + "\n"
            : "")
        + text.orElseThrow()
        + (mayRepeat ? "\n" + JobDelivery.MAY_REPEAT : "");
  }

  static JsonNode result(RunReply.IsCall call) {
    return ((Outcome.Succeeded) call.outcome().orElseThrow()).result();
  }
}
