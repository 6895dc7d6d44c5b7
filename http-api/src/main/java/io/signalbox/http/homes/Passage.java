package io.signalbox.http.homes;

import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionException;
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
public final class Passage {
  private static final Logger LOG = LoggerFactory.getLogger(Passage.class);

  /** The header that names the cluster that forwarded a request. */
  static final String PASSED = "Signalbox-Passed-On";

  private static final Duration LATER = Duration.ofSeconds(5);

  /** The headers that apply to one connection instead of the message (RFC 9110, section 7.6.1). */
  private static final Set<String> OF_THE_CONNECTION =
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
          "signalbox.http.elsewhere", "Requests of tenants whose home is another cluster");

  private final ActorSystem<?> system;
  private final Homes homes;
  private final Duration patience;
  private final ConnectionPoolSettings pool;
  private final HttpsConnectionContext trust;
  private final Set<String> away = ConcurrentHashMap.newKeySet();

  /**
   * Creates a proxy to all home clusters.
   *
   * @param patience how long the response headers may take, and how long a stream may be idle
   */
  public Passage(ActorSystem<?> system, Homes homes, Duration patience) {
    this.system = system;
    this.homes = homes;
    this.patience = patience;
    this.pool = pool(system.settings().config(), homes.connections(), patience);
    try {
      this.trust = ConnectionContext.httpsClient(SSLContext.getDefault());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("The JVM's default trust store cannot be read.", e);
    }
  }

  /** Returns the home cluster's response, or fails with a {@link Problem} if there is none. */
  public CompletionStage<HttpResponse> pass(HttpRequest request, String tenant) {
    Home home =
        homes
            .elsewhere(tenant)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "A request cannot be forwarded for a tenant whose home is this cluster."));
    if (request.getHeader(PASSED).isPresent()) {
      count(home, "loop");
      throw Problem.of(
              508,
              "home-unclear",
              "Sent in a circle",
              "The clusters disagree about this tenant's home cluster. Give all of them the same"
                  + " signalbox.http.homes.all.")
          .withCode(ErrorCode.WRONG_CLUSTER);
    }
    if (!home.forward()) {
      count(home, "refused");
      throw Problem.of(
              421,
              "home-elsewhere",
              "At home elsewhere",
              "This tenant's data may not pass through this cluster. Send the request to "
                  + home.url())
          .withCode(ErrorCode.WRONG_CLUSTER)
          .with("home", TextNode.valueOf(home.url()));
    }
    return Http.get(system)
        .singleRequest(outgoing(request, home), trust, pool, Adapter.toClassic(system).log())
        .toCompletableFuture()
        .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (response, failure) -> {
              if (failure != null) {
                throw unreachable(home, failure);
              }
              count(home, "passed");
              if (away.remove(home.name())) {
                LOG.info("Home cluster {} is reachable again.", home.name());
              }
              return stripped(response);
            });
  }

  private HttpRequest outgoing(HttpRequest request, Home home) {
    Uri to = Uri.create(home.url());
    return stripped(request)
        .withUri(request.getUri().scheme(to.scheme()).host(to.host()).port(to.port()).userInfo(""))
        .withProtocol(HttpProtocols.HTTP_1_1)
        // The body is streamed and never buffered, so the home cluster enforces the size limit.
        .withEntity((RequestEntity) request.entity().withoutSizeLimit())
        .addHeader(RawHeader.create(PASSED, homes.here()));
  }

  private static HttpRequest stripped(HttpRequest request) {
    return request.withHeaders(headers(request));
  }

  private static HttpResponse stripped(HttpResponse response) {
    return response.withHeaders(headers(response)).withProtocol(HttpProtocols.HTTP_1_1);
  }

  private static Iterable<HttpHeader> headers(HttpMessage message) {
    Set<String> named =
        all(message)
            .filter(header -> header.is("connection"))
            .flatMap(header -> Stream.of(header.value().split(",", -1)))
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return all(message)
        .filter(it -> !OF_THE_CONNECTION.contains(it.lowercaseName()))
        .filter(it -> !named.contains(it.lowercaseName()))
        .toList();
  }

  private static Stream<HttpHeader> all(HttpMessage message) {
    return StreamSupport.stream(message.getHeaders().spliterator(), false);
  }

  /**
   * Logs the outage once until the cluster is reachable again. Nothing from the request is logged.
   */
  private Problem unreachable(Home home, Throwable failure) {
    count(home, "unreachable");
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (away.add(home.name())) {
      LOG.warn(
          "Home cluster {} at {} is unreachable: {}", home.name(), home.url(), cause.toString());
    }
    return Problem.notReady(
        "This tenant's home cluster at "
            + home.url()
            + " is not responding. Retry later, with the same Idempotency-Key if the request must"
            + " take effect only once.",
        LATER);
  }

  private static void count(Home home, String outcome) {
    REQUESTS.withTags(TagSet.of("home", home.name()).withTag("outcome", outcome)).increment();
  }

  /**
   * Disables retries, so nothing is sent twice, and backoff, so a cluster that was unreachable is
   * tried again immediately. The number of queued requests is bounded by a power of two.
   */
  private static ConnectionPoolSettings pool(Config config, int connections, Duration patience) {
    return ConnectionPoolSettings.create(
        ConfigFactory.parseString(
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
                    .formatted(
                        connections, 2 * Integer.highestOneBit(connections), patience.toMillis()))
            .withFallback(config));
  }
}
