package io.signalbox.http;

import io.signalbox.http.browser.CorsPolicy;
import io.signalbox.http.core.ProblemException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Applies the {@link CorsPolicy} to the routes that accept browser tokens, and to no others. */
record CorsFilter(RequestRouter router, CorsPolicy policy) {

  /** Answers a request without a route if it is a preflight request, and otherwise fails. */
  CompletionStage<HttpResponse> preflightOrFail(HttpRequest request, RuntimeException noRoute) {
    return findAnnounced(request)
        .filter(it -> it.endpoint().acceptsBrowserTokens())
        .map(it -> policy.preflight(request, it.endpoint(), it.path()))
        .orElseGet(() -> CompletableFuture.failedStage(noRoute));
  }

  CompletionStage<HttpResponse> addHeaders(
      HttpRequest request, RequestRouter.Match match, HttpResponse response) {
    return match.endpoint().acceptsBrowserTokens()
        ? policy.addHeaders(request, match.endpoint(), match.path(), response)
        : CompletableFuture.completedStage(response);
  }

  private Optional<RequestRouter.Match> findAnnounced(HttpRequest request) {
    try {
      return CorsPolicy.announcedBy(request).map(router::find);
    } catch (ProblemException noSuchRoute) {
      return Optional.empty();
    }
  }
}
