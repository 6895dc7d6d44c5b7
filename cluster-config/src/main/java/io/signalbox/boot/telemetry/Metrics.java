package io.signalbox.boot.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.module.MetricReporter;
import kamon.prometheus.PrometheusReporter;

/** What the gateway tells of itself; counted by explicit calls, nothing instrumented. */
public final class Metrics {
  private Metrics() {}

  /**
   * Begins to collect, and to send if a collector is named; the supplier gives the metrics as
   * Prometheus text, until {@code end}.
   */
  public static Supplier<String> start(Config config, CompletionStage<?> end) {
    PrometheusReporter reporter = new PrometheusReporter("kamon.prometheus", config);
    var collector = OtlpSettings.from(config.getConfig("signalbox.telemetry"));
    Kamon.initWithoutAttaching(
        collector.isEmpty()
            ? config
            : config.withValue("kamon.trace.sampler", ConfigValueFactory.fromAnyRef("always")));
    if (collector.isPresent()) {
      // once: Kamon gives it metrics and spans alike, whichever it is added as
      MetricReporter otlp = new Otlp(collector.get());
      var _ = Kamon.addReporter("otlp-" + UUID.randomUUID(), otlp);
    }
    // a name that is taken is not fed: in tests a process has more than one gateway
    var registration = Kamon.addReporter("prometheus-" + UUID.randomUUID(), reporter);
    var _ = end.thenRun(registration::cancel);
    return reporter::scrapeData;
  }
}
