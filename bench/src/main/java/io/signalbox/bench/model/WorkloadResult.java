package io.signalbox.bench.model;

import io.signalbox.bench.traffic.CallTally;
import org.jspecify.annotations.Nullable;

/**
 * What one gateway did under one workload.
 *
 * @param addedP50Ms the median minus that of the direct calls
 * @param cost the resources per answered call, which direct calls do not have
 * @param generatorCores the processors that the clients and the stand-in model kept busy
 */
record WorkloadResult(
    String workload,
    String gateway,
    CallTally.Totals calls,
    double addedP50Ms,
    double addedP99Ms,
    @Nullable CallCost cost,
    double generatorCores) {

  /** The CPU time per answered call, and the gateway's resident memory when the load ended. */
  record CallCost(double cpuMs, double databaseCpuMs, double residentMiB) {}

  /** Whether more than 1 % of the calls failed, so that the figures say nothing about speed. */
  boolean hasFailed() {
    return calls.answered() == 0 || calls.failed() * 99L > calls.answered();
  }
}
