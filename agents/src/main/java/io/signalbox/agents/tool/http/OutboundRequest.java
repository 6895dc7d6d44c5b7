package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * An outbound HTTP request.
 *
 * @param classifier what the request may have changed on the server once it is sent
 * @param identity the client certificate to present
 */
public record OutboundRequest(
    String method,
    URI uri,
    Map<String, List<String>> headers,
    Optional<ByteString> body,
    OutcomeClassifier classifier,
    Optional<TlsIdentity> identity) {
  public OutboundRequest {
    headers = Map.copyOf(headers);
  }

  /** Creates a request without a client certificate. */
  public OutboundRequest(
      String method,
      URI uri,
      Map<String, List<String>> headers,
      Optional<ByteString> body,
      OutcomeClassifier classifier) {
    this(method, uri, headers, body, classifier, Optional.empty());
  }

  /** Creates a request that does not belong to a call of a run. */
  public OutboundRequest(
      String method,
      URI uri,
      Map<String, List<String>> headers,
      Optional<ByteString> body,
      boolean writes) {
    this(method, uri, headers, body, writes ? OutcomeClassifier.WRITE : OutcomeClassifier.READ);
  }

  /** Returns a copy with the header added or replaced. */
  public OutboundRequest withHeader(String header, String value) {
    var updated = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    updated.putAll(headers);
    updated.put(header, List.of(value));
    return new OutboundRequest(method, uri, updated, body, classifier, identity);
  }

  /** Returns a copy that is sent over a connection with this client certificate. */
  public OutboundRequest presenting(TlsIdentity client) {
    return new OutboundRequest(method, uri, headers, body, classifier, Optional.of(client));
  }

  public static OutboundRequest get(URI uri, Map<String, List<String>> headers) {
    return new OutboundRequest("GET", uri, headers, Optional.empty(), OutcomeClassifier.READ);
  }

  /** Returns a POST of JSON whose lost response is an ordinary failure. */
  public static OutboundRequest postJson(URI uri, String accept, JsonNode body) {
    var headers = Map.of("Accept", List.of(accept), "Content-Type", List.of("application/json"));
    return new OutboundRequest(
        "POST", uri, headers, Optional.of(HttpRequestEncoder.json(body)), false);
  }
}
