package io.signalbox.protocol.support.net;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Sends requests through the installed {@link OutboundNetwork}, and follows no redirects. A request
 * that never left fails with {@link RequestNotSentException}, which is also the cause of an
 * interruption before it left. A request without a body publisher cannot be observed, so it always
 * counts as sent. Methods block.
 */
public final class OutboundClient implements AutoCloseable {
  private static final String LOGIN = "Proxy-Authorization";

  /** The JDK reports REFUSED_STREAM, and a stream above the last of a GOAWAY, only this way. */
  private static final String UNPROCESSED = "request not processed by peer";

  static {
    // A write that meets the end of an idle connection has an unknown outcome. Many servers end one
    // after five seconds, so the client must be first. The JDK reads this before its first client.
    System.getProperties().putIfAbsent("jdk.httpclient.keepalive.timeout", "4");
  }

  /**
   * The limits of one request.
   *
   * @param timeout covers the wait for a turn, the request and the handler
   * @param turn if present, the request holds one of its permits until the connection is open
   * @param isRepeatable whether the JDK may send a GET or HEAD again after losing the connection
   */
  public record Limits(Duration timeout, Optional<Turn> turn, boolean isRepeatable) {
    /** Returns the limits that remain after some time. */
    public Limits minus(Duration elapsed) {
      var shorter = turn.map(it -> new Turn(it.permits, it.maxWait.minus(elapsed)));
      return new Limits(timeout.minus(elapsed), shorter, isRepeatable);
    }
  }

  /** The permits for opening connections to one server, and the longest wait for one. */
  public record Turn(Semaphore permits, Duration maxWait) {}

  private final HttpClient http;
  private final RenegotiationTracker renegotiations;
  private final boolean obeysLock;

  public OutboundClient(Duration connectTimeout) {
    this(HttpClient.newBuilder().connectTimeout(connectTimeout));
  }

  /** Creates a client with the default TLS context, which replaces one in the settings. */
  public OutboundClient(HttpClient.Builder settings) {
    this(settings, defaultTls());
  }

  public OutboundClient(HttpClient.Builder settings, SSLContext tls) {
    this(settings, tls, true);
  }

  private OutboundClient(HttpClient.Builder settings, SSLContext tls, boolean obeysLock) {
    this.obeysLock = obeysLock;
    this.renegotiations = new RenegotiationTracker(tls);
    this.http = settings.sslContext(renegotiations.context()).build();
  }

  /** Returns a client that ignores the {@link OutboundLock}, so that operators can sign in. */
  public static OutboundClient forSignIn(HttpClient.Builder settings) {
    return new OutboundClient(settings, defaultTls(), false);
  }

  private static SSLContext defaultTls() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new UncheckedIOException(new IOException(e));
    }
  }

  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return send(request, handler, Optional.empty());
  }

  /** Unlike a request's own timeout, which ends with the headers, this one covers the handler. */
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler, Duration timeout)
      throws IOException, InterruptedException {
    return send(request, handler, new Limits(timeout, Optional.empty(), true));
  }

  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler, Limits limits)
      throws IOException, InterruptedException {
    return send(request, handler, Optional.of(limits));
  }

  private <T> HttpResponse<T> send(
      HttpRequest request, BodyHandler<T> handler, Optional<Limits> limits)
      throws IOException, InterruptedException {
    if (obeysLock) {
      OutboundLock.requireOpen();
    }
    Optional<ProxyServer> proxy = findProxy(request.uri());
    boolean mayRepeat =
        limits.map(Limits::isRepeatable).orElse(true)
            || !List.of("GET", "HEAD").contains(request.method());
    Optional<ObservedBody> body =
        request.bodyPublisher().map(it -> new ObservedBody(it, mayRepeat));
    HttpRequest.Builder copy = HttpRequest.newBuilder(request, (_, _) -> true);
    body.ifPresent(it -> copy.method(request.method(), it));
    proxy.flatMap(ProxyServer::authorization).ifPresent(it -> copy.setHeader(LOGIN, it));
    boolean isPlain = "http".equalsIgnoreCase(request.uri().getScheme());
    if (isPlain) {
      copy.version(HttpClient.Version.HTTP_1_1); // Some servers drop the body of an upgrade.
    }
    int refusedWrites = 0;
    try {
      var own = limits.orElse(new Limits(Duration.ofNanos(Long.MAX_VALUE), Optional.empty(), true));
      var watched = body.filter(_ -> proxy.isPresent() || (!isPlain && own.turn.isPresent()));
      var response =
          limits.isEmpty() && watched.isEmpty()
              ? http.send(copy.build(), handler)
              : exchange(copy.build(), handler, own, watched);
      // The JDK returns a tunnel's 407 without a body. One from inside a tunnel is the server's.
      boolean isChallenge = response.headers().firstValue("Proxy-Authenticate").isPresent();
      boolean isFromProxy = proxy.isPresent() && (isPlain ? isChallenge : response.body() == null);
      if (response.statusCode() != 407 || !isFromProxy) {
        return response;
      }
      if (response.body() instanceof Closeable unread) {
        unread.close();
      }
      refusedWrites = isPlain ? 1 : 0;
      throw NetworkFailure.proxyRefusal(407);
    } catch (IOException e) {
      int writes = body.map(ObservedBody::withdraw).orElse(Integer.MAX_VALUE);
      if (UNPROCESSED.equals(e.getMessage())) {
        throw new RequestNotSentException("it refused to process the request. Retry later.", e);
      }
      throw new NetworkFailure(e, proxy)
          .toException(writes - refusedWrites, renegotiations.mayRenegotiate(request.uri()));
    } catch (InterruptedException e) {
      if (body.isPresent() && body.get().withdraw() == 0) {
        var late = new HttpTimeoutException("The caller stopped waiting.");
        e.initCause(new NetworkFailure(late, proxy).toException(0));
      }
      throw e;
    }
  }

  private <T> HttpResponse<T> exchange(
      HttpRequest request, BodyHandler<T> handler, Limits limits, Optional<ObservedBody> watched)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    Supplier<Duration> left = () -> limits.timeout.minusNanos(System.nanoTime() - start);
    Optional<Turn> turn = limits.turn.filter(_ -> watched.isPresent());
    if (turn.isPresent()) {
      Duration wait = Collections.min(List.of(limits.timeout, turn.get().maxWait));
      if (!turn.get().permits.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new HttpTimeoutException("no connection within " + wait);
      }
    }
    var pending = new CompletableFuture<HttpResponse<T>>();
    try {
      try {
        pending = http.sendAsync(request, handler);
        if (watched.isPresent()) {
          // The JDK's connect timeout ends at a proxy, and then covers neither the tunnel nor TLS.
          var connected = CompletableFuture.anyOf(pending, watched.get().started);
          await(
              connected,
              Collections.min(List.of(left.get(), http.connectTimeout().orElseGet(left))));
        }
      } finally {
        turn.ifPresent(it -> it.permits.release());
      }
      return await(pending, watched.isEmpty() ? limits.timeout : left.get());
    } finally {
      pending.cancel(true);
    }
  }

  /** Opens a WebSocket. Only the server's own refusal is a {@link WebSocketHandshakeException}. */
  public WebSocket openWebSocket(URI target, Optional<String> protocol, WebSocket.Listener listener)
      throws IOException, InterruptedException {
    OutboundLock.requireOpen();
    Duration timeout = http.connectTimeout().orElseThrow();
    var proxy = findProxy(URI.create(target.toString().replaceFirst("ws", "http")));
    WebSocket.Builder builder = http.newWebSocketBuilder().connectTimeout(timeout);
    protocol.ifPresent(builder::subprotocols);
    proxy.flatMap(ProxyServer::authorization).ifPresent(it -> builder.header(LOGIN, it));
    try {
      return await(builder.buildAsync(target, listener), timeout.multipliedBy(2));
    } catch (WebSocketHandshakeException e) {
      throw proxy.isPresent() && e.getResponse().statusCode() == 407
          ? new NetworkFailure(NetworkFailure.proxyRefusal(407), proxy).toException(0)
          : e;
    } catch (IOException e) {
      throw new NetworkFailure(e, proxy).toException(0);
    }
  }

  private Optional<ProxyServer> findProxy(URI target) {
    return OutboundProxy.serverFor(http.proxy().orElseGet(ProxySelector::getDefault), target);
  }

  private static <T> T await(Future<T> pending, Duration timeout)
      throws IOException, InterruptedException {
    try {
      return pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalArgumentException) {
        // The JDK's message would quote the address.
        throw new IOException("the address or the response is malformed");
      }
      throw e.getCause() instanceof IOException it ? it : new IOException(e.getCause());
    } catch (TimeoutException _) {
      throw new HttpTimeoutException("no answer within " + timeout);
    } finally {
      pending.cancel(true);
    }
  }

  /** Aborts the requests in flight. */
  @Override
  public void close() {
    http.shutdownNow();
  }

  /**
   * Counts how often a request is written. The JDK needs the length for the headers, and asks for
   * it once the connection, the tunnel and TLS are established.
   */
  private static final class ObservedBody implements BodyPublisher {
    private final BodyPublisher content;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final boolean mayRepeat;
    private int writes;
    private boolean isWithdrawn;

    ObservedBody(BodyPublisher content, boolean mayRepeat) {
      this.content = content;
      this.mayRepeat = mayRepeat;
    }

    /** Returns the count, and keeps a connection that opens later from sending the request. */
    synchronized int withdraw() {
      isWithdrawn = true;
      return writes;
    }

    @Override
    public synchronized long contentLength() {
      if (isWithdrawn) {
        throw new CancellationException("The request was withdrawn.");
      }
      if (writes > 0 && !mayRepeat) {
        throw new UncheckedIOException(new IOException("it ended without an answer"));
      }
      writes++;
      started.complete(true);
      return content.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
      content.subscribe(subscriber);
    }
  }
}
