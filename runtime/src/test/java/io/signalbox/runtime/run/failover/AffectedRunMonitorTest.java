package io.signalbox.runtime.run.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class AffectedRunMonitorTest {
  @Test
  void onlyALastingFailureIsAWarningAndItIsRepeatedAtIntervals() {
    assertThat(
            LongStream.rangeClosed(1, 130)
                .filter(it -> AffectedRunMonitor.levelOf(it) == Level.WARN))
        .containsExactly(5L, 65L, 125L);
  }
}
