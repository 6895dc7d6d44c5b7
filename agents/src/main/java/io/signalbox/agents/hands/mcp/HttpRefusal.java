package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.agents.hands.kit.Shortened;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.Optional;

/**
 * Thrown when an MCP server answers a message with an HTTP status other than 2xx. It keeps the
 * details of the response.
 */
final class HttpRefusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String words;
  private final boolean inSession;
  private final transient Optional<Duration> retryAfter;
  private final transient JsonNode body;

  /**
   * Parses the server's response.
   *
   * @param inSession whether the message had a session id
   */
  HttpRefusal(int status, boolean inSession, Optional<Duration> retryAfter, String body) {
    super("HTTP " + status + (words(body).isEmpty() ? "" : ": " + words(body)), null, false, false);
    this.words = words(body);
    this.status = status;
    this.inSession = inSession;
    this.retryAfter = retryAfter;
    this.body = tree(body);
  }

  int status() {
    return status;
  }

  /** Returns the message from the response body. */
  String words() {
    return words;
  }

  Optional<Duration> retryAfter() {
    return retryAfter;
  }

  /** Returns the JSON-RPC error, if the body contains one. */
  Optional<JsonNode> error() {
    return Optional.of(body.path("error")).filter(it -> it.path("code").isInt());
  }

  /**
   * Returns whether the server rejected the session and not the request. The status is then 404, or
   * 400 for some servers, and the body has no error for the request itself.
   */
  boolean isForgotten() {
    boolean ofRequest = error().isPresent() && !body.path("id").isNull() && body.has("id");
    return inSession && (status == 404 || status == 400) && !ofRequest;
  }

  private static String words(String body) {
    JsonNode tree = tree(body);
    String said =
        tree.at("/error/message")
            .asText(tree.path("error_description").asText(tree.path("message").asText("")));
    String plain = said.isEmpty() && tree.isMissingNode() ? body.replaceAll("<[^>]*>", " ") : said;
    return Shortened.of(plain.replaceAll("\\s+", " "));
  }

  private static JsonNode tree(String body) {
    try {
      return Json.MAPPER.readTree(body);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance();
    }
  }
}
