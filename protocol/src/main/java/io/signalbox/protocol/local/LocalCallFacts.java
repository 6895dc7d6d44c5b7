package io.signalbox.protocol.local;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.encryption.ErasableContent;
import java.util.Optional;

/**
 * Marks a run's event as being about a local tool call. The history and the audit log show its
 * fields beside those of the event, with {@code local: true}.
 *
 * @param callId the id that the client sees
 * @param modelCall the task execution of the model call whose reply or request had the call
 * @param hash the hash of the whole arguments or, for a result, the digest of its content
 * @param omitted why the event lacks the whole arguments: {@value #NOT_KEPT}, {@value #SHORTENED}
 *     or {@value #UNREADABLE}
 * @param isError for a result, whether the client marked it as an error
 * @param reviewed whether the event changes an earlier decision on the same call
 * @param toolNamespace the group of tools that the call names beside its tool
 */
public record LocalCallFacts(
    String callId,
    long modelCall,
    String hash,
    @ErasableContent.Elements Optional<String> workingDirectory,
    Optional<String> omitted,
    Optional<Boolean> isError,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean reviewed,
    Optional<String> toolNamespace) {

  /** The verdict of the event that records a result. */
  public static final String REPORTED = "reported";

  /** The {@code settledBy} value of an event that only changes the decisions in a result. */
  public static final String SETTLED_BY = "local-calls";

  /** The caller asked that no content be kept. */
  public static final String NOT_KEPT = "not-kept";

  /** The arguments are too large, so the event has their beginning. */
  public static final String SHORTENED = "shortened";

  /** The arguments could not be parsed, so the event has the beginning of their text. */
  public static final String UNREADABLE = "unreadable";

  /** Moves the facts in an event's JSON to its top level. Any other event is left unchanged. */
  public static ObjectNode flatten(ObjectNode event) {
    if (event.get("local") instanceof ObjectNode facts) {
      event.remove("session");
      event.setAll(facts);
      event.put("local", true).put("reportedBy", "client");
    }
    return event;
  }
}
