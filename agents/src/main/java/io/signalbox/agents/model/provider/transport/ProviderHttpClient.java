package io.signalbox.agents.model.provider.transport;

import com.google.common.cache.LoadingCache;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.support.net.OutboundLock;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.support.net.ProxyServer;
import io.signalbox.protocol.support.net.RequestNotSentException;
import io.signalbox.protocol.support.tls.TlsIdentity;
import io.signalbox.protocol.trace.Traces;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.HttpsSupport;
import org.apache.hc.core5.http.EndpointDetails;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.SocketConfig;
import org.apache.hc.core5.net.URIAuthority;
import org.apache.hc.core5.reactor.ssl.SSLBufferMode;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/**
 * Sends requests to providers on the calling thread, over pooled connections. It follows no
 * redirects, so that no API key is forwarded, and it keeps no cookies. It uses the JVM's proxy and
 * trust settings. Interrupting the thread closes the connection and throws {@link
 * CancellationException}.
 */
public final class ProviderHttpClient {
  private static final Timeout CONNECT_TIMEOUT = Timeout.ofSeconds(10);
  private static final int BUFFER_SIZE = 4_096;
  private static final int MAX_TEXT_BYTES = 16 << 20;

  /** A connection that fails later than this was open when the request arrived. */
  private static final long STALE_WITHIN_NANOS = Duration.ofMillis(500).toNanos();

  private final EgressGuard egress;
  private final StreamPacing pacing;
  private final boolean obeysLock;
  private final PoolingHttpClientConnectionManager pool;
  private final ExchangeWatchdog watchdog;
  private final LoadingCache<TlsIdentity, ProviderHttpClient> identified;

  /** The minimal client takes less time per request, but it cannot use a proxy. */
  private final CloseableHttpClient direct;

  private final CloseableHttpClient proxied;

  /** A complete response. */
  public record TextResponse(int status, String body) {
    /** Omits the body, which may hold a token. */
    @Override
    public String toString() {
      return "TextResponse[" + status + "]";
    }
  }

  public ProviderHttpClient(EgressGuard egress) {
    this(egress, new StreamPacing(Duration.ZERO));
  }

  public ProviderHttpClient(EgressGuard egress, StreamPacing pacing) {
    this(egress, pacing, SSLContexts.createDefault(), true);
  }

  /**
   * Returns a client that ignores the {@link OutboundLock}, for files that a node needs to start.
   */
  public static ProviderHttpClient forDownloads(EgressGuard egress) {
    return new ProviderHttpClient(
        egress, new StreamPacing(Duration.ZERO), SSLContexts.createDefault(), false);
  }

  private ProviderHttpClient(
      EgressGuard egress, StreamPacing pacing, SSLContext tls, boolean obeysLock) {
    this.obeysLock = obeysLock;
    this.egress = egress;
    this.pacing = pacing;
    this.pool = newPool(tls);
    this.watchdog = new ExchangeWatchdog(pool);
    this.identified =
        TlsIdentity.clients(it -> new ProviderHttpClient(egress, pacing, it, obeysLock));
    this.direct = HttpClients.createMinimal(pool);
    this.proxied =
        HttpClients.custom()
            .setConnectionManager(pool)
            .setRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()))
            .setDefaultRequestConfig(
                RequestConfig.custom()
                    .setAuthenticationEnabled(false)
                    .setProtocolUpgradeEnabled(false)
                    .build())
            .disableAuthCaching()
            .disableAutomaticRetries()
            .disableConnectionState()
            .disableContentCompression()
            .disableCookieManagement()
            .disableRedirectHandling()
            .build();
  }

  /** Returns the client whose connections present this certificate. */
  public ProviderHttpClient presenting(TlsIdentity identity) {
    return identified.getUnchecked(identity);
  }

  /** Uses the JVM's properties https.protocols and https.cipherSuites. */
  @SuppressWarnings("deprecation") // Released deployments may restrict TLS with these properties.
  private static DefaultClientTlsStrategy systemTls(SSLContext tls) {
    return new DefaultClientTlsStrategy(
        tls,
        HttpsSupport.getSystemProtocols(),
        HttpsSupport.getSystemCipherSuits(),
        SSLBufferMode.STATIC,
        HostnameVerificationPolicy.BUILTIN,
        null);
  }

  /** The pool has no limit of its own, because its callers limit the calls in flight. */
  private static PoolingHttpClientConnectionManager newPool(SSLContext tls) {
    Http1Config http1 =
        Http1Config.custom()
            .setBufferSize(BUFFER_SIZE)
            .setChunkSizeHint(BUFFER_SIZE)
            .setMaxLineLength(65_536)
            .setMaxHeaderCount(256)
            .build();
    return PoolingHttpClientConnectionManagerBuilder.create()
        .setMaxConnTotal(Integer.MAX_VALUE)
        .setMaxConnPerRoute(Integer.MAX_VALUE)
        .setTlsSocketStrategy(
            ConnectionInput.observing(systemTls(tls), CONNECT_TIMEOUT.toMillisecondsIntBound()))
        .setDefaultConnectionConfig(
            ConnectionConfig.custom()
                .setConnectTimeout(CONNECT_TIMEOUT)
                .setSocketTimeout(Timeout.DISABLED)
                .setValidateAfterInactivity(TimeValue.ofSeconds(1))
                .build())
        // Probes keep a firewall from dropping the connection while a model thinks in silence.
        .setDefaultSocketConfig(
            SocketConfig.custom()
                .setSoTimeout(Timeout.DISABLED)
                .setTcpNoDelay(true)
                .setSoKeepAlive(true)
                .setTcpKeepIdle(60)
                .build())
        .setConnectionFactory(
            ManagedHttpClientConnectionFactory.builder()
                .http1Config(http1)
                .responseParserFactory(ConnectionInput.parsers(http1))
                .build())
        .build();
  }

  /**
   * Posts JSON and returns when the response headers have arrived. The caller closes the exchange.
   *
   * @param until the value of {@link System#nanoTime} by which the headers must arrive
   * @throws CallException if the egress rules refuse the address
   */
  public ProviderExchange open(URI target, Map<String, String> headers, byte[] json, long until)
      throws IOException, CallException {
    return open(target, headers, json, until, _ -> {});
  }

  /**
   * Like {@link #open(URI, Map, byte[], long)}, and reports if the request was sent twice because a
   * reused connection broke.
   *
   * @param onResent gets the time after which the first request failed
   */
  public ProviderExchange open(
      URI target, Map<String, String> headers, byte[] json, long until, Consumer<Duration> onResent)
      throws IOException, CallException {
    return open("POST", target, headers, json, until, onResent);
  }

  /** Like {@link #open}, for a GET request. */
  public ProviderExchange get(URI target, Map<String, String> headers, long until)
      throws IOException, CallException {
    return open("GET", target, headers, new byte[0], until, _ -> {});
  }

  /** Sends a request and reads its whole response within the timeout. A GET has no body. */
  public TextResponse send(
      String method, URI target, Map<String, String> headers, String body, Duration timeout)
      throws IOException, CallException {
    long until = System.nanoTime() + timeout.toNanos();
    try (ProviderExchange exchange =
        open(method, target, headers, body.getBytes(StandardCharsets.UTF_8), until, _ -> {})) {
      byte[] bytes = exchange.readAll(new byte[0], MAX_TEXT_BYTES, () -> until);
      return new TextResponse(exchange.status(), new String(bytes, StandardCharsets.UTF_8));
    }
  }

  private ProviderExchange open(
      String method,
      URI target,
      Map<String, String> headers,
      byte[] body,
      long until,
      Consumer<Duration> onResent)
      throws IOException, CallException {
    if (obeysLock) {
      OutboundLock.requireOpen();
    }
    HttpHost host = new HttpHost(target.getScheme(), target.getHost(), target.getPort());
    Optional<ProxyServer> proxy = OutboundProxy.serverFor(target);
    CloseableHttpClient http = proxy.isEmpty() ? direct : proxied;
    try (EgressGuard.Permit _ = egress.permit(target)) {
      Optional<IOException> earlier = Optional.empty();
      Optional<Duration> droppedAfter = Optional.empty();
      while (true) {
        HttpUriRequestBase request = newRequest(method, target, headers);
        var exchange = new ProviderExchange(request, proxy, body, until, watchdog, pacing);
        HttpClientContext context = HttpClientContext.create();
        proxy.ifPresent(it -> logIn(it, context));
        long startedAt = System.nanoTime();
        watchdog.watch(exchange);
        try {
          var response =
              ScopedValue.where(ConnectionInput.CURRENT, exchange.input())
                  .call(() -> http.executeOpen(host, request, context));
          exchange.accept(response, context.getSSLSession() != null);
          droppedAfter.ifPresent(onResent);
          return exchange;
        } catch (IOException | IllegalStateException e) {
          // The library throws IllegalStateException if it is aborted while it connects.
          exchange.close();
          Optional<CallException> denial = EgressGuard.findDenial(e);
          if (denial.isPresent()) {
            throw denial.get();
          }
          boolean wasAnswered = exchange.status() > 0;
          Optional.ofNullable(context.getSSLSession()).ifPresent(exchange::noteSession);
          IOException failure =
              exchange.explain(e instanceof IOException it ? it : new IOException(e));
          if (earlier.isPresent()
              || wasAnswered
              || exchange.isAborted()
              || !wasStale(context, startedAt)) {
            if (failure instanceof RequestNotSentException) {
              // The provider may have read the first attempt, even if the second never left.
              throw earlier.orElse(failure);
            }
            droppedAfter.ifPresent(onResent);
            throw failure;
          }
          earlier = Optional.of(failure);
          if (!(failure instanceof RequestNotSentException)) {
            droppedAfter = Optional.of(Duration.ofNanos(System.nanoTime() - startedAt));
          }
          // The other idle connections have probably been closed as well.
          pool.closeIdle(TimeValue.ZERO_MILLISECONDS);
        } catch (RuntimeException e) {
          exchange.close();
          throw e;
        }
      }
    }
  }

  /** Sends the proxy's login with the first request, because a body cannot always be repeated. */
  private static void logIn(ProxyServer proxy, HttpClientContext context) {
    if (proxy.login().isPresent()) {
      String[] login = proxy.login().get().split(":", 2);
      BasicScheme scheme = new BasicScheme();
      scheme.initPreemptive(new UsernamePasswordCredentials(login[0], login[1].toCharArray()));
      context.resetAuthExchange(new HttpHost(proxy.host(), proxy.port()), scheme);
    }
  }

  private static HttpUriRequestBase newRequest(
      String method, URI target, Map<String, String> headers) {
    HttpUriRequestBase request = new HttpUriRequestBase(method, target);
    if (target.getRawUserInfo() != null) {
      request.setAuthority(new URIAuthority(target.getHost(), target.getPort()));
    }
    request.addHeader("User-Agent", "Signalbox");
    request.addHeader("Accept", "application/json");
    if (!method.equals("GET")) {
      request.addHeader("Content-Type", "application/json");
    }
    Traces.propagate(request::setHeader);
    headers.forEach(request::setHeader);
    return request;
  }

  /** Returns whether a connection from the pool failed at once, because its peer had closed it. */
  private static boolean wasStale(HttpClientContext context, long startedAt) {
    EndpointDetails connection = context.getEndpointDetails();
    return connection != null
        && connection.getResponseCount() > 0
        && System.nanoTime() - startedAt < STALE_WITHIN_NANOS;
  }
}
