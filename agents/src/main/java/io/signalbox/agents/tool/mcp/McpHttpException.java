package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.Optional;

/**
 * Thrown when an MCP server answers a message with an HTTP status other than 2xx. It keeps the
 * details of the response.
 */
final class McpHttpException extends RuntimeException {
  private final int status;
  private final String serverMessage;
  private final transient SentMessage sent;
  private final transient HttpHeaders headers;
  private final transient JsonNode body;

  /**
   * The facts about the rejected message.
   *
   * @param inSession whether it belonged to a session
   * @param authorized whether it had an Authorization header
   */
  record SentMessage(boolean inSession, boolean authorized) {}

  /** Parses the server's response. */
  McpHttpException(int status, SentMessage sent, HttpHeaders headers, String body) {
    super(
        "HTTP " + status + (serverMessage(body).isEmpty() ? "" : ": " + serverMessage(body)),
        null,
        false,
        false);
    this.serverMessage = serverMessage(body);
    this.status = status;
    this.sent = sent;
    this.headers = headers;
    this.body = parseJson(body);
  }

  int status() {
    return status;
  }

  /** Returns the message from the response body. */
  String serverMessage() {
    return serverMessage;
  }

  Optional<Duration> retryAfter() {
    return headers
        .firstValue("Retry-After")
        .flatMap(it -> RetryAfterHeader.parse(it, NodeClock.now()));
  }

  /** Returns the JSON-RPC error, if the body contains one. */
  Optional<JsonNode> error() {
    return Optional.of(body.path("error")).filter(it -> it.path("code").isInt());
  }

  SentMessage sent() {
    return sent;
  }

  /**
   * Returns whether the server rejected the session and not the request. The specification
   * prescribes 404 for this. Some servers use 400, with no error for the request itself.
   */
  boolean isSessionExpired() {
    boolean concernsRequest = error().isPresent() && body.hasNonNull("id");
    return sent.inSession() && (status == 404 || (status == 400 && !concernsRequest));
  }

  /** Returns whether the response may concern either the session or the request. */
  boolean maySessionBeExpired() {
    return sent.inSession()
        && status == 400
        && !isSessionExpired()
        && body.at("/error/code").asInt() != McpRpcException.METHOD_NOT_FOUND;
  }

  /** Returns the exception for a response that has turned out to concern the session. */
  McpHttpException asSessionExpired() {
    return new McpHttpException(status, sent, headers, serverMessage);
  }

  private static String serverMessage(String body) {
    JsonNode json = parseJson(body);
    String message =
        json.at("/error/message")
            .asText(json.path("error_description").asText(json.path("message").asText("")));
    String plain =
        message.isEmpty() && json.isMissingNode() ? body.replaceAll("<[^>]*>", " ") : message;
    return ErrorExcerpt.of(plain.replaceAll("\\s+", " "));
  }

  private static JsonNode parseJson(String body) {
    return UntrustedJson.parse(body).orElse(MissingNode.getInstance());
  }
}
