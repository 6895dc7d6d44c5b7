package io.signalbox.http.homecluster;

import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import javax.net.ssl.SSLContext;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMessage;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.settings.ConnectionPoolSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards requests to their tenant's home cluster and returns the responses. Both are streamed,
 * and nothing is stored here. The home cluster verifies the credential itself. A request is
 * forwarded at most once.
 */
public final class HomeClusterProxy {
  private static final Logger LOG = LoggerFactory.getLogger(HomeClusterProxy.class);

  /** The header that names the cluster that forwarded a request. */
  public static final String FORWARDED_HEADER = "Signalbox-Passed-On";

  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  /** The headers that apply to one connection instead of the message (RFC 9110, section 7.6.1). */
  private static final Set<String> HOP_BY_HOP_HEADERS =
      Set.of(
          "connection",
          "expect",
          "host",
          "keep-alive",
          "proxy-authenticate",
          "proxy-authorization",
          "proxy-connection",
          "te",
          "timeout-access",
          "trailer",
          "transfer-encoding",
          "upgrade");

  private static final Metric.Counter REQUESTS =
      Kamon.counter(
          "signalbox.http.remote.tenant.requests",
          "Requests of tenants whose home is another cluster");

  private final ActorSystem<?> system;
  private final HomeClusters homeClusters;
  private final Duration timeout;
  private final ConnectionPoolSettings pool;
  private final HttpsConnectionContext tlsContext;
  private final Set<String> unreachableHomes = ConcurrentHashMap.newKeySet();

  /**
   * Creates a proxy to all home clusters.
   *
   * @param timeout how long the response headers may take, and how long a stream may be idle
   */
  public HomeClusterProxy(ActorSystem<?> system, HomeClusters homeClusters, Duration timeout) {
    this.system = system;
    this.homeClusters = homeClusters;
    this.timeout = timeout;
    this.pool = poolSettings(system.settings().config(), homeClusters.connections(), timeout);
    try {
      this.tlsContext = ConnectionContext.httpsClient(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("The JVM's default trust store cannot be read.", e);
    }
  }

  /**
   * Returns the home cluster's response, or fails with a {@link ProblemException} if there is none.
   */
  public CompletionStage<HttpResponse> forward(HttpRequest request, String tenant) {
    String error = "A request cannot be forwarded for a tenant whose home is this cluster.";
    HomeCluster home =
        homeClusters.findRemoteHome(tenant).orElseThrow(() -> new IllegalStateException(error));
    if (request.getHeader(FORWARDED_HEADER).isPresent()) {
      count(home, "loop");
      String detail =
          "The clusters disagree about this tenant's home cluster. Give all of them the same"
              + " signalbox.http.home-clusters.clusters.";
      throw ProblemException.of(508, "home-unclear", detail).withCode(ErrorCode.WRONG_CLUSTER);
    }
    if (!home.forward()) {
      count(home, "refused");
      String detail =
          "This tenant's data may not pass through this cluster. Send the request to " + home.url();
      throw ProblemException.of(421, "home-elsewhere", detail)
          .withCode(ErrorCode.WRONG_CLUSTER)
          .withMember("home", TextNode.valueOf(home.url()));
    }
    return Http.get(system)
        .singleRequest(
            forwardedRequest(request, home), tlsContext, pool, Adapter.toClassic(system).log())
        .toCompletableFuture()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (response, failure) -> {
              if (failure != null) {
                throw unreachable(home, failure);
              }
              count(home, "passed");
              if (unreachableHomes.remove(home.name())) {
                LOG.info("Home cluster {} is reachable again.", home.name());
              }
              return withoutHopByHopHeaders(response);
            });
  }

  private HttpRequest forwardedRequest(HttpRequest request, HomeCluster home) {
    Uri target = Uri.create(home.url());
    HttpRequest forwarded = withoutHopByHopHeaders(request).removeHeader(PathPrefix.HEADER);
    String prefix = PathPrefix.of(request);
    if (!prefix.isEmpty()) {
      forwarded = forwarded.addHeader(RawHeader.create(PathPrefix.HEADER, prefix));
    }
    Uri atHome = request.getUri().scheme(target.scheme()).host(target.host()).port(target.port());
    return forwarded
        .withUri(atHome.userInfo(""))
        .withProtocol(HttpProtocols.HTTP_1_1)
        // The body is streamed and never buffered, so the home cluster enforces the size limit.
        .withEntity((RequestEntity) request.entity().withoutSizeLimit())
        .addHeader(RawHeader.create(FORWARDED_HEADER, homeClusters.local()));
  }

  private static HttpRequest withoutHopByHopHeaders(HttpRequest request) {
    return request.withHeaders(endToEndHeaders(request));
  }

  private static HttpResponse withoutHopByHopHeaders(HttpResponse response) {
    return response.withHeaders(endToEndHeaders(response)).withProtocol(HttpProtocols.HTTP_1_1);
  }

  private static Iterable<HttpHeader> endToEndHeaders(HttpMessage message) {
    Set<String> connectionOptions =
        headerStream(message)
            .filter(header -> header.is("connection"))
            .flatMap(header -> Stream.of(header.value().split(",", -1)))
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    var endToEnd =
        headerStream(message).filter(it -> !HOP_BY_HOP_HEADERS.contains(it.lowercaseName()));
    return endToEnd.filter(it -> !connectionOptions.contains(it.lowercaseName())).toList();
  }

  private static Stream<HttpHeader> headerStream(HttpMessage message) {
    return StreamSupport.stream(message.getHeaders().spliterator(), false);
  }

  /**
   * Logs the outage once until the cluster is reachable again. Nothing from the request is logged.
   */
  private ProblemException unreachable(HomeCluster home, Throwable failure) {
    count(home, "unreachable");
    Throwable cause = StageFailures.unwrap(failure);
    if (unreachableHomes.add(home.name())) {
      LOG.warn(
          "Home cluster {} at {} is unreachable: {}", home.name(), home.url(), cause.toString());
    }
    return ProblemException.notReady(
        "This tenant's home cluster at "
            + home.url()
            + " is not responding. Retry later, with the same Idempotency-Key if the request must"
            + " take effect only once.",
        RETRY_AFTER);
  }

  private static void count(HomeCluster home, String outcome) {
    REQUESTS.withTags(TagSet.of("home", home.name()).withTag("outcome", outcome)).increment();
  }

  /**
   * Disables retries, so nothing is sent twice, and backoff, so a cluster that was unreachable is
   * tried again immediately. The number of queued requests is bounded by a power of two.
   */
  private static ConnectionPoolSettings poolSettings(
      Config config, int connections, Duration timeout) {
    String overrides =
        """
                pekko.http.host-connection-pool {
                  max-connections = %d
                  max-open-requests = %d
                  max-retries = 0
                  base-connection-backoff = 0s
                  keep-alive-timeout = 20s
                  response-entity-subscription-timeout = 10s
                  client {
                    connecting-timeout = 3s
                    idle-timeout = %dms
                    user-agent-header = ""
                    parsing.illegal-header-warnings = off
                  }
                }
                """
            .formatted(connections, 2 * Integer.highestOneBit(connections), timeout.toMillis());
    return ConnectionPoolSettings.create(ConfigFactory.parseString(overrides).withFallback(config));
  }
}
