package io.signalbox.http.admission;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Reports whether too little heap remains free after a full collection. */
final class HeapPressureMonitor implements BooleanSupplier {
  /**
   * Only full collections count. After other collections much of the used memory is garbage, at
   * times most of it with G1.
   */
  private static final Set<String> FULL_COLLECTORS =
      Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation", "ZGC Major Cycles");

  private final Optional<GarbageCollectorMXBean> collector;
  private final double maxFraction;

  /**
   * Creates a monitor, given the fraction of the old generation that may be in use, from 0 to 1.
   */
  HeapPressureMonitor(double maxFraction) {
    this.maxFraction = maxFraction;
    this.collector =
        ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
            .filter(it -> FULL_COLLECTORS.contains(it.getName()))
            .findFirst();
  }

  @Override
  public boolean getAsBoolean() {
    return collector.map(GarbageCollectorMXBean::getLastGcInfo).map(this::isFull).orElse(false);
  }

  private boolean isFull(GcInfo last) {
    return last.getMemoryUsageAfterGc().entrySet().stream()
        .filter(pool -> pool.getKey().matches(".*(Old|Tenured).*"))
        .anyMatch(pool -> isFull(pool.getValue()));
  }

  private boolean isFull(MemoryUsage usage) {
    return usage.getMax() > 0 && usage.getUsed() > maxFraction * usage.getMax();
  }
}
