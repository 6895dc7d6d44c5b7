package io.signalbox.agents.tool.http;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.io.ByteStreams;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.RequestNotSentException;
import io.signalbox.protocol.support.tls.TlsIdentity;
import io.signalbox.protocol.trace.Traces;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLException;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Sends one HTTP request and reports accurately whether it was answered, was certainly not sent, or
 * was lost. It never retries and never follows a redirect. It uses HTTP/1.1 unless the server
 * refuses that in the handshake (decision 50).
 */
public final class OutboundHttpTransport implements AutoCloseable {
  private static final int MAX_HANDSHAKES_PER_SERVER = 16;
  private static final int MAX_HTTP2_SERVERS = 1000;

  /** The JDK reports this TLS alert only in a message. */
  private static final String PROTOCOL_REFUSED = "no_application_protocol";

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final OutboundHttpSettings settings;
  private final InstantSource clock;
  private final OutboundClient client;
  private final LoadingCache<TlsIdentity, OutboundClient> identified;
  private final EgressGuard egress;

  /** Hundreds of simultaneous handshakes would share the processor, and all time out together. */
  private final LoadingCache<String, Semaphore> handshakes =
      CacheBuilder.newBuilder()
          .weakValues()
          .build(CacheLoader.from(() -> new Semaphore(MAX_HANDSHAKES_PER_SERVER, true)));

  /** The servers that have refused HTTP/1.1. */
  private final Cache<String, Boolean> http2Servers =
      CacheBuilder.newBuilder().maximumSize(MAX_HTTP2_SERVERS).build();

  public OutboundHttpTransport(
      OutboundHttpSettings settings, EgressSettings egress, InstantSource clock) {
    this.egress = new EgressGuard(egress);
    this.settings = settings;
    this.clock = clock;
    this.client = new OutboundClient(newClient());
    this.identified = TlsIdentity.clients(tls -> new OutboundClient(newClient(), tls));
  }

  private HttpClient.Builder newClient() {
    return HttpClient.newBuilder().connectTimeout(settings.connectTimeout()).executor(threads);
  }

  /** Returns the scope of a call. All of its requests share the call's timeout and lease. */
  public HttpCallScope scope(Perform call) {
    var timeout = call.tool().map(tool -> tool.timeout()).orElse(settings.timeout());
    return scope(
        clock.instant().plus(timeout), call.leaseUntil(), OutcomeClassifier.of(true, call));
  }

  /**
   * Returns a scope for requests outside a call, such as token requests. They share the given
   * timeout.
   */
  public HttpCallScope scope(Duration timeout) {
    var deadline = clock.instant().plus(timeout);
    return scope(deadline, deadline);
  }

  /** Returns a scope for requests that do not belong to a call of a run. */
  public HttpCallScope scope(Instant deadline, Instant leaseUntil) {
    return scope(deadline, leaseUntil, OutcomeClassifier.WRITE);
  }

  private HttpCallScope scope(Instant deadline, Instant leaseUntil, OutcomeClassifier writes) {
    return new HttpCallScope(
        this,
        clock,
        deadline,
        leaseUntil,
        settings.maxRedirects(),
        settings.maxResponseBytes(),
        writes,
        Optional.empty(),
        Optional.empty());
  }

  OutboundResponse send(OutboundRequest outbound, Duration timeout, Duration lease, long maxBytes)
      throws CallException {
    try (EgressGuard.Permit _ = egress.permit(outbound.uri())) {
      var turn = new OutboundClient.Turn(handshakes.getUnchecked(server(outbound)), lease);
      boolean isRepeatable = !outbound.classifier().writes();
      var limits = new OutboundClient.Limits(timeout, Optional.of(turn), isRepeatable);
      return exchange(outbound, limits, maxBytes);
    }
  }

  private OutboundResponse exchange(
      OutboundRequest outbound, OutboundClient.Limits limits, long maxBytes) throws CallException {
    var http = outbound.identity().map(identified::getUnchecked).orElse(client);
    boolean usesHttp2 =
        http2Servers.getIfPresent(server(outbound)) != null
            || settings.http2Hosts().stream().anyMatch(outbound.uri().getHost()::equalsIgnoreCase);
    HttpRequest request = toHttpRequest(outbound, usesHttp2);
    long start = System.nanoTime();
    try {
      var body = BodySubscribers.mapping(BodySubscribers.ofInputStream(), it -> read(it, maxBytes));
      return toResponse(outbound, http.send(request, _ -> body, limits));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      String reason = "interrupted because the gateway is stopping";
      throw e.getCause() instanceof RequestNotSentException
          ? notSent(outbound, reason)
          : noResponse(outbound, "communication", 503, reason);
    } catch (RequestNotSentException e) {
      if (!usesHttp2 && isProtocolRefusal(e)) {
        http2Servers.put(server(outbound), true);
        return exchange(
            outbound, limits.minus(Duration.ofNanos(System.nanoTime() - start)), maxBytes);
      }
      throw EgressGuard.findDenial(e).orElseGet(() -> notSent(outbound, e.getMessage()));
    } catch (HttpTimeoutException _) {
      throw noResponse(outbound, "timeout", 408, "no answer within " + limits.timeout());
    } catch (IOException e) {
      throw noResponse(outbound, "communication", 502, "connection lost: " + e.getMessage());
    }
  }

  private static String server(OutboundRequest outbound) {
    return outbound.uri().getHost() + ":" + outbound.uri().getPort();
  }

  private static boolean isProtocolRefusal(RequestNotSentException failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(it -> it instanceof SSLException && it.toString().contains(PROTOCOL_REFUSED));
  }

  /**
   * The body of an error response may be truncated, because its status matters more than its text.
   */
  private static OutboundResponse toResponse(
      OutboundRequest outbound, HttpResponse<Received> response) throws CallException {
    Received received = response.body();
    int status = response.statusCode();
    if (received.truncation().isPresent() && status < 400) {
      var error =
          CallException.error(
              received.truncation().get().kind(),
              502,
              "%s answered %d %s"
                  .formatted(safeAddress(outbound), status, received.truncation().get().reason()));
      CallEnding ending =
          status < 300
              ? new CallEnding.ResponseUnreadable(error)
              : new CallEnding.NoResponse(error);
      throw new CallException(outbound.classifier().classify(ending));
    }
    return new OutboundResponse(status, response.headers(), received.bytes());
  }

  private static HttpRequest toHttpRequest(OutboundRequest outbound, boolean usesHttp2)
      throws CallException {
    try {
      var request = HttpRequest.newBuilder(outbound.uri());
      request.version(usesHttp2 ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1);
      request.header("User-Agent", "signalbox");
      Traces.propagate(request::setHeader);
      outbound
          .headers()
          .forEach((name, values) -> request.setHeader(name, String.join(", ", values)));
      var body =
          outbound
              .body()
              .map(bytes -> BodyPublishers.ofByteArray(bytes.toArray()))
              .orElseGet(BodyPublishers::noBody);
      return request.method(outbound.method(), body).build();
    } catch (IllegalArgumentException e) {
      throw CallException.invalid("The request cannot be sent: " + e.getMessage());
    }
  }

  private static CallException notSent(OutboundRequest outbound, @Nullable String reason) {
    String detail = safeAddress(outbound) + " is not reachable: " + reason;
    return CallException.failed("communication", 503, detail)
        .withCode(ErrorCode.SERVICE_UNREACHABLE);
  }

  private static CallException noResponse(
      OutboundRequest outbound, String kind, int status, String reason) {
    var detail = "%s %s: %s".formatted(outbound.method(), safeAddress(outbound), reason);
    return new CallException(
        outbound
            .classifier()
            .classify(new CallEnding.NoResponse(CallException.error(kind, status, detail))));
  }

  /** Returns the address without its query and user info, which may contain secrets. */
  private static String safeAddress(OutboundRequest outbound) {
    var port = outbound.uri().getPort() < 0 ? "" : ":" + outbound.uri().getPort();
    return outbound.uri().getScheme()
        + "://"
        + outbound.uri().getHost()
        + port
        + outbound.uri().getRawPath();
  }

  @Override
  public void close() {
    client.close();
    identified.asMap().values().forEach(OutboundClient::close);
    threads.shutdownNow();
  }

  /** Reads a body up to a size limit, and cancels the transfer beyond it. */
  private static Received read(InputStream body, long limit) {
    var collected = new ByteStringBuilder();
    Optional<Truncation> truncation = Optional.empty();
    try (body) {
      ByteStreams.copy(ByteStreams.limit(body, limit), collected.asOutputStream());
      if (body.read() >= 0) {
        truncation = Optional.of(new Truncation("runtime", "with more than " + limit + " bytes"));
      }
    } catch (IOException e) {
      String reason = "but its body was interrupted: " + Throwables.getRootCause(e).getMessage();
      truncation = Optional.of(new Truncation("communication", reason));
    }
    return new Received(collected.result(), truncation);
  }

  /** The bytes received. They are the complete body unless there is a truncation. */
  private record Received(ByteString bytes, Optional<Truncation> truncation) {}

  /** The reason why the rest of the body is missing. */
  private record Truncation(String kind, String reason) {}
}
