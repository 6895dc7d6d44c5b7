package io.signalbox.boot.connector;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class GatewayClockTest {
  private static final Instant GATEWAY = Instant.parse("2030-01-01T00:00:00Z");

  private long nanos;
  private Instant wall = Instant.parse("2026-06-01T12:00:00Z");
  private final GatewayClock clock = new GatewayClock(() -> nanos, () -> wall);

  private void pass(long seconds) {
    nanos += Duration.ofSeconds(seconds).toNanos();
    wall = wall.plusSeconds(seconds);
  }

  @Test
  void theLocalClockMayBeWrongByYears() {
    clock.synchronize(clock.requestTime(), GATEWAY);
    pass(5);
    assertThat(clock.instant()).isEqualTo(GATEWAY.plusSeconds(5));
  }

  @Test
  void responseLatencyCountsAsElapsedTime() {
    var asked = clock.requestTime();
    pass(3);
    clock.synchronize(asked, GATEWAY);
    assertThat(clock.instant()).isEqualTo(GATEWAY.plusSeconds(3));
  }

  @Test
  void timeThatAMachineSleptThroughCounts() {
    var asked = clock.requestTime();
    clock.synchronize(asked, GATEWAY);
    wall = wall.plusSeconds(600);
    assertThat(clock.instant()).isEqualTo(GATEWAY.plusSeconds(600));
    assertThat(clock.elapsedSince(asked)).isEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void aClockThatIsSetBackDoesNotGiveTimeBack() {
    clock.synchronize(clock.requestTime(), GATEWAY);
    pass(10);
    wall = wall.minusSeconds(3600);
    assertThat(clock.instant()).isEqualTo(GATEWAY.plusSeconds(10));
  }
}
