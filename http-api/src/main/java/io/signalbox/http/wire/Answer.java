package io.signalbox.http.wire;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The response of a route: either a JSON document that can be stored and replayed, or a raw HTTP
 * response.
 */
public sealed interface Answer {

  /**
   * A JSON response.
   *
   * @param body the body, which is absent for a response without content
   * @param kept the body stored for idempotent replay instead, if the real one holds a secret that
   *     is returned only once
   */
  record Document(
      int status, Optional<JsonNode> body, Map<String, String> headers, Optional<JsonNode> kept)
      implements Answer {
    public Document {
      headers = Map.copyOf(headers);
    }

    public Document(int status, JsonNode body) {
      this(status, Optional.of(body), Map.of(), Optional.empty());
    }

    public Document withHeader(String name, String value) {
      Map<String, String> all = new LinkedHashMap<>(headers);
      all.put(name, value);
      return withHeaders(all);
    }

    public Document withHeaders(Map<String, String> all) {
      return new Document(status, body, all, kept);
    }

    public Document keeping(JsonNode instead) {
      return new Document(status, body, headers, Optional.of(instead));
    }
  }

  /** Any other response, such as a stream, a page or plain text. */
  record Other(HttpResponse response) implements Answer {}

  static Document ok(Object value) {
    return new Document(200, Json.tree(value));
  }

  static Document created(String location, Object value) {
    return new Document(201, Json.tree(value)).withHeader("Location", location);
  }

  static Document accepted(Object value) {
    return new Document(202, Json.tree(value));
  }

  static Document nothing() {
    return new Document(204, Optional.empty(), Map.of(), Optional.empty());
  }
}
