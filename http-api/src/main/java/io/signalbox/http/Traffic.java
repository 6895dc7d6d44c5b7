package io.signalbox.http;

import io.signalbox.http.wire.Call;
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
final class Traffic {
  private static final Metric.Counter REQUESTS =
      Kamon.counter("signalbox.http.requests", "HTTP requests that received a response");
  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.http.request.duration",
          "Time from receiving the request headers to producing the response headers");

  private static final SpanPropagation.W3CTraceContext TRACES =
      new SpanPropagation.W3CTraceContext();

  private final String method;
  private final long began = System.nanoTime();

  private final Span span;

  private Traffic(HttpRequest request) {
    this.method = request.method().value();
    // Joins the caller's trace if the request names one.
    this.span =
        Kamon.serverSpanBuilder(method, "signalbox.http")
            .context(TRACES.read(new TraceHeaders(request), Context.Empty()))
            .start();
  }

  static Traffic begin(HttpRequest request) {
    return new Traffic(request);
  }

  /** Attaches the span to the request, so that work started by the request is traced below it. */
  HttpRequest traced(HttpRequest request) {
    return Traces.sent(span).map(id -> request.addAttribute(Call.SPAN, id)).orElse(request);
  }

  private void finish(String route, int status) {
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
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    DURATION.withTags(tags).record(took);
    finish(route, response.status().intValue());
    return response;
  }
}
