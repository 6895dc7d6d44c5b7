package io.signalbox.http.browser;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Lets the pages of an agent's or a crew's origins read the responses of its routes for browsers.
 * It never allows cookies, and a page cannot read the response to a request with an API key.
 */
public record CorsPolicy(BrowserTokens tokens) {
  private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

  /** Returns the request that a preflight request announces. */
  public static Optional<HttpRequest> announcedBy(HttpRequest request) {
    return request.method().equals(HttpMethods.OPTIONS) && originOf(request).isPresent()
        ? request
            .getHeader("Access-Control-Request-Method")
            .flatMap(it -> HttpMethods.lookup(it.value()))
            .map(request::withMethod)
        : Optional.empty();
  }

  /** Answers the preflight request for an endpoint for browsers. */
  public CompletionStage<HttpResponse> preflight(
      HttpRequest request, HttpEndpoint endpoint, Map<String, String> path) {
    BrowserGrant.Target target = BrowserTokenGuard.targetOf(endpoint, path);
    String origin = originOf(request).orElseThrow();
    Map<String, String> headers =
        Map.of(
            "Access-Control-Allow-Methods", endpoint.method(),
            "Access-Control-Allow-Headers",
                request
                    .getHeader("Access-Control-Request-Headers")
                    .map(HttpHeader::value)
                    .orElse("Authorization, Content-Type"),
            "Access-Control-Max-Age", "600");
    return tokens
        .isAllowedInAnyTenant(target, origin)
        .thenApply(
            isAllowed -> {
              if (!isAllowed) {
                throw originRefusal(target);
              }
              return allow(origin, HttpResponse.create().withStatus(204))
                  .addHeaders(ResponseRenderer.toHeaders(headers));
            });
  }

  /** Returns the response with the headers that let an allowed page read it. */
  public CompletionStage<HttpResponse> addHeaders(
      HttpRequest request, HttpEndpoint endpoint, Map<String, String> path, HttpResponse response) {
    Optional<String> origin = originOf(request);
    if (origin.isEmpty()
        || !(BrowserTokenGuard.hasToken(request) || response.status().intValue() == 401)
        || response.getHeader(ALLOW_ORIGIN).isPresent()) {
      return completedStage(response);
    }
    // Only a request that has passed the guard can succeed. An error may precede authentication.
    return response.status().isSuccess()
        ? completedStage(allow(origin.get(), response))
        : tokens
            .isAllowedInAnyTenant(BrowserTokenGuard.targetOf(endpoint, path), origin.get())
            .exceptionally(_ -> false)
            .thenApply(isAllowed -> isAllowed ? allow(origin.get(), response) : response);
  }

  static Optional<String> originOf(HttpRequest request) {
    return request.getHeader("Origin").map(HttpHeader::value);
  }

  static ProblemException originRefusal(BrowserGrant.Target target) {
    return ProblemException.of(
            403,
            "not-allowed",
            "The origin of this page is not listed in browser.origins of the %s."
                .formatted(target.kind()))
        .withCode(ErrorCode.ORIGIN_NOT_ALLOWED);
  }

  private static HttpResponse allow(String origin, HttpResponse response) {
    return response.addHeaders(
        ResponseRenderer.toHeaders(
            Map.of(ALLOW_ORIGIN, origin, "Access-Control-Expose-Headers", "*", "Vary", "Origin")));
  }
}
