package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.http.RpcRedirects;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * An HTTP client that fails with {@link McpHttpException} when a server rejects a message. The SDK
 * would keep only the status of such a response and would treat some statuses as the end of the
 * session. The client serves one connection and follows the redirects that {@link RpcRedirects}
 * allows. After status 401, which means that nothing was done, it tries once with a new credential.
 */
final class McpHttpClient extends HttpClient {
  private static final long MAX_ERROR_BODY_BYTES = 1 << 20;
  private static final int MAX_REDIRECTS = 3;

  /** Answers a 401 response. It may block, and it throws {@link UncheckedCallException}. */
  @FunctionalInterface
  interface ChallengeResponder {
    /** Returns the Authorization header for another attempt, or empty if none would help. */
    Optional<String> respond(HttpRequest rejected, HttpHeaders challenge);
  }

  private final HttpClient delegate;
  private final ChallengeResponder challenges;

  /**
   * Whether a request has named a session. The SDK drops the session's id if the server rejects its
   * event stream, so the header of a later request does not tell.
   */
  private volatile boolean inSession;

  McpHttpClient(HttpClient delegate, ChallengeResponder challenges) {
    this.challenges = challenges;
    this.delegate = delegate;
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    if (request.headers().firstValue("Mcp-Session-Id").isPresent()) {
      inSession = true;
    }
    return sendAndFollow(request, handler, MAX_REDIRECTS, true);
  }

  /** The client speaks HTTP/1.1, which has no push promises. */
  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
    return sendAsync(request, handler);
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    try {
      return sendAsync(request, handler).get();
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  private <T> CompletableFuture<HttpResponse<T>> sendAndFollow(
      HttpRequest request, BodyHandler<T> handler, int redirectsLeft, boolean mayAuthorize) {
    AtomicReference<Optional<URI>> target = new AtomicReference<>(Optional.empty());
    AtomicReference<Optional<HttpHeaders>> challenge = new AtomicReference<>(Optional.empty());
    BodyHandler<T> checking =
        response -> {
          int status = response.statusCode();
          Optional<URI> location = RpcRedirects.location(request.uri(), status, response.headers());
          target.set(
              location
                  .filter(_ -> redirectsLeft > 0)
                  .flatMap(it -> RpcRedirects.target(request.method(), request.uri(), status, it)));
          challenge.set(Optional.of(response.headers()).filter(_ -> status == 401 && mayAuthorize));
          return target.get().isPresent()
                  || challenge.get().isPresent()
                  || (request.method().equals("POST") && status / 100 != 2)
              ? failingSubscriber(request, response, location)
              : handler.apply(response);
        };
    return delegate
        .sendAsync(OutboundProxy.authorize(request), checking)
        .exceptionallyComposeAsync(
            failure -> {
              HttpRequest.Builder again = HttpRequest.newBuilder(request, (_, _) -> true);
              return target
                  .get()
                  .map(
                      it ->
                          sendAndFollow(
                              again.uri(it).build(), handler, redirectsLeft - 1, mayAuthorize))
                  .or(
                      () ->
                          challenge
                              .get()
                              .flatMap(it -> challenges.respond(request, it))
                              .map(it -> again.setHeader("Authorization", it).build())
                              .map(it -> sendAndFollow(it, handler, redirectsLeft, false)))
                  .orElseGet(() -> CompletableFuture.failedFuture(failure));
            },
            Thread::startVirtualThread);
  }

  private <T> BodySubscriber<T> failingSubscriber(
      HttpRequest request, ResponseInfo response, Optional<URI> location) {
    Optional<Duration> retryAfter =
        response
            .headers()
            .firstValue("Retry-After")
            .flatMap(it -> RetryAfterHeader.parse(it, Instant.now()));
    var sent =
        new McpHttpException.SentMessage(
            inSession, request.headers().firstValue("Authorization").isPresent());
    return BodySubscribers.mapping(
        BodySubscribers.limiting(
            BodySubscribers.ofString(StandardCharsets.UTF_8), MAX_ERROR_BODY_BYTES),
        body -> {
          throw new McpHttpException(
              response.statusCode(),
              sent,
              retryAfter,
              location.map(RpcRedirects::describe).orElse(body));
        });
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return delegate.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return delegate.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return delegate.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return delegate.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return delegate.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return delegate.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return delegate.authenticator();
  }

  @Override
  public Version version() {
    return delegate.version();
  }

  @Override
  public Optional<Executor> executor() {
    return delegate.executor();
  }
}
