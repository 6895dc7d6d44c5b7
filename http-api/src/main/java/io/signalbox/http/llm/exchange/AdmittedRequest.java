package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.thread.ThreadStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * A model request that its caller is allowed to make.
 *
 * @param threadName the client's name for its conversation
 * @param keepContent false if only metadata and digests may be stored
 * @param replacedResponseId the {@code previous_response_id} that was replaced with its content
 * @param dropped the fields that were removed from the request and have no effect
 */
public record AdmittedRequest(
    ClientRequest request,
    Form form,
    Optional<String> threadName,
    Map<String, String> tags,
    boolean keepContent,
    Optional<String> replacedResponseId,
    List<String> dropped) {

  /** The prefix of a model name that stands for one of the gateway's agents. */
  public static final String AGENT_PREFIX = "agent:";

  /** What the client expects in return. */
  public enum Form {
    /** The model's response. */
    RESPONSE,
    /** The model's response as the only element of a JSON array. */
    RESPONSE_IN_ARRAY,
    /** The number of tokens in the request. */
    TOKEN_COUNT
  }

  public AdmittedRequest {
    tags = Map.copyOf(tags);
    dropped = List.copyOf(dropped);
  }

  AdmittedRequest withRequest(ClientRequest other) {
    return new AdmittedRequest(
        other, form, threadName, tags, keepContent, replacedResponseId, dropped);
  }

  ThreadStore.Submission toSubmission(RunId run, Owner owner) {
    return new ThreadStore.Submission(run, owner, threadName, request, keepContent);
  }

  boolean isForAgent() {
    return request.model().startsWith(AGENT_PREFIX);
  }

  /** Returns whether the response may be audio or plain text, which nothing may precede. */
  boolean mayGetMedia() {
    return !request.stream()
        && PassThroughEndpoint.of(request.api()).filter(it -> it.output().mayBeMedia()).isPresent();
  }

  /** Gives a response that is not streamed the form that the client expects. */
  ByteString frame(ByteString response) {
    if (form == Form.RESPONSE_IN_ARRAY) {
      return ByteString.fromString("[").concat(response).concat(ByteString.fromString("]"));
    }
    if (replacedResponseId.isEmpty() || request.stream()) {
      return response;
    }
    RawJson body = RawJson.scan(response.toArrayUnsafe());
    TextNode id = TextNode.valueOf(replacedResponseId.get());
    return ByteString.fromArrayUnsafe(body.with("previous_response_id", id).bytes());
  }
}
