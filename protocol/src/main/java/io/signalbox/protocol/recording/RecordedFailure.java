package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import java.util.Optional;

/**
 * How a recorded message to an agent ended without a reply. It is the field {@code failure} of the
 * message. A trial goes on after such a message, as the session did.
 *
 * @param cause {@link #OUTAGE}, {@link #INTERRUPTION} or {@link #AGENT}
 * @param afterReplies the number of the model's replies on which the agent had acted
 */
public record RecordedFailure(String cause, int afterReplies) {
  public static final String FIELD = "failure";

  /** The model was unavailable, or a budget refused the call. */
  public static final String OUTAGE = "outage";

  /** The message was cancelled or interrupted, or was still in progress. */
  public static final String INTERRUPTION = "interruption";

  /** The agent itself failed, as by reaching a limit or by giving an invalid reply. */
  public static final String AGENT = "agent";

  /** Reads the failure of a message in the input of a recording or a case. */
  public static Optional<RecordedFailure> in(JsonNode message) {
    return Optional.of(message.path(FIELD))
        .filter(JsonNode::isObject)
        .map(it -> new RecordedFailure(it.path("cause").asText(), it.path("afterReplies").asInt()));
  }

  /** Notes in the input of a recording that its workflow or crew ended with this error. */
  public static void markRun(ObjectNode input, ErrorCode code) {
    input.putObject(FIELD).put("code", code.id());
  }

  /** Returns the code of the error with which a recorded workflow or crew ended. */
  public static Optional<String> codeOfRun(Recording recording) {
    return Optional.ofNullable(recording.input().path(FIELD).path("code").textValue());
  }

  /**
   * Returns whether a replay of a workflow or crew that ends with this error ends as its recording
   * did. A model call that failed has no reply that the recording could give.
   */
  public static boolean isRepeated(Recording recording, ErrorCode code) {
    boolean lacksReply =
        code == ErrorCode.NOT_RECORDED
            && recording.modelSteps().anyMatch(it -> it.response().isEmpty());
    return codeOfRun(recording).filter(it -> lacksReply || it.equals(code.id())).isPresent();
  }

  /** Returns whether no agent could have avoided the failure, so that every trial repeats it. */
  public boolean cameFromOutside() {
    return cause.equals(OUTAGE) || cause.equals(INTERRUPTION);
  }
}
