package io.signalbox.boot.telemetry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.Kamon$;
import kamon.metric.Metric;
import kamon.metric.MetricRegistry;
import kamon.metric.MetricSnapshot;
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
    var reporter = new PrometheusText(config);
    var collector = OtlpSettings.from(config.getConfig("signalbox.telemetry"), System.getenv());
    Kamon.initWithoutAttaching(
        collector.flatMap(OtlpSettings::traces).isEmpty()
            ? config
            : config
                .withValue("kamon.trace.sampler", ConfigValueFactory.fromAnyRef("always"))
                .withValue(
                    "signalbox.telemetry.sample-ratio",
                    ConfigValueFactory.fromAnyRef(collector.get().sampleRatio())));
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

  /**
   * Sets every series to zero, and removes those with a tag that contains the name. The others must
   * stay registered, because classes keep them in constants.
   */
  public static void discardRecorded(String name) {
    MetricRegistry registry = Kamon$.MODULE$.registry();
    PeriodSnapshot recorded = registry.snapshot(true);
    for (var gauge : CollectionConverters.asJava(recorded.gauges())) {
      CollectionConverters.asJava(gauge.instruments())
          .forEach(it -> Kamon.gauge(gauge.name()).withTags(it.tags()).update(0));
    }
    removeSeries(recorded.gauges(), Kamon::gauge, name);
    removeSeries(recorded.counters(), Kamon::counter, name);
    removeSeries(recorded.timers(), Kamon::timer, name);
    var _ = registry.snapshot(true); // A removed series appears in one more snapshot.
  }

  private static void removeSeries(
      Seq<? extends MetricSnapshot<?, ?>> metrics,
      Function<String, Metric<?, ?>> find,
      String name) {
    for (MetricSnapshot<?, ?> metric : CollectionConverters.asJava(metrics)) {
      CollectionConverters.asJava(metric.instruments()).stream()
          .filter(it -> it.tags().toString().contains(name))
          .forEach(it -> find.apply(metric.name()).remove(it.tags()));
    }
  }

  /** Keeps the totals, and writes them as text only when they are scraped. */
  static final class PrometheusText implements MetricReporter {
    private final MetricTotals totals = new MetricTotals();
    private final Config withoutServer;
    private String text = "# No metrics have been collected yet.\n";
    private boolean isOutdated;

    PrometheusText(Config config) {
      withoutServer =
          config.withValue(
              "kamon.prometheus.start-embedded-http-server", ConfigValueFactory.fromAnyRef(false));
    }

    @Override
    public synchronized void reportPeriodSnapshot(PeriodSnapshot snapshot) {
      totals.add(snapshot);
      isOutdated = true;
    }

    /** Returns the text, in which a renamed metric also has its old name. */
    synchronized String scrapeData() {
      if (isOutdated) {
        var writer = new PrometheusReporter("kamon.prometheus", withoutServer);
        writer.reportPeriodSnapshot(MetricAliases.withOldNames(totals.get()));
        text = writer.scrapeData();
        isOutdated = false;
      }
      return text;
    }

    @Override
    public void stop() {
      // It holds no resources.
    }

    @Override
    public void reconfigure(Config config) {
      // The gateway's settings are fixed at startup.
    }
  }
}
