package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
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

  /**
   * Returns the failure of the last model call, after which an agent had no reply to go on with.
   */
  public static Optional<Outcome.Failed> ofLastModelCall(Recording recording) {
    var outcome =
        recording.modelSteps().reduce((_, last) -> last).flatMap(RecordedStep.ModelStep::outcome);
    return outcome.filter(Outcome.Failed.class::isInstance).map(Outcome.Failed.class::cast);
  }

  /**
   * Warns that the recorded work ended with a failure, which a case then treats as the expected
   * behaviour. The text holds no content of the recording.
   */
  public static Optional<String> findWarning(Recording recording) {
    JsonNode messages = recording.input().path("messages");
    // Every trial of the agent ends such a message at the same point.
    if (in(messages.path(messages.size() - 1))
        .filter(RecordedFailure::cameFromOutside)
        .isPresent()) {
      return Optional.empty();
    }
    return ofLastModelCall(recording)
        .map(it -> "The last model call of the recording failed with " + it.errorCode().id())
        .or(() -> codeOfRun(recording).map(it -> "The recorded run failed with " + it))
        .map(
            it ->
                it
                    + ", so an agent that completes the work can fail this case. Delete the case unless it should test that failure.");
  }

  /** Returns whether no agent could have avoided the failure, so that every trial repeats it. */
  public boolean cameFromOutside() {
    return cause.equals(OUTAGE) || cause.equals(INTERRUPTION);
  }
}
