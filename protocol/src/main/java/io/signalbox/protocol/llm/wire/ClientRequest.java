package io.signalbox.protocol.llm.wire;

import io.signalbox.protocol.llm.ModelApi;
import java.util.Map;

/**
 * A model request as its client sent it.
 *
 * @param model the model, route or agent as the client named it
 * @param headers the headers that a provider of the same API gets, by their names in lower case;
 *     they never include credentials
 */
public record ClientRequest(
    ModelApi api, String model, boolean stream, RawJson body, Map<String, String> headers) {
  public ClientRequest {
    headers = Map.copyOf(headers);
  }

  /** Returns the same request with another body. */
  public ClientRequest withBody(RawJson other) {
    return new ClientRequest(api, model, stream, other, headers);
  }
}
