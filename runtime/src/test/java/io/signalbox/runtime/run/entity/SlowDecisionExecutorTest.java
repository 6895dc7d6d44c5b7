package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.support.concurrent.CpuScheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SlowDecisionExecutorTest {
  private final SlowDecisionExecutor lane = new SlowDecisionExecutor(new CpuScheduler(2));
  private final SlowDecisionExecutor.CpuUsage use = new SlowDecisionExecutor.CpuUsage();

  /** So much of a processor, however busy the machine is. */
  private static int work(Duration time) {
    var cpu = ManagementFactory.getThreadMXBean();
    long end = cpu.getCurrentThreadCpuTime() + time.toNanos();
    int rounds = 0;
    while (cpu.getCurrentThreadCpuTime() < end) {
      rounds++;
    }
    return rounds;
  }

  private void turn(Duration time) {
    var _ = lane.decide("t", "a", use, () -> work(time)).toCompletableFuture().join();
  }

  @Test
  void anUnknownWorkflowIsOffloadedUntilItProvesFast() {
    assertThat(lane.shouldOffload("a", use)).isTrue();
    turn(Duration.ofMillis(1));
    assertThat(lane.shouldOffload("a", use)).isFalse();
  }

  @Test
  void aWorkflowWithSlowDecisionsStaysOffloaded() {
    turn(Duration.ofMillis(60));
    assertThat(lane.shouldOffload("a", new SlowDecisionExecutor.CpuUsage())).isTrue();
  }

  @Test
  void aLargeRunIsOffloadedAndOthersOfItsWorkflowAreNot() {
    turn(Duration.ofMillis(1));
    // Usage decays with time, so a slow machine needs more than the 25 decisions of a fast one.
    for (int i = 0; i < 500 && !lane.shouldOffload("a", use); i++) {
      int _ = lane.runInline("a", use, () -> work(Duration.ofMillis(4)));
    }
    assertThat(lane.shouldOffload("a", use)).isTrue();
    assertThat(lane.shouldOffload("a", new SlowDecisionExecutor.CpuUsage())).isFalse();
  }
}
