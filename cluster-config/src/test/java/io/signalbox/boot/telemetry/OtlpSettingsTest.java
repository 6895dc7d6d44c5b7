package io.signalbox.boot.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OtlpSettingsTest {
  private static Optional<OtlpSettings> read(String endpoint, String headers) {
    return OtlpSettings.from(
        ConfigFactory.parseMap(
            Map.of("endpoint", endpoint, "headers", headers, "sample-ratio", 1)));
  }

  @Test
  void nothingIsSentUnlessACollectorIsNamed() {
    assertThat(read("", "a=b")).isEmpty();
  }

  @Test
  void theStandardVariablesAreUnderstood() {
    assertThat(read("http://collector:4318/", "authorization=Bearer%20x, team=edge"))
        .contains(
            new OtlpSettings(
                URI.create("http://collector:4318"),
                Map.of("authorization", "Bearer x", "team", "edge")));
  }

  @Test
  void invalidSettingsAreRefused() {
    assertThatThrownBy(() -> OtlpSettings.from(ConfigFactory.parseString("sample-ratio = 10")))
        .hasMessageContaining("between 0 and 1");
    assertThatThrownBy(() -> read("collector:4317", "")).hasMessageContaining("http://HOST:4318");
    assertThatThrownBy(() -> read("http://collector:4318", "secret"))
        .hasMessageContaining("NAME=VALUE")
        .hasMessageNotContaining("secret");
  }
}
