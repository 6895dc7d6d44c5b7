package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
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
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * An HTTP client that fails with {@link McpHttpException} when a server rejects a message. The SDK
 * would keep only the status of such a response and would treat some statuses as the end of the
 * session.
 */
final class McpHttpClient extends HttpClient {
  private static final long MAX_ERROR_BODY_BYTES = 1 << 20;

  private final HttpClient delegate;

  McpHttpClient(HttpClient delegate) {
    this.delegate = delegate;
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    return delegate.sendAsync(
        OutboundProxy.authorize(request), failOnErrorStatus(request, handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
    return delegate.sendAsync(
        OutboundProxy.authorize(request), failOnErrorStatus(request, handler), pushes);
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws java.io.IOException, InterruptedException {
    return delegate.send(OutboundProxy.authorize(request), failOnErrorStatus(request, handler));
  }

  private static <T> BodyHandler<T> failOnErrorStatus(HttpRequest request, BodyHandler<T> handler) {
    boolean isMessage = request.method().equals("POST");
    boolean inSession = request.headers().firstValue("Mcp-Session-Id").isPresent();
    return response ->
        isMessage && response.statusCode() / 100 != 2
            ? failingSubscriber(response, inSession)
            : handler.apply(response);
  }

  private static <T> BodySubscriber<T> failingSubscriber(ResponseInfo response, boolean inSession) {
    Optional<Duration> retryAfter =
        response
            .headers()
            .firstValue("Retry-After")
            .flatMap(it -> RetryAfterHeader.parse(it, Instant.now()));
    return BodySubscribers.mapping(
        BodySubscribers.limiting(
            BodySubscribers.ofString(StandardCharsets.UTF_8), MAX_ERROR_BODY_BYTES),
        body -> {
          throw new McpHttpException(response.statusCode(), inSession, retryAfter, body);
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
