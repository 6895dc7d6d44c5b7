package io.signalbox.protocol.recording;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A call that waited while its session answered another message, or that still waited when it was
 * recorded. The field {@code waits} of a recording's input lists them in the order of their ends.
 *
 * @param waitId the part of the id by which a model can name the call
 * @param kind what the call waited for, as the session names it
 * @param step the index of the call; absent if the recording lacks it, or if it was already sent
 * @param from the number of recorded messages that had begun when the wait began
 * @param until the number of recorded messages that had begun when the wait ended
 */
public record RecordedWait(
    String waitId,
    String tool,
    @JsonProperty("for") String kind,
    Optional<Integer> step,
    int from,
    int until,
    End end) {

  public static final String FIELD = "waits";

  public RecordedWait {
    Stream.of(waitId, tool, kind, end).forEach(Objects::requireNonNull);
  }

  /** How a wait ended. */
  public enum End {
    /** It was decided or answered, or has expired. */
    @JsonProperty("decided")
    DECIDED,
    /** A caller withdrew the call. */
    @JsonProperty("withdrawn")
    WITHDRAWN,
    /** The model of a later turn withdrew the call. */
    @JsonProperty("withdrawnByModel")
    WITHDRAWN_BY_MODEL,
    /** The call still waited. */
    @JsonProperty("open")
    OPEN
  }

  /** Returns the waits of a recording. */
  public static List<RecordedWait> in(Recording recording) {
    JsonNode waits = recording.input().path(FIELD);
    var objects = waits.valueStream().filter(JsonNode::isObject);
    return objects.map(it -> Json.fromTree(it, RecordedWait.class)).toList();
  }

  /** Returns whether the recording has both the call and a message that overtook it. */
  public boolean spansMessage() {
    return step.isPresent() && until > from;
  }

  /** Warns about a wait that no replay can repeat. The text holds no content of the recording. */
  public static Optional<String> findWarning(Recording recording) {
    return in(recording).stream()
        .filter(it -> it.end == End.OPEN || !it.spansMessage())
        .findFirst()
        .map(
            it ->
                it.end == End.OPEN
                    ? "A call still waits, so the verdict of this case is never same. Save the session again when the wait has ended."
                    : "A call waited while another message was answered, and a replay cannot repeat that wait, so the verdict of this case is never same. If the case is a single run, save its whole session.");
  }
}
