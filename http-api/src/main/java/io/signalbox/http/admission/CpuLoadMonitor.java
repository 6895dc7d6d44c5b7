package io.signalbox.http.admission;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/**
 * Reports the load of the CPUs available to this node, from 0 to 1, as a moving average of recent
 * samples.
 */
final class CpuLoadMonitor implements DoubleSupplier {
  private static final double SMOOTHING_FACTOR = 0.4;

  private final OperatingSystemMXBean system =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private double load;

  @Override
  public double getAsDouble() {
    double sample = system.getCpuLoad();
    if (sample >= 0) { // A negative value means that the load is not available.
      load += SMOOTHING_FACTOR * (sample - load);
    }
    return load;
  }
}
