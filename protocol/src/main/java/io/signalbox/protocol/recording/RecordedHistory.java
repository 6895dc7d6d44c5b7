package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * What an agent's session remembered before the first message of a recording. It is the field
 * {@code history} of the recording's input.
 *
 * @param conversation the turns and the summary that the model was shown, in the form of a
 *     session's checkpoint and without references to blobs
 * @param remoteReply the metadata of a remote agent's last reply, which names its context and task
 * @param withheld why the recording lacks the history, although the session had one
 */
public record RecordedHistory(
    Optional<JsonNode> conversation, Optional<JsonNode> remoteReply, Optional<String> withheld) {
  public static final String FIELD = "history";

  /** Reads the history from the input of a recording. */
  public static Optional<RecordedHistory> in(JsonNode input) {
    return Optional.ofNullable(input.get(FIELD))
        .map(
            it ->
                new RecordedHistory(
                    Optional.ofNullable(it.get("conversation")),
                    Optional.ofNullable(it.get("remoteReply")),
                    Optional.ofNullable(it.path("withheld").textValue())));
  }

  /** Returns whether the input of a recording has content from before its first message. */
  public static boolean hasContent(JsonNode input) {
    return in(input).flatMap(RecordedHistory::conversation).isPresent();
  }

  public static RecordedHistory withheld(String cause) {
    return new RecordedHistory(Optional.empty(), Optional.empty(), Optional.of(cause));
  }
}
