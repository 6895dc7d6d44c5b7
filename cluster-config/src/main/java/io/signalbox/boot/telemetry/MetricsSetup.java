package io.signalbox.boot.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.PeriodSnapshot;
import kamon.module.MetricReporter;
import kamon.prometheus.PrometheusReporter;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Starts metrics collection. All metrics are recorded by explicit calls, without bytecode
 * instrumentation.
 */
public final class MetricsSetup {
  private MetricsSetup() {}

  /**
   * Starts collecting, and exporting if a collector is configured. The supplier returns the metrics
   * in Prometheus text format until {@code end} completes.
   */
  public static Supplier<String> start(Config config, CompletionStage<?> end) {
    PrometheusReporter reporter = prometheus(config);
    var collector = OtlpSettings.from(config.getConfig("signalbox.telemetry"));
    Kamon.initWithoutAttaching(
        collector.isEmpty()
            ? config
            : config.withValue("kamon.trace.sampler", ConfigValueFactory.fromAnyRef("always")));
    if (collector.isPresent()) {
      // Register it only once, because Kamon sends it both metrics and spans whichever type it is
      // registered as.
      MetricReporter otlp = new OtlpReporter(collector.get());
      var _ = Kamon.addReporter("otlp-" + UUID.randomUUID(), otlp);
    }
    // The name must be unique, because Kamon ignores a duplicate and tests run several gateways in
    // one process.
    var registration = Kamon.addReporter("prometheus-" + UUID.randomUUID(), reporter);
    var _ = end.thenRun(registration::cancel);
    return reporter::scrapeData;
  }

  /** Returns a reporter that also exports renamed metrics under their old names. */
  static PrometheusReporter prometheus(Config config) {
    Config withoutServer =
        config.withValue(
            "kamon.prometheus.start-embedded-http-server", ConfigValueFactory.fromAnyRef(false));
    return new PrometheusReporter("kamon.prometheus", config) {
      private volatile String text = super.scrapeData();

      // A reporter never forgets a gauge, such as a deleted budget's, so a new one writes them.
      @Override
      public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
        PeriodSnapshot all = MetricAliases.withOldNames(snapshot);
        PeriodSnapshot empty =
            new PeriodSnapshot(all.from(), all.to(), none(), none(), none(), none(), none());
        PrometheusReporter current = new PrometheusReporter("kamon.prometheus", withoutServer);
        current.reportPeriodSnapshot(withGauges(empty, all));
        super.reportPeriodSnapshot(withGauges(all, empty));
        text = super.scrapeData() + current.scrapeData();
      }

      @Override
      public String scrapeData() {
        return text;
      }
    };
  }

  /** Returns a snapshot with the gauges of another. */
  static PeriodSnapshot withGauges(PeriodSnapshot it, PeriodSnapshot other) {
    return new PeriodSnapshot(
        it.from(),
        it.to(),
        it.counters(),
        other.gauges(),
        it.histograms(),
        it.timers(),
        it.rangeSamplers());
  }

  private static <T> Seq<T> none() {
    return CollectionConverters.asScala(List.<T>of()).toSeq();
  }
}
