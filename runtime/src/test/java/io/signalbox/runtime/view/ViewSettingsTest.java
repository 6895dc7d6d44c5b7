package io.signalbox.runtime.view;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ViewSettingsTest {
  @ParameterizedTest
  @CsvSource({"0, 2, 100", "3, 40, 120", "300, 40, 360", "3, 900, 500", "300, 90, 500"})
  void theReaderPausesLongerAfterALargeBatch(int rows, int elapsedMillis, int pauseMillis) {
    Duration any = Duration.ofSeconds(1);
    var waker = new ViewSettings.WakerSettings(any, 1, any, any, any, any);
    var settings =
        new ViewSettings(ofMillis(100), ofMillis(500), 5000, 1, any, any, any, 1, 1, waker);

    assertThat(settings.pauseAfter(rows, ofMillis(elapsedMillis))).isEqualTo(ofMillis(pauseMillis));
  }
}
