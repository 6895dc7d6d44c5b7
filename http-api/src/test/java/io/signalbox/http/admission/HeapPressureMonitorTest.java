package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapPressureMonitorTest {
  private static final int MUCH = 128 << 20;

  /** Content with what is in use now, and with half of {@code MUCH} besides. */
  private static HeapPressureMonitor watch() {
    System.gc();
    MemoryUsage old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(it -> it.getName().matches(".*(Old|Tenured).*"))
            .findFirst()
            .orElseThrow()
            .getUsage();
    return HeapPressureMonitor.ofThisProcess((old.getUsed() + MUCH / 2.0) / old.getMax());
  }

  @Test
  void onlyHeapThatSurvivesACollectionCounts() {
    HeapPressureMonitor watch = watch();
    assertThat(watch.getAsBoolean()).isFalse();

    List<byte[]> kept = new ArrayList<>();
    for (int i = 0; i < MUCH; i += 1 << 16) {
      kept.add(new byte[1 << 16]);
    }
    System.gc();
    assertThat(watch.getAsBoolean()).isTrue();
    assertThat(kept).as("in use until here").isNotEmpty();

    kept.clear();
    System.gc();
    assertThat(watch.getAsBoolean()).isFalse();
  }

  @Test
  void memoryThatIsFreedWithoutAFullCollectionCountsAsFree() {
    var used = new AtomicLong(95);
    var monitor =
        new HeapPressureMonitor(
            0.9,
            () -> Optional.of(new MemoryUsage(0, 95, 100, 100)),
            () -> Optional.of(new MemoryUsage(0, used.get(), 100, 100)));
    assertThat(monitor.getAsBoolean()).isTrue();

    used.set(50);
    assertThat(monitor.getAsBoolean()).isFalse();
  }

  @Test
  void uncollectedGarbageDoesNotCount() {
    HeapPressureMonitor watch = watch();
    for (int times = 0; times < 80; times++) {
      List<byte[]> dropped = new ArrayList<>(); // It always fits in the heap.
      for (int i = 0; i < MUCH / 4; i += 1 << 16) {
        dropped.add(new byte[1 << 16]);
      }
      assertThat(watch.getAsBoolean()).as("after %d times %d", times, dropped.size()).isFalse();
    }
  }
}
