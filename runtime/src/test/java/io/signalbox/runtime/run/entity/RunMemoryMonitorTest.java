package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.RunSimulator;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunMemoryMonitorTest {
  private final List<RunInput.MemoryExceeded> evicted = new ArrayList<>();

  private RunMemoryMonitor growth(long most) {
    return new RunMemoryMonitor(
        new RunId("t", "r"), most, new RunMemoryAccounting(1, 1), evicted::add);
  }

  private static RunSimulator holding(int characters) {
    return RunSimulator.of("- hold: {wait: {hours: 1}}")
        .start("\"" + "x".repeat(characters) + "\"");
  }

  @Test
  void aSharedValueCountsOnceHoweverOftenItIsReferenced() {
    RunSimulator play = holding(60_000);
    assertThat(
            growth(100_000)
                .afterBatch(
                    play.state, play.state, JsonMemoryEstimator.of(play.turns.getFirst().facts())))
        .isEmpty();
  }

  @Test
  void exceedingTheMemoryLimitIsDetected() {
    RunSimulator play = holding(200_000);
    assertThat(growth(100_000).afterBatch(play.state, play.state, 200_000).orElseThrow().bytes())
        .isBetween(200_000L, 210_000L);
  }

  @Test
  void aRecoveredRunIsMeasuredEvenIfItDoesNotGrow() {
    RunSimulator play = holding(200_000);
    RunMemoryMonitor monitor = growth(100_000);
    monitor.onRecovered(play.state);
    assertThat(monitor.afterBatch(play.state, play.state, 0)).isPresent();
  }

  @Test
  void anOrdinaryRunIsNeverEvictedForOthers() {
    growth(1 << 20).measure(holding(200_000).state);
    assertThat(evicted).isEmpty();
    growth(1 << 20).measure(holding(300_000).state);
    assertThat(evicted).hasSize(1);
  }
}
