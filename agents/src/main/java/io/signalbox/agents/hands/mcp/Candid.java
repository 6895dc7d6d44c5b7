package io.signalbox.agents.hands.mcp;

import io.signalbox.agents.hands.web.RetryAfter;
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
 * An HTTP client that fails with {@link HttpRefusal} when a server rejects a message. The SDK would
 * keep only the status of such a response and would treat some statuses as the end of the session.
 */
final class Candid extends HttpClient {
  private static final long LONGEST = 1 << 20;

  private final HttpClient client;

  Candid(HttpClient client) {
    this.client = client;
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    return client.sendAsync(request, candid(request, handler));
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
    return client.sendAsync(request, candid(request, handler), pushes);
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws java.io.IOException, InterruptedException {
    return client.send(request, candid(request, handler));
  }

  private static <T> BodyHandler<T> candid(HttpRequest request, BodyHandler<T> handler) {
    boolean message = request.method().equals("POST");
    boolean inSession = request.headers().firstValue("Mcp-Session-Id").isPresent();
    return answer ->
        message && answer.statusCode() / 100 != 2
            ? refusing(answer, inSession)
            : handler.apply(answer);
  }

  private static <T> BodySubscriber<T> refusing(ResponseInfo answer, boolean inSession) {
    Optional<Duration> retryAfter =
        answer
            .headers()
            .firstValue("Retry-After")
            .flatMap(it -> RetryAfter.parse(it, Instant.now()));
    return BodySubscribers.mapping(
        BodySubscribers.limiting(BodySubscribers.ofString(StandardCharsets.UTF_8), LONGEST),
        body -> {
          throw new HttpRefusal(answer.statusCode(), inSession, retryAfter, body);
        });
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return client.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return client.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return client.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return client.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return client.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return client.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return client.authenticator();
  }

  @Override
  public Version version() {
    return client.version();
  }

  @Override
  public Optional<Executor> executor() {
    return client.executor();
  }
}
