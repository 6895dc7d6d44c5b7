package io.signalbox.http;

import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.protocol.trace.Traces;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.context.Context;
import kamon.context.HttpPropagation;
import kamon.metric.Counter;
import kamon.metric.Metric;
import kamon.metric.Timer;
import kamon.tag.TagSet;
import kamon.trace.Span;
import kamon.trace.SpanPropagation;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import scala.Option;
import scala.collection.immutable.Map;
import scala.collection.immutable.Map$;

/**
 * Counts, times and traces a request. Metrics are tagged by route pattern, method and status, never
 * by ID.
 */
final class RequestMetrics {
  private static final Metric.Counter REQUESTS =
      Kamon.counter("signalbox.http.requests", "HTTP requests that received a response");
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.http.request.duration",
          "Time from receiving the request headers to producing the response headers");

  private static final SpanPropagation.W3CTraceContext TRACE_PROPAGATION =
      new SpanPropagation.W3CTraceContext();

  /** The instruments are kept, because Kamon would hash their tags again for every request. */
  private static final ConcurrentMap<Series, Instruments> INSTRUMENTS = new ConcurrentHashMap<>();

  private record Series(String route, String method, int status) {
    Instruments instruments() {
      TagSet tags = TagSet.of("route", route).withTag("method", method);
      return new Instruments(
          REQUESTS.withTags(tags.withTag("status", (long) status)), DURATION.withTags(tags));
    }
  }

  private record Instruments(Counter requests, Timer duration) {}

  private final String method;
  private final long startNanos = System.nanoTime();

  private final Span span;

  /**
   * The work of a request inherits this id even if sampling drops the trace, and is dropped too.
   */
  private Optional<SpanId> parentOfWork;

  private RequestMetrics(HttpRequest request) {
    this.method = request.method().value();
    // Joins the caller's trace if the request names one.
    Span started =
        isProbe(request)
            ? Span.Key().emptyValue()
            : Kamon.serverSpanBuilder(method, "signalbox.http")
                .context(TRACE_PROPAGATION.read(new TraceHeaderReader(request), Context.Empty()))
                .start(NodeClock.now());
    this.parentOfWork = Traces.sampledId(started);
    this.span = Traces.sample(started);
  }

  private static boolean isProbe(HttpRequest request) {
    String path = request.getUri().path();
    return path.equals("/metrics") || path.startsWith("/health/");
  }

  static RequestMetrics begin(HttpRequest request) {
    return new RequestMetrics(request);
  }

  /** Attaches the span to the request, so that work started by the request is traced below it. */
  HttpRequest withSpan(HttpRequest request) {
    return parentOfWork.map(id -> request.addAttribute(ApiCall.SPAN, id)).orElse(request);
  }

  /** Runs work whose log lines are to name the request's trace. */
  <T> T inSpan(Supplier<T> work) {
    return Kamon.runWithSpan(span, false, work::get);
  }

  /** Runs the last work of a request that is counted but not traced, like each one of a flood. */
  <T> T withoutSpan(Supplier<T> work) {
    parentOfWork = Optional.empty();
    return work.get();
  }

  private void finishSpan(String route, int status) {
    var _ =
        span.name(method + " " + route)
            .tag("http.request.method", method)
            .tag("http.route", route)
            .tag("http.response.status_code", status);
    if (status >= 500) {
      var _ = Traces.fail(span, Integer.toString(status), ErrorCode.forStatus(status));
    }
    span.finish(NodeClock.now());
  }

  /** Ends a request that matched no route. */
  HttpResponse end(HttpResponse response) {
    return end("none", response);
  }

  HttpResponse end(String route, HttpResponse response) {
    int status = response.status().intValue();
    Instruments series =
        INSTRUMENTS.computeIfAbsent(new Series(route, method, status), Series::instruments);
    series.requests().increment();
    series.duration().record(System.nanoTime() - startNanos);
    if (parentOfWork.isPresent()) {
      finishSpan(route, status);
    }
    return response;
  }

  /** Gives Kamon access to the trace context headers of a request. */
  private record TraceHeaderReader(HttpRequest request) implements HttpPropagation.HeaderReader {
    @Override
    public Option<String> read(String header) {
      return Option.apply(request.getHeader(header).map(HttpHeader::value).orElse(null));
    }

    @Override
    public Map<String, String> readAll() {
      return Map$.MODULE$.empty();
    }
  }
}
