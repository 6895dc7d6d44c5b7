package io.signalbox.boot.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.trace.Traces;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import kamon.Kamon;
import kamon.metric.Distribution;
import kamon.metric.Instrument;
import kamon.metric.MetricSnapshot;
import kamon.metric.PeriodSnapshot;
import kamon.module.CombinedReporter;
import kamon.tag.Lookups;
import kamon.tag.Tag;
import kamon.tag.TagSet;
import kamon.trace.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Exports metrics and spans to an OpenTelemetry collector on a dedicated thread. Data that the
 * collector does not accept in time is dropped, with one warning per outage.
 */
final class OtlpReporter implements CombinedReporter {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpReporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
  private final MetricTotals totals = new MetricTotals();
  private final OtlpSettings settings;
  private volatile boolean failing;

  OtlpReporter(OtlpSettings settings) {
    this.settings = settings;
  }

  /** Exports cumulative values, from which back ends can compute deltas. */
  @Override
  public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
    totals.add(snapshot);
    send("/v1/metrics", OtlpJson.metrics(totals.get()));
  }

  @Override
  public void reportSpans(Seq<Span.Finished> spans) {
    if (!spans.isEmpty()) {
      send("/v1/traces", OtlpJson.spans(spans));
    }
  }

  private void send(String path, JsonNode body) {
    HttpRequest.Builder request =
        OutboundProxy.newRequest(URI.create(settings.endpoint() + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
    settings.headers().forEach(request::setHeader);
    try {
      int status =
          client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
      recordResult(status < 300 ? "" : "it returned status " + status);
    } catch (IOException e) {
      recordResult(e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void recordResult(String error) {
    if (!error.isEmpty() && !failing) {
      LOG.warn("Telemetry is lost because {} does not accept it: {}", settings.endpoint(), error);
    }
    failing = !error.isEmpty();
  }

  @Override
  public void stop() {
    client.shutdownNow();
  }

  @Override
  public void reconfigure(Config config) {
    // The gateway's settings are fixed at startup.
  }

  /** Encodes metrics and spans in the JSON format of OTLP 1. */
  static final class OtlpJson {
    private static final double NANOS = 1e9;
    private static final int CUMULATIVE = 2;

    /**
     * Histogram bounds in seconds. They follow the semantic conventions, with longer ones added for
     * model calls.
     */
    private static final List<Double> BOUNDS =
        List.of(
            0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0,
            300.0, 600.0, 1800.0, 3600.0);

    /** Encodes the metrics. A renamed metric appears under both of its names. */
    static JsonNode metrics(PeriodSnapshot recorded) {
      PeriodSnapshot all = MetricAliases.withOldNames(recorded);
      ObjectNode body = Json.object();
      ArrayNode metrics = scope(body, "resourceMetrics", "scopeMetrics").putArray("metrics");
      for (var it : CollectionConverters.asJava(all.counters())) {
        ObjectNode sum = metric(metrics, it).putObject("sum");
        sum.put("aggregationTemporality", CUMULATIVE).put("isMonotonic", true);
        points(
            sum, it, all, (point, value) -> point.put("asDouble", ((Number) value).doubleValue()));
      }
      for (var it : CollectionConverters.asJava(all.gauges())) {
        ObjectNode gauge = metric(metrics, it).putObject("gauge");
        points(
            gauge,
            it,
            all,
            (point, value) -> point.put("asDouble", ((Number) value).doubleValue()));
      }
      for (var it : CollectionConverters.asJava(all.timers())) {
        ObjectNode histogram = metric(metrics, it).put("unit", "s").putObject("histogram");
        histogram.put("aggregationTemporality", CUMULATIVE);
        points(histogram, it, all, OtlpJson::buckets);
      }
      return body;
    }

    static JsonNode spans(Seq<Span.Finished> finished) {
      ObjectNode body = Json.object();
      ArrayNode spans = scope(body, "resourceSpans", "scopeSpans").putArray("spans");
      for (Span.Finished it : CollectionConverters.asJava(finished)) {
        ObjectNode span = spans.addObject().put("traceId", it.trace().id().string());
        span.put("spanId", it.tags().get(Lookups.optional(Traces.ID)).orElse(it.id().string()))
            .put("name", it.operationName());
        if (!it.parentId().isEmpty()) {
          span.put("parentSpanId", it.parentId().string());
        }
        span.put("kind", kind(it.kind().toString().toLowerCase(Locale.ROOT)));
        span.put("startTimeUnixNano", nanos(it.from())).put("endTimeUnixNano", nanos(it.to()));
        attributes(span, it.tags().without(Traces.ID));
        if (it.hasError()) {
          span.putObject("status").put("code", 2);
        }
      }
      return body;
    }

    private static int kind(String kind) {
      return kind.contains("server") ? 2 : kind.contains("client") ? 3 : 1;
    }

    private static ObjectNode scope(ObjectNode body, String resources, String scopes) {
      ObjectNode parent = body.putArray(resources).addObject();
      attributes(
          parent.putObject("resource"),
          TagSet.of("service.name", Kamon.environment().service())
              .withTag("service.instance.id", Kamon.environment().incarnation()));
      ObjectNode scope = parent.putArray(scopes).addObject();
      scope.putObject("scope").put("name", "signalbox");
      return scope;
    }

    private static ObjectNode metric(ArrayNode metrics, MetricSnapshot<?, ?> it) {
      return metrics.addObject().put("name", it.name()).put("description", it.description());
    }

    private interface PointWriter<T> {
      void write(ObjectNode point, T value);
    }

    private static <T> void points(
        ObjectNode parent, MetricSnapshot<?, T> metric, PeriodSnapshot all, PointWriter<T> writer) {
      ArrayNode points = parent.putArray("dataPoints");
      for (Instrument.Snapshot<T> it : CollectionConverters.asJava(metric.instruments())) {
        ObjectNode point = points.addObject();
        point.put("startTimeUnixNano", nanos(all.from())).put("timeUnixNano", nanos(all.to()));
        attributes(point, it.tags());
        writer.write(point, it.value());
      }
    }

    private static void buckets(ObjectNode point, Distribution times) {
      long[] counts = new long[BOUNDS.size() + 1];
      for (Distribution.Bucket it : CollectionConverters.asJava(times.buckets())) {
        int slot = 0;
        while (slot < BOUNDS.size() && it.value() / NANOS > BOUNDS.get(slot)) {
          slot++;
        }
        counts[slot] += it.frequency();
      }
      point.put("count", Long.toString(times.count())).put("sum", times.sum() / NANOS);
      ArrayNode bounds = point.putArray("explicitBounds");
      BOUNDS.forEach(bounds::add);
      ArrayNode buckets = point.putArray("bucketCounts");
      for (long count : counts) {
        buckets.add(Long.toString(count));
      }
    }

    private static void attributes(ObjectNode parent, TagSet tags) {
      ArrayNode all = parent.putArray("attributes");
      for (Tag tag : CollectionConverters.asJava(tags.all())) {
        ObjectNode value = all.addObject().put("key", tag.key()).putObject("value");
        switch (Tag.unwrapValue(tag)) {
          case Long number -> value.put("intValue", number.toString());
          case Boolean bool -> value.put("boolValue", bool);
          case String text when tag.key().equals(Traces.FINISH_REASONS) ->
              value.putObject("arrayValue").putArray("values").addObject().put("stringValue", text);
          case String text when tag.key().equals(Traces.FIRST_CHUNK) ->
              value.put("doubleValue", Double.parseDouble(text));
          case Object text -> value.put("stringValue", text.toString());
        }
      }
    }

    private static String nanos(Instant at) {
      return Long.toString(at.getEpochSecond() * 1_000_000_000L + at.getNano());
    }
  }
}
