package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.http.RpcRedirects;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * Sends the HTTP requests of one connection, and follows the redirects that {@link RpcRedirects}
 * allows. After status 401, which means that nothing was done, it tries once with a new credential.
 */
record McpHttpClient(RequestSigner signer, ChallengeResponder challenges) {
  static final String EVENT_STREAM = "text/event-stream";

  private static final int MAX_ERROR_BODY_BYTES = 1 << 20;
  private static final int MAX_REDIRECTS = 3;

  /**
   * Checks the address, adds credentials and returns the client that has the right certificate. It
   * throws {@link UncheckedCallException}.
   */
  @FunctionalInterface
  interface RequestSigner {
    OutboundClient sign(HttpRequest.Builder request, String method, URI target);
  }

  /** Answers a 401 or 403 response. It may block, and it throws {@link UncheckedCallException}. */
  @FunctionalInterface
  interface ChallengeResponder {
    /** Returns the Authorization header for another attempt, or empty if none would help. */
    Optional<String> respond(HttpResponse<?> refusal, boolean mayRetry);
  }

  static HttpRequest.Builder post(URI target, JsonNode message) {
    return HttpRequest.newBuilder(target)
        .header("Content-Type", "application/json")
        .header("Accept", "application/json, " + EVENT_STREAM)
        .POST(HttpRequest.BodyPublishers.ofString(message.toString()));
  }

  static boolean isEventStream(HttpResponse<?> response) {
    String type = response.headers().firstValue("Content-Type").orElse("").toLowerCase(Locale.ROOT);
    return type.startsWith(EVENT_STREAM);
  }

  /**
   * Returns a successful response, whose body the caller must close, or throws {@link
   * McpHttpException}.
   *
   * @param inSession whether the request names a session
   */
  HttpResponse<InputStream> send(HttpRequest.Builder builder, boolean inSession)
      throws IOException, InterruptedException {
    HttpRequest unsigned = builder.build();
    OutboundClient delegate = signer.sign(builder, unsigned.method(), unsigned.uri());
    int redirects = 0;
    boolean mayAuthorize = true;
    while (true) {
      HttpRequest request = builder.build();
      var response = delegate.send(request, HttpResponse.BodyHandlers.ofInputStream());
      int status = response.statusCode();
      if (status / 100 == 2) {
        return response;
      }
      Optional<URI> location = RpcRedirects.location(request.uri(), status, response.headers());
      McpHttpException rejection = readRejection(response, location, inSession);
      Optional<URI> target =
          location.flatMap(it -> RpcRedirects.target(request.method(), request.uri(), status, it));
      if (target.isPresent() && redirects++ < MAX_REDIRECTS) {
        builder.uri(target.get());
      } else if (status == 401 || status == 403) {
        boolean mayRetry = status == 401 && mayAuthorize;
        mayAuthorize = false;
        builder.setHeader(
            "Authorization", challenges.respond(response, mayRetry).orElseThrow(() -> rejection));
      } else {
        throw rejection;
      }
    }
  }

  private static McpHttpException readRejection(
      HttpResponse<InputStream> response, Optional<URI> location, boolean inSession)
      throws IOException {
    try (InputStream body = response.body()) {
      String text = new String(body.readNBytes(MAX_ERROR_BODY_BYTES), StandardCharsets.UTF_8);
      boolean authorized = response.request().headers().firstValue("Authorization").isPresent();
      var sent = new McpHttpException.SentMessage(inSession, authorized);
      String message = location.map(RpcRedirects::describe).orElse(text);
      return new McpHttpException(response.statusCode(), sent, response.headers(), message);
    }
  }
}
