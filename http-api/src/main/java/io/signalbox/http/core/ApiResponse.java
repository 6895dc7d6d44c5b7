package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;

/**
 * The response of a route: either a JSON document that can be stored and replayed, or a raw HTTP
 * response.
 */
public sealed interface ApiResponse {

  /**
   * A JSON response.
   *
   * @param body the body, which is absent for a response without content
   * @param kept the body stored for idempotent replay instead, if the real one holds a secret that
   *     is returned only once
   */
  record JsonResponse(
      int status, Optional<JsonNode> body, Map<String, String> headers, Optional<JsonNode> kept)
      implements ApiResponse {
    public JsonResponse {
      headers = Map.copyOf(headers);
    }

    public JsonResponse(int status, JsonNode body) {
      this(status, Optional.of(body), Map.of(), Optional.empty());
    }

    public JsonResponse withHeader(String name, String value) {
      Map<String, String> newHeaders = new LinkedHashMap<>(headers);
      newHeaders.put(name, value);
      return withHeaders(newHeaders);
    }

    /** Names the version of the resource in the response. */
    public JsonResponse withEtag(String tag) {
      return withHeader("ETag", tag);
    }

    /**
     * Adds the tags of a page's items, by name. They are not in the items, because a client may
     * send an item back as a definition.
     */
    public <T> JsonResponse withEtags(
        List<T> items, Function<T, String> name, Function<T, String> tag) {
      ObjectNode page = objectBody().orElseThrow();
      items.forEach(it -> page.withObjectProperty("etags").put(name.apply(it), tag.apply(it)));
      return this;
    }

    public JsonResponse withHeaders(Map<String, String> newHeaders) {
      return new JsonResponse(status, body, newHeaders, kept);
    }

    public JsonResponse withBody(JsonNode other) {
      return new JsonResponse(status, Optional.of(other), headers, kept);
    }

    public JsonResponse withReplayBody(JsonNode replacement) {
      return new JsonResponse(status, body, headers, Optional.of(replacement));
    }
  }

  /** Any other response, such as a stream, a page or plain text. */
  record RawResponse(HttpResponse response) implements ApiResponse {
    /** Returns a copy with further headers. */
    public RawResponse withHeaders(Map<String, String> headers) {
      return new RawResponse(response.addHeaders(ResponseRenderer.toHeaders(headers)));
    }
  }

  /** Returns the body if it is a JSON object. A route may add fields to it before it is sent. */
  default Optional<ObjectNode> objectBody() {
    return this instanceof JsonResponse json
        ? json.body().filter(JsonNode::isObject).map(ObjectNode.class::cast)
        : Optional.empty();
  }

  static JsonResponse ok(Object value) {
    return new JsonResponse(200, Json.tree(value));
  }

  static JsonResponse created(String location, Object value) {
    return new JsonResponse(201, Json.tree(value)).withHeader("Location", location);
  }

  static JsonResponse accepted(Object value) {
    return new JsonResponse(202, Json.tree(value));
  }

  static JsonResponse noContent() {
    return new JsonResponse(204, Optional.empty(), Map.of(), Optional.empty());
  }

  /** Returns JSON that no filter changes and that is never stored for an idempotency key. */
  static RawResponse rawJson(int status, Object body) {
    var response = HttpResponse.create().withStatus(status);
    return new RawResponse(
        response.withEntity(ContentTypes.APPLICATION_JSON, ResponseRenderer.toJsonBytes(body)));
  }

  static RawResponse redirect(String location) {
    return new RawResponse(HttpResponse.create().withStatus(303))
        .withHeaders(Map.of("Location", location));
  }

  static RawResponse csv(String text) {
    return new RawResponse(HttpResponse.create().withEntity(ContentTypes.TEXT_CSV_UTF8, text));
  }

  static RawResponse xml(String document) {
    return new RawResponse(
        HttpResponse.create()
            .withEntity(MediaTypes.APPLICATION_XML.toContentType(HttpCharsets.UTF_8), document));
  }
}
