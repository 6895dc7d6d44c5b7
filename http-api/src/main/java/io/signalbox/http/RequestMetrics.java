package io.signalbox.http;

import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.trace.Traces;
import java.time.Duration;
import kamon.Kamon;
import kamon.context.Context;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import kamon.trace.Span;
import kamon.trace.SpanPropagation;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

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

  private final String method;
  private final long startNanos = System.nanoTime();

  private final Span span;

  private RequestMetrics(HttpRequest request) {
    this.method = request.method().value();
    // Joins the caller's trace if the request names one.
    this.span =
        Kamon.serverSpanBuilder(method, "signalbox.http")
            .context(TRACE_PROPAGATION.read(new TraceHeaderReader(request), Context.Empty()))
            .start();
  }

  static RequestMetrics begin(HttpRequest request) {
    return new RequestMetrics(request);
  }

  /** Attaches the span to the request, so that work started by the request is traced below it. */
  HttpRequest withSpan(HttpRequest request) {
    return Traces.sampledId(span).map(id -> request.addAttribute(ApiCall.SPAN, id)).orElse(request);
  }

  private void finishSpan(String route, int status) {
    var _ =
        span.name(method + " " + route)
            .tag("http.request.method", method)
            .tag("http.route", route)
            .tag("http.response.status_code", status);
    if (status >= 500) {
      var _ = span.tag("error.type", Integer.toString(status)).fail("");
    }
    span.finish();
  }

  /** Ends a request that matched no route. */
  HttpResponse end(HttpResponse response) {
    return end("none", response);
  }

  HttpResponse end(String route, HttpResponse response) {
    TagSet tags = TagSet.of("route", route).withTag("method", method);
    REQUESTS.withTags(tags.withTag("status", (long) response.status().intValue())).increment();
    Duration duration = Duration.ofNanos(System.nanoTime() - startNanos);
    DURATION.withTags(tags).record(duration);
    finishSpan(route, response.status().intValue());
    return response;
  }
}
