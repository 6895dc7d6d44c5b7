package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ViewLagMeterTest {
  private final ViewLagMeter meter = new ViewLagMeter();
  private long seconds = 1_000;

  @Test
  void viewsThatKeepUpOrHaveNothingToReadDoNotLag() {
    for (int i = 0; i < 200; i++) {
      assertThat(after(1, i, i + 2)).isLessThanOrEqualTo(1);
    }
    for (int i = 0; i < 200; i++) {
      assertThat(after(1, 201, 201)).isZero();
    }
  }

  @Test
  void viewsThatAdvanceTooSlowlyLagUntilTheyCatchUp() {
    long lag = 0;
    for (int i = 0; i <= 140; i++) {
      lag = after(1, i, 2 * i + 1);
    }
    assertThat(lag).isEqualTo(70);
    assertThat(after(1, 280, 283)).isOne();
  }

  @Test
  void aBacklogFromBeforeAStartAnOutageOrARestoreCountsAsNew() {
    assertThat(after(0, 5, 9_000)).isZero();
    assertThat(after(3_600, 5, 9_000)).isEqualTo(3);
    assertThat(after(1, 5, 7)).isZero();
  }

  private long after(int pause, long read, long written) {
    seconds += pause;
    return meter.observe(read, written, Duration.ofSeconds(seconds).toNanos()).toSeconds();
  }
}
