package io.signalbox.boot.telemetry;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kamon.metric.Distribution;
import kamon.metric.Metric;
import kamon.metric.MetricSnapshot;
import kamon.metric.PeriodSnapshot;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Adds up Kamon's periods to the cumulative values that Prometheus and OTLP expect. */
final class MetricTotals {
  private static final Duration UNBOUNDED = Duration.ofDays(3650);

  private final PeriodSnapshot.Accumulator totals =
      PeriodSnapshot.accumulator(UNBOUNDED, Duration.ZERO, UNBOUNDED);
  private PeriodSnapshot last =
      new PeriodSnapshot(Instant.EPOCH, Instant.EPOCH, none(), none(), none(), none(), none());

  synchronized void add(PeriodSnapshot period) {
    last = period;
    var allTimers = CollectionConverters.asJava(period.timers());
    var timers = allTimers.stream().map(MetricTotals::withoutIdleSeries).toList();
    var _ =
        totals.add(
            new PeriodSnapshot(
                period.from(),
                period.to(),
                period.counters(),
                none(),
                period.histograms(),
                CollectionConverters.asScala(timers).toSeq(),
                period.rangeSamplers()));
  }

  /** Returns the totals. The gauges are the last period's, so a deleted budget's gauge is gone. */
  synchronized PeriodSnapshot get() {
    PeriodSnapshot sum = totals.peek();
    return new PeriodSnapshot(
        sum.from(),
        last.to(),
        sum.counters(),
        last.gauges(),
        sum.histograms(),
        sum.timers(),
        sum.rangeSamplers());
  }

  /** Kamon rebuilds a series' whole histogram for each period, even for one without values. */
  private static <S extends Metric.Settings> MetricSnapshot<S, Distribution> withoutIdleSeries(
      MetricSnapshot<S, Distribution> timer) {
    var series = CollectionConverters.asJava(timer.instruments());
    var changed = series.stream().filter(it -> it.value().count() > 0).toList();
    var instruments = CollectionConverters.asScala(changed).toSeq();
    return new MetricSnapshot<>(timer.name(), timer.description(), timer.settings(), instruments);
  }

  private static <T> Seq<T> none() {
    return CollectionConverters.asScala(List.<T>of()).toSeq();
  }
}
