package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.engine.run.interpreter.decision.DslExtensionLimits;
import io.signalbox.runtime.RuntimeSettings;
import org.junit.jupiter.api.Test;

class DslExtensionLimitsTest {
  private static DslExtensionLimits read(String settings) {
    Config runtime =
        ConfigFactory.parseString(settings)
            .withFallback(ConfigFactory.defaultReference())
            .resolve()
            .getConfig("signalbox.runtime");
    return RuntimeSettings.from(runtime).limits().beyond();
  }

  @Test
  void theDefaultsAreThoseOfTheTests() {
    assertThat(read("")).isEqualTo(DslExtensionLimits.STANDARD);
  }

  @Test
  void everyKeyIsRead() {
    assertThat(
            read(
                """
                signalbox.runtime.runs.extensions {
                  map-items = 1, map-concurrency = 2, max-concurrency = 3
                  compensations = 4, labels = 5, label-length = 6
                }
                """))
        .isEqualTo(new DslExtensionLimits(1, 2, 3, 4, 5, 6));
  }

  @Test
  void everyLimitMustBeAtLeastOne() {
    assertThatThrownBy(() -> read("signalbox.runtime.runs.extensions.labels = 0"))
        .hasMessageContaining("signalbox.runtime.runs.extensions.labels");
  }
}
