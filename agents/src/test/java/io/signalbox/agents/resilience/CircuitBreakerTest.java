package io.signalbox.agents.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.resilience.CircuitBreaker.LateCalls;
import io.signalbox.agents.resilience.CircuitBreaker.Open;
import io.signalbox.agents.resilience.CircuitBreaker.Permit;
import io.signalbox.agents.resilience.CircuitBreaker.Phase;
import io.signalbox.agents.resilience.CircuitBreaker.Saturated;
import io.signalbox.agents.resilience.CircuitBreaker.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CircuitBreakerTest {
  private final List<Phase> changes = new ArrayList<>();

  private CircuitBreaker breaker(int threshold, LateCalls lateCalls) {
    return new CircuitBreaker(threshold, Duration.ofSeconds(30), lateCalls, changes::add);
  }

  private static Instant at(int second) {
    return Instant.ofEpochSecond(second);
  }

  private static Permit admit(CircuitBreaker breaker, int second) {
    return (Permit) breaker.acquire(at(second), 10);
  }

  private static void failAt(CircuitBreaker breaker, int second) {
    admit(breaker, second).fail(at(second), Duration.ZERO);
  }

  @Test
  void onlyConsecutiveFailuresOpenTheCircuit() {
    CircuitBreaker breaker = breaker(2, LateCalls.IGNORE);
    failAt(breaker, 0);
    admit(breaker, 1).succeed(at(1));
    failAt(breaker, 2);
    admit(breaker, 3).release(at(3));
    assertThat(breaker.status(at(3))).isEqualTo(new Status(Phase.CLOSED, 1));
    failAt(breaker, 4);
    assertThat(breaker.acquire(at(33), 10)).isEqualTo(new Open(at(34)));
  }

  @Test
  void oneTrialCallReopensOrClosesTheCircuit() {
    CircuitBreaker breaker = breaker(1, LateCalls.IGNORE);
    failAt(breaker, 0);
    Permit trial = admit(breaker, 30);
    assertThat(breaker.acquire(at(30), 10)).isEqualTo(new Saturated(1));
    trial.fail(at(31), Duration.ZERO);
    assertThat(breaker.acquire(at(60), 10)).isEqualTo(new Open(at(61)));
    admit(breaker, 61).succeed(at(62));
    assertThat(changes)
        .containsExactly(Phase.OPEN, Phase.HALF_OPEN, Phase.OPEN, Phase.HALF_OPEN, Phase.CLOSED);
  }

  @Test
  void withoutAThresholdOnlyRetryAfterOpensTheCircuit() {
    CircuitBreaker breaker = breaker(0, LateCalls.COUNT);
    failAt(breaker, 0);
    admit(breaker, 0).fail(at(0), Duration.ofSeconds(5));
    assertThat(breaker.acquire(at(4), 10)).isEqualTo(new Open(at(5)));
    assertThat(breaker.status(at(5)).phase()).isEqualTo(Phase.CLOSED);
  }

  @Test
  void concurrentCallsAreLimited() {
    CircuitBreaker breaker = breaker(1, LateCalls.COUNT);
    Permit first = admit(breaker, 0);
    assertThat(breaker.acquire(at(0), 1)).isEqualTo(new Saturated(1));
    first.release(at(1));
    assertThat(breaker.acquire(at(1), 1)).isInstanceOf(Permit.class);
  }

  @Test
  void ignoredLateCallsNeitherDelayNorDecideTheTrial() {
    CircuitBreaker breaker = breaker(1, LateCalls.IGNORE);
    Permit late = admit(breaker, 0);
    failAt(breaker, 0);
    assertThat(breaker.acquire(at(30), 10)).isInstanceOf(Permit.class);
    late.succeed(at(31));
    assertThat(breaker.acquire(at(31), 10)).isEqualTo(new Saturated(1));
  }

  @Test
  void countedLateCallsDelayTheTrialAndExtendTheOpenPeriod() {
    CircuitBreaker breaker = breaker(1, LateCalls.COUNT);
    Permit late = admit(breaker, 0);
    failAt(breaker, 0);
    assertThat(breaker.acquire(at(30), 10)).isEqualTo(new Saturated(1));
    late.fail(at(40), Duration.ZERO);
    assertThat(breaker.acquire(at(41), 10)).isEqualTo(new Open(at(70)));
  }
}
