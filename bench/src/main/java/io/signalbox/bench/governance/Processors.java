package io.signalbox.bench.governance;

import io.signalbox.bench.governance.Pace.Side;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The CPU time per call of the server, the database and this process, which is both the client and
 * the external service.
 */
record Processors(double serverMs, double databaseMs, double clientMs) {
  /** There and back, so that what changes with time falls on both alike. */
  private static final List<Side> ROUNDS =
      List.of(Side.GOVERNED, Side.FREE, Side.FREE, Side.GOVERNED);

  static Map<Side, Processors> measure(
      Pace pace, Server server, Postgres postgres, int seconds, int rate)
      throws IOException, InterruptedException {
    Map<Side, Processors> taken = new EnumMap<>(Side.class);
    for (Side side : ROUNDS) {
      Processors before = soFar(server, postgres);
      pace.steady(seconds, rate, List.of(side));
      Processors round = soFar(server, postgres).minus(before);
      taken.merge(side, round, Processors::plus);
    }
    double calls = 2.0 * seconds * rate;
    taken.replaceAll((_, all) -> all.by(calls));
    return taken;
  }

  private static Processors soFar(Server server, Postgres postgres) {
    Duration own = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    return new Processors(
        server.processorTime().toNanos() / 1e6,
        postgres.processorTime().toNanos() / 1e6,
        own.toNanos() / 1e6);
  }

  private Processors plus(Processors o) {
    return new Processors(serverMs + o.serverMs, databaseMs + o.databaseMs, clientMs + o.clientMs);
  }

  private Processors minus(Processors o) {
    return plus(o.by(-1));
  }

  private Processors by(double n) {
    return new Processors(serverMs / n, databaseMs / n, clientMs / n);
  }
}
