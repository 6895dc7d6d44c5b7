package io.signalbox.boot.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.opentelemetry.exporter.internal.otlp.metrics.MetricsRequestMarshaler;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import kamon.Kamon;
import kamon.metric.MeasurementUnit;
import kamon.metric.MetricRegistry;
import kamon.metric.PeriodSnapshot;
import org.junit.jupiter.api.Test;
import scala.Option;

class MetricAliasesTest {
  private record Renamed(String oldName, String name) {}

  private static final Config WITHOUT_SERVER =
      ConfigFactory.parseString("kamon.prometheus.start-embedded-http-server = no")
          .withFallback(ConfigFactory.defaultReference());

  private static final List<Renamed> RENAMED =
      List.of(
          new Renamed("signalbox.hands.calls", "signalbox.tool.calls"),
          new Renamed("signalbox.http.turned.away", "signalbox.http.rejected"),
          new Renamed("signalbox.http.elsewhere", "signalbox.http.remote.tenant.requests"),
          new Renamed("signalbox.hands.call.duration", "signalbox.tool.call.duration"),
          new Renamed("signalbox.guard.duration", "signalbox.guardrail.duration"),
          new Renamed("signalbox.jvm.heap.most", "signalbox.jvm.heap.max"),
          new Renamed("signalbox.files.most", "signalbox.files.max"),
          new Renamed("signalbox.views.behind", "signalbox.views.lag"));

  @Test
  void prometheusHasEverySampleUnderBothNames() {
    var reporter = new MetricsSetup.PrometheusText(WITHOUT_SERVER);
    reporter.reportPeriodSnapshot(snapshot());
    String text = reporter.scrapeData();
    assertThat(text).contains("signalbox_jvm_heap_most_bytes{", "signalbox_hands_calls_total{");
    for (Renamed it : RENAMED) {
      assertThat(samples(text, it.oldName())).isNotEmpty().isEqualTo(samples(text, it.name()));
    }
  }

  @Test
  void aRemovedGaugeDisappearsUnderBothNamesWhileCountersStay() {
    var reporter = new MetricsSetup.PrometheusText(WITHOUT_SERVER);
    reporter.reportPeriodSnapshot(snapshot());
    reporter.reportPeriodSnapshot(
        new MetricRegistry(ConfigFactory.defaultReference(), Kamon.clock()).snapshot(true));
    assertThat(reporter.scrapeData())
        .contains("signalbox_tool_calls_total{")
        .doesNotContain("signalbox_files_");
  }

  @Test
  void aTimerKeepsItsTotalThroughPeriodsWithoutValues() {
    var reporter = new MetricsSetup.PrometheusText(WITHOUT_SERVER);
    MetricRegistry registry = new MetricRegistry(ConfigFactory.defaultReference(), Kamon.clock());
    var timer = registry.timer("t", Option.empty(), Option.empty(), Option.empty()).withoutTags();
    int total = 0;
    for (int values : List.of(2, 0, 0, 1)) {
      for (int i = 0; i < values; i++, total++) {
        var _ = timer.record(1_000_000L);
      }
      reporter.reportPeriodSnapshot(registry.snapshot(true));
      assertThat(samples(reporter.scrapeData(), "t_seconds_count"))
          .containsExactly(" " + total + ".0");
    }
  }

  @Test
  void theTotalsEndWithTheLastPeriod() {
    var totals = new MetricTotals();
    PeriodSnapshot period = snapshot();
    totals.add(period);
    assertThat(totals.get().to()).isEqualTo(period.to());
  }

  @Test
  void otlpHasEveryDataPointUnderBothNames() throws Exception {
    var json = new ByteArrayOutputStream();
    MetricsRequestMarshaler.create(new OtlpConverter(Map.of()).toMetrics(snapshot()))
        .writeJsonTo(json);
    JsonNode metrics = Json.MAPPER.readTree(json.toByteArray()).findPath("metrics");
    assertThat(metrics).hasSize(2 * RENAMED.size());
    for (Renamed it : RENAMED) {
      assertThat(points(metrics, it.oldName())).hasSize(1).isEqualTo(points(metrics, it.name()));
    }
  }

  private static PeriodSnapshot snapshot() {
    MetricRegistry registry = new MetricRegistry(ConfigFactory.defaultReference(), Kamon.clock());
    for (int i = 0; i < RENAMED.size(); i++) {
      String name = RENAMED.get(i).name();
      if (i < 3) {
        var _ =
            registry
                .counter(name, Option.empty(), Option.empty(), Option.empty())
                .withTag("label", i)
                .increment(i + 1);
      } else if (name.endsWith("duration")) {
        var _ =
            registry
                .timer(name, Option.empty(), Option.empty(), Option.empty())
                .withTag("label", i)
                .record(i * 1_000_000L);
      } else {
        Option<MeasurementUnit> unit =
            name.contains("heap")
                ? Option.apply(MeasurementUnit.information().bytes())
                : Option.empty();
        var _ =
            registry
                .gauge(name, Option.empty(), unit, Option.empty())
                .withTag("label", i)
                .update(i);
      }
    }
    return registry.snapshot(true);
  }

  private static List<String> samples(String text, String name) {
    String prefix = name.replace('.', '_');
    return text.lines()
        .filter(it -> it.startsWith(prefix))
        .map(it -> it.substring(prefix.length()))
        .toList();
  }

  private static List<JsonNode> points(JsonNode metrics, String name) {
    return metrics
        .valueStream()
        .filter(it -> it.path("name").asText().equals(name))
        .flatMap(it -> it.findPath("dataPoints").valueStream())
        .toList();
  }
}
