package io.signalbox.boot.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OtlpSettingsTest {
  private static Optional<OtlpSettings> read(String endpoint, String headers, String... variables) {
    Map<String, String> environment = new HashMap<>();
    for (String variable : variables) {
      environment.put("OTEL_" + variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    return OtlpSettings.from(
        ConfigFactory.parseMap(Map.of("endpoint", endpoint, "headers", headers, "sample-ratio", 1)),
        environment);
  }

  @Test
  void nothingIsSentUnlessACollectorIsNamed() {
    assertThat(read("", "a=b")).isEmpty();
  }

  @Test
  void headersDecodeOnlyPercentSigns() {
    var settings = read("http://collector:4318/", "authorization=Basic%20a+b==, share=5%");
    var traces = settings.flatMap(OtlpSettings::traces).orElseThrow();
    assertThat(traces.url()).isEqualTo(URI.create("http://collector:4318/v1/traces"));
    assertThat(traces.headers()).isEqualTo(Map.of("authorization", "Basic a+b==", "share", "5%"));
  }

  @Test
  void theVariablesOfOneSignalOverrideTheGeneralOnesButNoSetting() {
    String[] variables = {
      "EXPORTER_OTLP_TRACES_ENDPOINT=http://traces/in",
      "EXPORTER_OTLP_TRACES_HEADERS=a=1",
      "EXPORTER_OTLP_PROTOCOL=http/protobuf",
      "EXPORTER_OTLP_TRACES_PROTOCOL=http/json",
      "EXPORTER_OTLP_TIMEOUT=250"
    };
    OtlpSettings alone = read("", "", variables).orElseThrow();
    assertThat(alone.metrics()).isEmpty();
    assertThat(alone.traces())
        .contains(
            new OtlpSettings.Receiver(
                URI.create("http://traces/in"),
                Map.of("a", "1"),
                Optional.of(OtlpSettings.JSON),
                false,
                Duration.ofMillis(250)));
    var set = read("http://own", "b=2", variables).flatMap(OtlpSettings::traces).orElseThrow();
    assertThat(set.url()).hasHost("own");
    assertThat(set.headers()).containsOnlyKeys("b");
  }

  @Test
  void variablesDescribeTheNodeSampleAndTurnSignalsOff() {
    OtlpSettings settings =
        read(
                "http://own",
                "",
                "RESOURCE_ATTRIBUTES=service.name=a,zone=eu%2C1",
                "SERVICE_NAME=b",
                "METRICS_EXPORTER=none",
                "TRACES_SAMPLER=parentbased_traceidratio",
                "TRACES_SAMPLER_ARG=0.25")
            .orElseThrow();
    assertThat(settings.resource()).isEqualTo(Map.of("service.name", "b", "zone", "eu,1"));
    assertThat(settings.metrics()).isEmpty();
    assertThat(settings.sampleRatio()).isEqualTo(0.25);
    assertThat(read("http://own", "", "SDK_DISABLED=TRUE")).isEmpty();
  }

  @Test
  void anUnsupportedVariableIsIgnored() {
    assertThat(
            read(
                "http://own",
                "",
                "EXPORTER_OTLP_PROTOCOL=grpc",
                "EXPORTER_OTLP_TIMEOUT=5s",
                "EXPORTER_OTLP_TRACES_ENDPOINT=not a URL",
                "RESOURCE_ATTRIBUTES=zone",
                "TRACES_SAMPLER=xray"))
        .isEqualTo(read("http://own", ""));
  }

  @Test
  void invalidSettingsAreRefused() {
    assertThatThrownBy(
            () -> OtlpSettings.from(ConfigFactory.parseString("sample-ratio = 10"), Map.of()))
        .hasMessageContaining("between 0 and 1");
    assertThatThrownBy(() -> read("collector:4317", "")).hasMessageContaining("http://HOST:4318");
    assertThatThrownBy(() -> read("http://collector:4318", "secret"))
        .hasMessageContaining("NAME=VALUE")
        .hasMessageNotContaining("secret");
  }
}
