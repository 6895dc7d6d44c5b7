package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.ReplayMatch;

/**
 * A recorded answer to a model request.
 *
 * @param request the recorded request
 */
public record RecordedReply(
    int index, RecordedStep.ModelStep step, JsonNode request, ReplayMatch match) {
  /** The field of a reply's metadata that says how it was matched. */
  public static final String FIELD = "replayed";

  /** The model that the call log names for a recorded reply. */
  public static final String MODEL = "replay/recorded";
}
