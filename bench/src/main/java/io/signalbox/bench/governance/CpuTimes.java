package io.signalbox.bench.governance;

import io.signalbox.bench.governance.PacedCaller.Side;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The CPU time per call of the server, the database and this process, which is both the client and
 * the external service.
 */
record CpuTimes(double serverMs, double databaseMs, double clientMs) {
  /** There and back, so that what changes with time falls on both alike. */
  private static final List<Side> ROUNDS =
      List.of(Side.GOVERNED, Side.FREE, Side.FREE, Side.GOVERNED);

  static Map<Side, CpuTimes> measure(
      PacedCaller caller, GatewayProcess server, BenchPostgres postgres, int seconds, int rate)
      throws IOException, InterruptedException {
    Map<Side, CpuTimes> taken = new EnumMap<>(Side.class);
    for (Side side : ROUNDS) {
      CpuTimes before = current(server, postgres);
      caller.steady(seconds, rate, List.of(side));
      CpuTimes round = current(server, postgres).minus(before);
      taken.merge(side, round, CpuTimes::plus);
    }
    double calls = 2.0 * seconds * rate;
    taken.replaceAll((_, all) -> all.dividedBy(calls));
    return taken;
  }

  private static CpuTimes current(GatewayProcess server, BenchPostgres postgres) {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return new CpuTimes(
        server.cpuTime().toNanos() / 1e6, postgres.cpuTime().toNanos() / 1e6, own.toNanos() / 1e6);
  }

  private CpuTimes plus(CpuTimes o) {
    return new CpuTimes(serverMs + o.serverMs, databaseMs + o.databaseMs, clientMs + o.clientMs);
  }

  private CpuTimes minus(CpuTimes o) {
    return plus(o.dividedBy(-1));
  }

  private CpuTimes dividedBy(double n) {
    return new CpuTimes(serverMs / n, databaseMs / n, clientMs / n);
  }
}
