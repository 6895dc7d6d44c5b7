package io.signalbox.boot.telemetry;

import static io.opentelemetry.sdk.metrics.data.AggregationTemporality.CUMULATIVE;
import static io.opentelemetry.sdk.metrics.internal.data.ImmutableMetricData.createDoubleGauge;
import static io.opentelemetry.sdk.metrics.internal.data.ImmutableMetricData.createDoubleHistogram;
import static io.opentelemetry.sdk.metrics.internal.data.ImmutableMetricData.createDoubleSum;
import static scala.jdk.javaapi.CollectionConverters.asJava;

import com.google.common.primitives.Longs;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.metrics.data.DoublePointData;
import io.opentelemetry.sdk.metrics.data.GaugeData;
import io.opentelemetry.sdk.metrics.data.HistogramData;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.metrics.data.SumData;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.signalbox.protocol.trace.Traces;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import kamon.Kamon;
import kamon.metric.Distribution;
import kamon.metric.Instrument;
import kamon.metric.MetricSnapshot;
import kamon.metric.PeriodSnapshot;
import kamon.tag.Lookups;
import kamon.tag.Tag;
import kamon.tag.TagSet;
import kamon.trace.Span;

/** Converts Kamon's metrics and spans to those of OpenTelemetry's SDK. It is not thread-safe. */
final class OtlpConverter implements IdGenerator {
  private static final double NANOS = 1e9;
  private static final InstrumentationScopeInfo SCOPE =
      InstrumentationScopeInfo.create("signalbox");

  /** The conventions' histogram bounds in seconds, with longer ones added for model calls. */
  private static final List<Double> BOUNDS =
      List.of(
          0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0,
          300.0, 600.0, 1800.0, 3600.0);

  private final Resource node;
  private final Tracer tracer;

  // The SDK takes the ids of a span only from its generator.
  private String traceId = "";
  private String spanId = "";

  OtlpConverter(Map<String, String> attributes) {
    var resource =
        Resource.builder()
            .put("service.name", Kamon.environment().service())
            .put("service.instance.id", Kamon.environment().incarnation());
    attributes.forEach(resource::put);
    node = resource.build();
    tracer =
        SdkTracerProvider.builder()
            .setResource(node)
            .setIdGenerator(this)
            // Without a processor, the SDK would record nothing.
            .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
            .build()
            .get("signalbox");
  }

  @Override
  public String generateTraceId() {
    return traceId;
  }

  @Override
  public String generateSpanId() {
    return spanId;
  }

  SpanData toSpan(Span.Finished it) {
    traceId = it.trace().id().string();
    spanId = it.tags().get(Lookups.optional(Traces.ID)).orElse(it.id().string());
    var parent =
        SpanContext.create(
            traceId, it.parentId().string(), TraceFlags.getSampled(), TraceState.getDefault());
    var span =
        tracer
            .spanBuilder(it.operationName())
            .setParent(Context.root().with(io.opentelemetry.api.trace.Span.wrap(parent)))
            .setSpanKind(SpanKind.valueOf(it.kind().toString().toUpperCase(Locale.ROOT)))
            .setAllAttributes(attributes(it.tags().without(Traces.ID).without("error.message")))
            .setStartTimestamp(it.from())
            .startSpan();
    if (it.hasError()) {
      span.setStatus(StatusCode.ERROR, it.tags().get(Lookups.plain("error.message")));
    }
    span.end(it.to());
    return ((ReadableSpan) span).toSpanData();
  }

  /** A renamed metric appears under both of its names. */
  List<MetricData> toMetrics(PeriodSnapshot recorded) {
    PeriodSnapshot all = MetricAliases.withOldNames(recorded);
    long from = ChronoUnit.NANOS.between(Instant.EPOCH, all.from());
    long to = ChronoUnit.NANOS.between(Instant.EPOCH, all.to());
    List<MetricData> metrics = new ArrayList<>();
    for (var it : asJava(all.counters())) {
      var sum = SumData.createDoubleSumData(true, CUMULATIVE, points(it, from, to));
      metrics.add(createDoubleSum(node, SCOPE, it.name(), it.description(), "", sum));
    }
    for (var it : asJava(all.gauges())) {
      var gauge = GaugeData.createDoubleGaugeData(points(it, from, to));
      metrics.add(createDoubleGauge(node, SCOPE, it.name(), it.description(), "", gauge));
    }
    for (var it : asJava(all.timers())) {
      var points = asJava(it.instruments()).stream().map(series -> buckets(series, from, to));
      var times = HistogramData.create(CUMULATIVE, points.toList());
      metrics.add(createDoubleHistogram(node, SCOPE, it.name(), it.description(), "s", times));
    }
    return metrics;
  }

  private static List<DoublePointData> points(
      MetricSnapshot<?, Object> metric, long from, long to) {
    List<DoublePointData> points = new ArrayList<>();
    for (var it : asJava(metric.instruments())) {
      double value = ((Number) it.value()).doubleValue();
      points.add(DoublePointData.create(from, to, attributes(it.tags()), value, List.of()));
    }
    return points;
  }

  private static HistogramPointData buckets(
      Instrument.Snapshot<Distribution> series, long from, long to) {
    long[] counts = new long[BOUNDS.size() + 1];
    for (Distribution.Bucket it : asJava(series.value().buckets())) {
      int found = Collections.binarySearch(BOUNDS, it.value() / NANOS);
      counts[found < 0 ? -found - 1 : found] += it.frequency();
    }
    double sum = series.value().sum() / NANOS;
    return HistogramPointData.create(
        from, to, attributes(series.tags()), sum, false, 0, false, 0, BOUNDS, Longs.asList(counts));
  }

  private static Attributes attributes(TagSet tags) {
    var all = Attributes.builder();
    for (Tag tag : asJava(tags.all())) {
      String key = tag.key();
      switch (Tag.unwrapValue(tag)) {
        case Long number -> all.put(key, number);
        case Boolean bool -> all.put(key, bool);
        case String text when key.equals(Traces.FINISH_REASONS) ->
            all.put(key, new String[] {text});
        case String text when key.equals(Traces.FIRST_CHUNK) ->
            all.put(key, Double.parseDouble(text));
        case Object text -> all.put(key, text.toString());
      }
    }
    return all.build();
  }
}
