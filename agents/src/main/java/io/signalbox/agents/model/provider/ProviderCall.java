package io.signalbox.agents.model.provider;

import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.Map;
import java.util.Optional;

/**
 * One attempt to have a model answer a client's request.
 *
 * @param identity identifies the response if it is translated
 * @param live receives the events that may be sent before the outcome is journalled; absent if the
 *     whole response must be held back
 */
public record ProviderCall(
    String tenant,
    Deployment deployment,
    ClientRequest request,
    ResponseIdentity identity,
    ModelTimeouts timeouts,
    Optional<LiveReceiver> live) {

  /** Returns the model as {@code provider/model}. */
  public String model() {
    return deployment.target().model();
  }

  /** Returns a call that is no conversation with the fields that its route adds. */
  ProviderCall withParameters() {
    var body =
        request.api() == ModelApi.EMBEDDINGS
            ? deployment.parameters().addProviderFields(request.body())
            : deployment.parameters().addAll(request.body());
    return new ProviderCall(tenant, deployment, request.withBody(body), identity, timeouts, live);
  }

  /** Receives a stream on the calling thread, in the client's API. */
  public interface LiveReceiver {
    /** Receives the response headers for the client, once and before the first events. */
    void open(Map<String, String> headers);

    /** Receives whole events, and blocks while the client is too slow. It keeps the array. */
    void send(byte[] events);

    /** Returns whether the stream must not begin before its first output, as a ping would do. */
    default boolean waitsForOutput() {
      return false;
    }
  }
}
