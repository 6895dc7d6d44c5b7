package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.blob.BlobExternalizer;
import java.util.Optional;

/**
 * A tool call that a run holds, as a session sees it. If the call is that of an agent which the
 * session's agent has asked or handed off to, it is a wait of both sessions.
 *
 * @param key the key of the session's message
 * @param callId the session's own call, which has several waits if another agent's calls are held
 * @param waitId identifies the wait and reveals nothing; a call that waits again gets another
 * @param tool the tool of the held call
 * @param run the id of the run that holds the call and decides about it
 * @param arguments the arguments with which the call will run, if the sender answers the wait, and
 *     otherwise the {@link #bounded} ones that were requested
 * @param sent whether the call may already have taken effect, so that it cannot be withdrawn
 * @param steered the {@link SteeredValue}s that a confirmation asks about
 */
public record SessionWait(
    String key,
    String callId,
    String waitId,
    String tool,
    @JsonProperty("for") Kind kind,
    Optional<String> approvalId,
    String run,
    Optional<JsonNode> arguments,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean sent,
    Optional<JsonNode> steered) {
  private static final int SUBJECT_LENGTH = 17;
  private static final int MAX_VALUE_LENGTH = 2_000;

  /** Returns the value, or an object with an excerpt if it is too large for a card. */
  public static JsonNode bounded(JsonNode value) {
    JsonNode inline =
        BlobExternalizer.resolve(value, it -> TextNode.valueOf("[" + it.bytes() + " bytes]"));
    String text = inline.toString();
    if (text.length() <= MAX_VALUE_LENGTH && !value.isPojo()) {
      return inline;
    }
    int length = Math.min(text.codePointCount(0, text.length()), MAX_VALUE_LENGTH);
    return Json.object().put("excerpt", text.substring(0, text.offsetByCodePoints(0, length)));
  }

  /** Returns the beginning of a wait's id, which all waits of one held call share. */
  public static String subjectOf(String waitId) {
    return waitId.substring(0, Math.min(SUBJECT_LENGTH, waitId.length()));
  }

  /** Returns the subject of the waits of a run's call with this id. */
  public static String subjectOf(RunId run, long call) {
    return subjectOf("w" + Sha256.hexOfLines(run.text(), "" + call));
  }

  /** Identifies the held call, which may wait for one thing after another. */
  public String subject() {
    return subjectOf(waitId);
  }

  /** What a call waits for. */
  public enum Kind {
    /** A decision by staff. */
    @JsonProperty("approval")
    APPROVAL,
    /** The end user's confirmation. */
    @JsonProperty("confirmation")
    CONFIRMATION,
    /** The result of a tool that the end user's client runs. */
    @JsonProperty("client")
    CLIENT,
    /** An earlier write, a connected account, the end of a freeze, or capacity under a limit. */
    @JsonProperty("other")
    OTHER;

    /** Returns whether the sender of the message answers this wait. */
    public boolean isForSender() {
      return this == CONFIRMATION || this == CLIENT;
    }
  }

  /** Returns this wait as a wait of the call that led to it. */
  public SessionWait under(String messageKey, String call) {
    return new SessionWait(
        messageKey, call, waitId, tool, kind, approvalId, run, arguments, sent, steered);
  }
}
