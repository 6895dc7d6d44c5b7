package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RunId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedMemoryTest {
  private final List<String> told = new ArrayList<>();
  private final RunMemoryAccounting holdings = new RunMemoryAccounting(100, 150);
  private final DecisionMemoryLimiter turns = new DecisionMemoryLimiter(10 << 20);

  private void hold(String run, long bytes) {
    holdings.update(RunId.parse(run), bytes, why -> told.add(run + " " + why.bound()));
  }

  private DecisionMemoryLimiter.Permit seat(String run, int mebibytes, boolean atOnce) {
    var seat = turns.newPermit(RunId.parse(run).tenant(), () -> told.add(run));
    assertThat(seat.tryAcquire(mebibytes << 20)).as(run).isEqualTo(atOnce);
    return seat;
  }

  @Test
  void aTenantsLargestRunIsEvictedAndNotTheOneThatGrewLast() {
    hold("a|large", 80);
    hold("a|small", 30);
    hold("a|next", 60);
    assertThat(told).containsExactly("a|large TENANT");
  }

  @Test
  void aFullNodeEvictsFromTheTenantThatUsesMost() {
    hold("a|1", 50);
    hold("a|2", 45);
    hold("b|largest", 60);
    assertThat(told).containsExactly("a|1 NODE");
  }

  @Test
  void releasedMemoryNoLongerCounts() {
    hold("a|1", 90);
    hold("a|1", 10);
    hold("a|2", 90);
    holdings.release(RunId.parse("a|2"));
    hold("a|3", 90);
    assertThat(told).isEmpty();
  }

  @Test
  void largeBatchesQueueFairlyByTenantAndSmallOnesNeverWait() {
    var alone = seat("a|huge", 99, true);
    var first = seat("a|1", 4, false);
    seat("a|2", 4, false);
    seat("b|1", 4, false);
    seat("a|light", 0, true);
    alone.release();
    alone.release();
    assertThat(told).containsExactly("a|1", "b|1");
    assertThat(first.tryAcquire(4 << 20)).isTrue();
    first.release();
    assertThat(told).endsWith("a|2");
  }

  @Test
  void anAbandonedBatchDoesNotBlockTheQueue() {
    seat("a|1", 6, true);
    var gone = seat("a|2", 6, false);
    seat("a|3", 2, false);
    gone.release();
    assertThat(told).containsExactly("a|3");
  }
}
