package io.signalbox.agents.tool.http;

import com.google.common.cache.LoadingCache;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.support.tls.TlsIdentity;
import io.signalbox.protocol.trace.Traces;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Sends one HTTP request and reports accurately whether it was answered, was certainly not sent, or
 * was lost. It never retries and never follows a redirect.
 */
public final class OutboundHttpTransport implements AutoCloseable {
  /** The JDK's error message for a peer that does not speak TLS. */
  private static final Pattern NO_TLS = Pattern.compile("(?i)unrecognized SSL message");

  /** The start of the JDK's error message for a proxy that refuses a CONNECT request. */
  private static final String TUNNEL_REFUSED = "Tunnel failed";

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final OutboundHttpSettings settings;
  private final InstantSource clock;
  private final HttpClient client;
  private final LoadingCache<TlsIdentity, HttpClient> identified;
  private final EgressGuard egress;

  public OutboundHttpTransport(
      OutboundHttpSettings settings, EgressSettings egress, InstantSource clock) {
    this.egress = new EgressGuard(egress);
    this.settings = settings;
    this.clock = clock;
    this.client = newClient().build();
    this.identified = TlsIdentity.clients(tls -> newClient().sslContext(tls).build());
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

  OutboundResponse send(OutboundRequest outbound, Duration timeout, long maxBytes)
      throws CallException {
    try (EgressGuard.Permit _ = egress.permit(outbound.uri())) {
      return exchange(outbound, timeout, maxBytes);
    }
  }

  private OutboundResponse exchange(OutboundRequest outbound, Duration timeout, long maxBytes)
      throws CallException {
    var http = outbound.identity().map(identified::getUnchecked).orElse(client);
    var pending = http.sendAsync(toHttpRequest(outbound), _ -> new BoundedBodySubscriber(maxBytes));
    try {
      return toResponse(outbound, pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException _) {
      pending.cancel(true);
      throw noResponse(outbound, "timeout", 408, "no answer within " + timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      pending.cancel(true);
      throw noResponse(
          outbound, "communication", 503, "interrupted because the gateway is stopping");
    } catch (ExecutionException e) {
      throw classifyFailure(outbound, Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /**
   * The body of an error response may be truncated, because its status matters more than its text.
   */
  private static OutboundResponse toResponse(
      OutboundRequest outbound, HttpResponse<BoundedBodySubscriber.Received> response)
      throws CallException {
    BoundedBodySubscriber.Received received = response.body();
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

  private static HttpRequest toHttpRequest(OutboundRequest outbound) throws CallException {
    try {
      var request = OutboundProxy.newRequest(outbound.uri());
      request.version(version(outbound));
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

  /**
   * Requesting HTTP/2 makes the client finish the TLS handshake before it sends, whichever version
   * is negotiated. A failed handshake is then reported as such. Rare races in the client appear as
   * a lost connection and therefore as an unknown outcome.
   */
  private static HttpClient.Version version(OutboundRequest outbound) {
    return "https".equals(outbound.uri().getScheme())
        ? HttpClient.Version.HTTP_2
        : HttpClient.Version.HTTP_1_1;
  }

  private static CallException classifyFailure(OutboundRequest outbound, Throwable cause) {
    if (cause.getMessage() != null && EgressGuard.isDenial(cause)) {
      return CallException.forbidden(cause.getMessage()).withCode(ErrorCode.EGRESS_DENIED);
    }
    if (failedBeforeSending(cause)) {
      String proxy =
          OutboundProxy.serverFor(outbound.uri()).map(it -> " through the proxy " + it).orElse("");
      String detail = safeAddress(outbound) + " is not reachable" + proxy + ": " + describe(cause);
      return CallException.failed("communication", 503, detail)
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    }
    return noResponse(outbound, "communication", 502, "connection lost: " + describe(cause));
  }

  /**
   * Returns whether the failure occurred while connecting or during the TLS handshake, before the
   * first byte of the request.
   */
  private static boolean failedBeforeSending(Throwable cause) {
    return cause instanceof ConnectException
        || cause instanceof HttpConnectTimeoutException
        || cause instanceof UnknownHostException
        || describe(cause).startsWith(TUNNEL_REFUSED)
        || cause instanceof SSLHandshakeException
        || cause instanceof SSLPeerUnverifiedException
        || (cause instanceof SSLException && NO_TLS.matcher(describe(cause)).find());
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

  private static String describe(Throwable cause) {
    if (cause.getCause() instanceof UnresolvedAddressException) {
      return "its name does not resolve";
    }
    var message = cause.getMessage();
    return message == null ? cause.getClass().getSimpleName() : message;
  }

  @Override
  public void close() {
    client.shutdownNow();
    identified.asMap().values().forEach(HttpClient::shutdownNow);
    threads.shutdownNow();
  }

  /**
   * Collects a response body up to a size limit and cancels the transfer beyond it. It returns the
   * bytes received and the reason why any are missing.
   */
  private static final class BoundedBodySubscriber
      implements BodySubscriber<BoundedBodySubscriber.Received> {
    private final CompletableFuture<Received> result = new CompletableFuture<>();
    private final ByteStringBuilder collected = new ByteStringBuilder();
    private final long limit;
    private Flow.@Nullable Subscription upstream;

    /** The bytes received. They are the complete body unless there is a truncation. */
    record Received(ByteString bytes, Optional<Truncation> truncation) {}

    /** The reason why the rest of the body is missing. */
    record Truncation(String kind, String reason) {}

    BoundedBodySubscriber(long limit) {
      this.limit = limit;
    }

    @Override
    public CompletionStage<Received> getBody() {
      return result;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      upstream = subscription;
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      for (var buffer : buffers) {
        if (collected.length() + (long) buffer.remaining() > limit) {
          completePartially("runtime", "with more than %d bytes".formatted(limit));
          cancel();
          return;
        }
        collected.append(ByteString.fromByteBuffer(buffer));
      }
    }

    @Override
    public void onError(Throwable failure) {
      completePartially("communication", "but its body was interrupted: " + failure.getMessage());
    }

    @Override
    public void onComplete() {
      result.complete(new Received(collected.result(), Optional.empty()));
    }

    private void completePartially(String kind, String reason) {
      result.complete(new Received(collected.result(), Optional.of(new Truncation(kind, reason))));
    }

    private void cancel() {
      if (upstream != null) {
        upstream.cancel();
      }
    }
  }
}
