package io.signalbox.http.browser;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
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

  /** Answers a request without a route if it is the preflight request of a route for browsers. */
  public Optional<CompletionStage<HttpResponse>> preflight(
      HttpRequest request, Function<HttpRequest, ApiCall> router) {
    try {
      return request
          .getHeader("Access-Control-Request-Method")
          .filter(
              _ -> request.method().equals(HttpMethods.OPTIONS) && originOf(request).isPresent())
          .flatMap(it -> HttpMethods.lookup(it.value()))
          .map(it -> router.apply(request.withMethod(it)))
          .filter(it -> it.endpoint().acceptsBrowserTokens())
          .map(this::preflight);
    } catch (ProblemException noSuchRoute) {
      return Optional.empty();
    }
  }

  private CompletionStage<HttpResponse> preflight(ApiCall call) {
    BrowserGrant.Target target = BrowserTokenGuard.targetOf(call);
    String origin = originOf(call.request()).orElseThrow();
    String names =
        call.header("Access-Control-Request-Headers").orElse("Authorization, Content-Type");
    Map<String, String> headers =
        Map.of(
            "Access-Control-Allow-Methods",
            call.endpoint().method(),
            "Access-Control-Allow-Headers",
            names,
            "Access-Control-Max-Age",
            "600");
    var allowed = tokens.isAllowedInAnyTenant(target, origin);
    return allowed.thenApply(
        isAllowed -> {
          if (!isAllowed) {
            throw originRefusal(target);
          }
          return allow(origin, HttpResponse.create().withStatus(204))
              .addHeaders(ResponseRenderer.toHeaders(headers));
        });
  }

  /** Returns the response with the headers that let an allowed page read it. */
  public CompletionStage<HttpResponse> addHeaders(ApiCall call, HttpResponse response) {
    Optional<String> origin =
        call.endpoint().acceptsBrowserTokens() ? originOf(call.request()) : Optional.empty();
    if (origin.isEmpty()
        || !(BrowserTokenGuard.hasToken(call.request()) || response.status().intValue() == 401)
        || response.getHeader(ALLOW_ORIGIN).isPresent()) {
      return completedStage(response);
    }
    // Only a request that has passed the guard can succeed. An error may precede authentication.
    return response.status().isSuccess()
        ? completedStage(allow(origin.get(), response))
        : tokens
            .isAllowedInAnyTenant(BrowserTokenGuard.targetOf(call), origin.get())
            .exceptionally(_ -> false)
            .thenApply(isAllowed -> isAllowed ? allow(origin.get(), response) : response);
  }

  static Optional<String> originOf(HttpRequest request) {
    return request.getHeader("Origin").map(HttpHeader::value);
  }

  static ProblemException originRefusal(BrowserGrant.Target target) {
    String detail =
        "The origin of this page is not listed in browser.origins of the %s."
            .formatted(target.kind());
    return ProblemException.of(403, "not-allowed", detail).withCode(ErrorCode.ORIGIN_NOT_ALLOWED);
  }

  private static HttpResponse allow(String origin, HttpResponse response) {
    return response.addHeaders(
        ResponseRenderer.toHeaders(
            Map.of(ALLOW_ORIGIN, origin, "Access-Control-Expose-Headers", "*", "Vary", "Origin")));
  }
}
