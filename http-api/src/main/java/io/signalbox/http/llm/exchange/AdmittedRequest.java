package io.signalbox.http.llm.exchange;

import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.Map;
import java.util.Optional;

/**
 * A model request that its caller is allowed to make.
 *
 * @param threadName the client's name for its conversation
 * @param keepContent false if only metadata and digests may be stored
 */
public record AdmittedRequest(
    ClientRequest request,
    Form form,
    Optional<String> threadName,
    Map<String, String> tags,
    boolean keepContent) {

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
  }

  boolean isForAgent() {
    return request.model().startsWith(AGENT_PREFIX);
  }
}
