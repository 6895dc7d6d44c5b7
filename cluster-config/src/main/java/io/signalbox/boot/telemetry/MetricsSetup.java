package io.signalbox.boot.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.PeriodSnapshot;
import kamon.module.MetricReporter;
import kamon.prometheus.PrometheusReporter;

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
    return new PrometheusReporter("kamon.prometheus", config) {
      @Override
      public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
        super.reportPeriodSnapshot(MetricAliases.withOldNames(snapshot));
      }
    };
  }
}
