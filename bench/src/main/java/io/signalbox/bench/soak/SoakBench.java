package io.signalbox.bench.soak;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.FiveSteps;
import io.signalbox.bench.kit.Load;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Wire;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs five-step workflows at 70% of the server's capacity for an hour. Exits with 1 if the heap
 * after a full collection, the threads, the database connections or the open files grow.
 */
public final class SoakBench implements Bench {
  private static final int CALLERS = 32;
  private static final int LOOKS = 30;
  private static final double HEAP_MIB = 12;
  private static final double A_FEW = 8;

  @Override
  public Set<String> options() {
    return Set.of("minutes", "load");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    Duration whole = Duration.ofMinutes(options.number("minutes", options.quick() ? 5 : 60));
    double part = options.number("load", 70) / 100.0;
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"))) {
      Postgres.Base base = postgres.fresh("soak");
      try (Server server = Server.start(scratch.folder().resolve("ours"), base, List.of())) {
        try (Wire wire = server.connect()) {
          FiveSteps.deploy(wire);
        }
        Progress.say("measuring the maximum throughput");
        Duration look = Duration.ofSeconds(options.quick() ? 20 : 40);
        double most =
            Load.run(CALLERS, look, look, _ -> new FiveSteps.Caller(server.connect())).perSecond();
        double each = most * part / CALLERS;
        Load.Callers paced = _ -> new Paced(new FiveSteps.Caller(server.connect()), each);
        // Fill the caches before the first sample.
        Load.run(CALLERS, Duration.ZERO, whole.dividedBy(10), paced);
        try (ExecutorService beside = Executors.newVirtualThreadPerTaskExecutor()) {
          Future<Load.Figures> load =
              beside.submit(() -> Load.run(CALLERS, Duration.ZERO, whole, paced));
          List<Vitals> seen = watch(server, base, whole);
          return tell(options, most, load.get(), seen);
        }
      } catch (ExecutionException e) {
        throw new IOException("The load generator failed: " + e.getMessage(), e);
      }
    }
  }

  private static List<Vitals> watch(Server server, Postgres.Base base, Duration whole)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    List<Vitals> seen = new ArrayList<>();
    for (int look = 1; look <= LOOKS; look++) {
      Pause.of(Duration.ofNanos(begun + whole.toNanos() * look / (LOOKS + 1) - System.nanoTime()));
      Vitals now = Vitals.of(server, base);
      seen.add(now);
      Progress.say("sample " + look + " of " + LOOKS + ": " + now);
    }
    return seen;
  }

  private static int tell(Options options, double most, Load.Figures figures, List<Vitals> seen) {
    List<Growth> all =
        List.of(
            Growth.of("heapMiB", seen, Vitals::heapMiB, HEAP_MIB),
            Growth.of("threads", seen, Vitals::threads, A_FEW),
            Growth.of("connections", seen, Vitals::connections, A_FEW),
            Growth.of("files", seen, Vitals::files, A_FEW));
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("mostPerSecond", Math.round(most));
    result.put("perSecond", Math.round(figures.perSecond()));
    result.put("runs", figures.done());
    result.put("p99Ms", figures.latencies().millis(0.99));
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(
            Locale.ROOT,
            "%d runs at %.0f/s of %.0f/s, p99 %.0f ms%n%-12s %12s %12s%n",
            figures.done(),
            figures.perSecond(),
            most,
            figures.latencies().millis(0.99),
            "",
            "first third",
            "last third"));
    for (Growth it : all) {
      result.putObject(it.what()).put("first", it.first()).put("last", it.last());
      table.append(
          String.format(
              Locale.ROOT,
              "%-12s %12.1f %12.1f%s%n",
              it.what(),
              it.first(),
              it.last(),
              it.grows() ? "  GROWS" : ""));
    }
    System.out.print(options.json() ? result + "\n" : table);
    return all.stream().anyMatch(Growth::grows) ? 1 : 0;
  }
}
