package io.signalbox.engine.policy.tenant;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.run.SecretMarker;
import java.util.List;
import java.util.stream.Stream;

/** Finds the secrets in the arguments of a task's own request. */
public final class CallSecrets {
  private CallSecrets() {}

  /**
   * Returns the names of the secrets that an HTTP, OpenAPI or A2A call with these arguments sends.
   */
  public static List<String> namesIn(JsonNode arguments) {
    Stream<String> marked =
        arguments
            .at("/secrets/names")
            .valueStream()
            .map(JsonNode::asText)
            .filter(it -> !it.equals(SecretMarker.AUTHORIZATION))
            .map(it -> SecretMarker.of(it, "").secret());
    Stream<String> named =
        UpstreamAccess.ofCall(arguments)
            .flatMap(
                it ->
                    Stream.concat(
                        it.authentication().stream().flatMap(JsonNode::valueStream),
                        it.tls().stream()))
            .flatMap(it -> Stream.ofNullable(it.path("use").textValue()));
    return Stream.concat(marked, named).toList();
  }
}
