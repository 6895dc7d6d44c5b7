package io.signalbox.http.admission;

import com.sun.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports whether too little of the old generation was free after the last full collection, and
 * still is. G1 frees memory without a further full collection, so that alone would not do.
 *
 * @param maxFraction the fraction of the old generation that may be in use, from 0 to 1
 */
record HeapPressureMonitor(
    double maxFraction,
    Supplier<Optional<MemoryUsage>> afterFullCollection,
    Supplier<Optional<MemoryUsage>> current)
    implements BooleanSupplier {
  /**
   * Only full collections count. After other collections much of the used memory is garbage, at
   * times most of it with G1.
   */
  private static final Set<String> FULL_COLLECTORS =
      Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation", "ZGC Major Cycles");

  static HeapPressureMonitor ofThisProcess(double maxFraction) {
    var collector =
        ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
            .filter(it -> FULL_COLLECTORS.contains(it.getName()))
            .findFirst();
    var old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(it -> it.getName().matches(".*(Old|Tenured).*"))
            .findFirst();
    return new HeapPressureMonitor(
        maxFraction,
        () ->
            collector
                .map(GarbageCollectorMXBean::getLastGcInfo)
                .flatMap(last -> old.map(it -> last.getMemoryUsageAfterGc().get(it.getName()))),
        () -> old.map(it -> it.getUsage()));
  }

  @Override
  public boolean getAsBoolean() {
    // The current usage is much cheaper to read.
    return current.get().filter(this::isFull).isPresent()
        && afterFullCollection.get().filter(this::isFull).isPresent();
  }

  private boolean isFull(MemoryUsage usage) {
    return usage.getMax() > 0 && usage.getUsed() > maxFraction * usage.getMax();
  }
}
