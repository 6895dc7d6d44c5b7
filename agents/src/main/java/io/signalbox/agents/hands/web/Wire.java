package io.signalbox.agents.hands.web;

import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.trace.Traces;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import kamon.Kamon;

/**
 * Sends one HTTP request and reports accurately whether it was answered, was certainly not sent, or
 * was lost. It never retries and never follows a redirect.
 */
public final class Wire implements AutoCloseable {
  /** The JDK's error message for a peer that does not speak TLS. */
  private static final Pattern NO_TLS = Pattern.compile("(?i)unrecognized SSL message");

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final WebSettings settings;
  private final InstantSource clock;
  private final HttpClient client;
  private final Egress egress;

  public Wire(WebSettings settings, EgressSettings egress, InstantSource clock) {
    this.egress = new Egress(egress);
    this.settings = settings;
    this.clock = clock;
    this.client =
        HttpClient.newBuilder()
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(settings.connectTimeout())
            .executor(threads)
            .build();
  }

  /** Returns the scope of a call. All of its requests share the call's timeout and lease. */
  public Talk talk(Perform order) {
    var patience = order.tool().map(tool -> tool.timeout()).orElse(settings.timeout());
    return new Talk(
        this,
        clock,
        clock.instant().plus(patience),
        order.leaseUntil(),
        settings.maxRedirects(),
        settings.maxResponseBytes(),
        Stake.of(true, order));
  }

  /**
   * Returns a scope for requests outside a call, such as token requests. They share the given
   * timeout.
   */
  public Talk talk(Duration patience) {
    var until = clock.instant().plus(patience);
    return talk(until, until);
  }

  /** Returns a scope for requests that do not belong to a call of a run. */
  public Talk talk(Instant deadline, Instant leaseUntil) {
    return new Talk(
        this,
        clock,
        deadline,
        leaseUntil,
        settings.maxRedirects(),
        settings.maxResponseBytes(),
        Stake.WRITE);
  }

  Answer send(Ask ask, Duration patience, long maxBytes) throws Setback {
    try (Egress.Pass _ = egress.pass(ask.uri())) {
      return sendOut(ask, patience, maxBytes);
    }
  }

  private Answer sendOut(Ask ask, Duration patience, long maxBytes) throws Setback {
    var coming = client.sendAsync(request(ask), _ -> new BoundedBody(maxBytes));
    try {
      return whole(ask, coming.get(patience.toNanos(), TimeUnit.NANOSECONDS));
    } catch (TimeoutException _) {
      coming.cancel(true);
      throw lost(ask, "timeout", 408, "no answer within " + patience);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      coming.cancel(true);
      throw lost(ask, "communication", 503, "interrupted because the gateway is stopping");
    } catch (ExecutionException e) {
      throw broken(ask, Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /**
   * The body of an error response may be truncated, because its status matters more than its text.
   */
  private static Answer whole(Ask ask, HttpResponse<BoundedBody.Got> response) throws Setback {
    BoundedBody.Got got = response.body();
    int status = response.statusCode();
    if (got.fault().isPresent() && status < 400) {
      var error =
          Setback.error(
              got.fault().get().kind(),
              502,
              "%s answered %d %s".formatted(where(ask), status, got.fault().get().why()));
      throw new Setback(
          ask.stake().outcome(status < 300 ? new Ending.Unread(error) : new Ending.Silent(error)));
    }
    return new Answer(status, response.headers(), got.bytes());
  }

  private static HttpRequest request(Ask ask) throws Setback {
    try {
      var request = HttpRequest.newBuilder(ask.uri());
      request.version(version(ask));
      request.header("User-Agent", "signalbox");
      Traces.sent(Kamon.currentSpan())
          .ifPresent(
              it ->
                  request.setHeader("traceparent", "00-%s-%s-01".formatted(it.trace(), it.span())));
      ask.headers().forEach((name, all) -> request.setHeader(name, String.join(", ", all)));
      var body =
          ask.body()
              .map(bytes -> BodyPublishers.ofByteArray(bytes.toArray()))
              .orElseGet(BodyPublishers::noBody);
      return request.method(ask.method(), body).build();
    } catch (IllegalArgumentException e) {
      throw Setback.invalid("The request cannot be sent: " + e.getMessage());
    }
  }

  /**
   * Requesting HTTP/2 makes the client finish the TLS handshake before it sends, whichever version
   * is negotiated. A failed handshake is then reported as such. Rare races in the client appear as
   * a lost connection and therefore as an unknown outcome.
   */
  private static HttpClient.Version version(Ask ask) {
    return "https".equals(ask.uri().getScheme())
        ? HttpClient.Version.HTTP_2
        : HttpClient.Version.HTTP_1_1;
  }

  private static Setback broken(Ask ask, Throwable cause) {
    if (cause.getMessage() != null && Egress.isDenial(cause)) {
      return Setback.failed("authorization", 403, cause.getMessage())
          .withCode(ErrorCode.EGRESS_DENIED);
    }
    if (neverLeft(cause)) {
      return Setback.failed("communication", 503, where(ask) + " is not reachable: " + tell(cause))
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    }
    return lost(ask, "communication", 502, "connection lost: " + tell(cause));
  }

  /**
   * Returns whether the failure occurred while connecting or during the TLS handshake, before the
   * first byte of the request.
   */
  private static boolean neverLeft(Throwable cause) {
    return cause instanceof ConnectException
        || cause instanceof HttpConnectTimeoutException
        || cause instanceof UnknownHostException
        || cause instanceof SSLHandshakeException
        || cause instanceof SSLPeerUnverifiedException
        || (cause instanceof SSLException && NO_TLS.matcher(tell(cause)).find());
  }

  private static Setback lost(Ask ask, String kind, int status, String why) {
    var detail = "%s %s: %s".formatted(ask.method(), where(ask), why);
    return new Setback(ask.stake().outcome(new Ending.Silent(Setback.error(kind, status, detail))));
  }

  /** Returns the address without its query and user info, which may contain secrets. */
  private static String where(Ask ask) {
    var port = ask.uri().getPort() < 0 ? "" : ":" + ask.uri().getPort();
    return ask.uri().getScheme() + "://" + ask.uri().getHost() + port + ask.uri().getRawPath();
  }

  private static String tell(Throwable cause) {
    if (cause.getCause() instanceof UnresolvedAddressException) {
      return "its name does not resolve";
    }
    var message = cause.getMessage();
    return message == null ? cause.getClass().getSimpleName() : message;
  }

  @Override
  public void close() {
    client.shutdownNow();
    threads.shutdownNow();
  }
}
