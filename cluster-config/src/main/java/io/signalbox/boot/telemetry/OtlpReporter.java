package io.signalbox.boot.telemetry;

import com.google.common.collect.Lists;
import com.typesafe.config.Config;
import io.opentelemetry.exporter.internal.otlp.metrics.MetricsRequestMarshaler;
import io.opentelemetry.exporter.internal.otlp.traces.TraceRequestMarshaler;
import io.signalbox.protocol.outage.NodeClock;
import java.util.Optional;
import kamon.metric.PeriodSnapshot;
import kamon.module.CombinedReporter;
import kamon.trace.Span;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Exports metrics and spans to an OpenTelemetry collector on a dedicated thread. */
final class OtlpReporter implements CombinedReporter {
  /** Receivers limit the size of a request, and a span with content may have 50 kB. */
  private static final int MAX_SPANS = 256;

  private final MetricTotals totals = new MetricTotals();
  private final OtlpConverter converter;
  private final Optional<OtlpExportQueue> metrics;
  private final Optional<OtlpExportQueue> traces;

  OtlpReporter(OtlpSettings settings) {
    this.converter = new OtlpConverter(settings.resource());
    this.metrics = settings.metrics().map(it -> new OtlpExportQueue(it, NodeClock.SOURCE));
    this.traces = settings.traces().map(it -> new OtlpExportQueue(it, NodeClock.SOURCE));
  }

  /** Exports cumulative values, from which back ends can compute deltas. */
  @Override
  public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
    if (metrics.isPresent()) {
      totals.add(snapshot);
      metrics.get().replace(MetricsRequestMarshaler.create(converter.toMetrics(totals.get())));
      metrics.get().flush();
    }
    traces.ifPresent(OtlpExportQueue::flush); // Waiting spans must not depend on new ones.
  }

  @Override
  public void reportSpans(Seq<Span.Finished> spans) {
    if (traces.isPresent()) {
      var all = CollectionConverters.asJava(spans).stream().map(converter::toSpan).toList();
      for (var batch : Lists.partition(all, MAX_SPANS)) {
        traces.get().add(TraceRequestMarshaler.create(batch));
      }
      traces.get().flush();
    }
  }

  @Override
  public void stop() {
    metrics.ifPresent(OtlpExportQueue::close);
    traces.ifPresent(OtlpExportQueue::close);
  }

  @Override
  public void reconfigure(Config config) {
    // The gateway's settings are fixed at startup.
  }
}
