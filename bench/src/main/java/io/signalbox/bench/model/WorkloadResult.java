package io.signalbox.bench.model;

import io.signalbox.bench.traffic.CallTally;

/**
 * What one gateway did under one workload in one round.
 *
 * @param seconds the time from the first call to the last answer
 * @param modelDelayMs the time for which the stand-in model holds back each answer
 * @param generatorCores the processors that the clients and the stand-in model kept busy
 */
record WorkloadResult(
    CallTally.Totals calls,
    double seconds,
    double modelDelayMs,
    CallCost cost,
    double generatorCores) {

  /** The CPU time per answered call, and the gateway's resident memory when the load ended. */
  record CallCost(double cpuMs, double databaseCpuMs, double residentMiB) {}

  double p50Ms() {
    return calls.p50Ms() - modelDelayMs;
  }

  double p99Ms() {
    return calls.p99Ms() - modelDelayMs;
  }

  double perSecond() {
    return calls.answered() / seconds;
  }

  double nodeCpuMs() {
    return cost.cpuMs();
  }

  double totalCpuMs() {
    return cost.cpuMs() + cost.databaseCpuMs();
  }

  /** Whether more than 1 % of the calls failed, so that the figures say nothing about speed. */
  boolean hasFailed() {
    return calls.answered() == 0 || calls.failed() * 99L > calls.answered();
  }
}
