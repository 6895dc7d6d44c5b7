package io.signalbox.bench.listen;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.HeapProbe;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Starts ten thousand runs that each wait for their own event and are passivated, and then
 * publishes events at a steady rate. It measures the heap after a full collection without and with
 * the runs, and the time from an event's 202 response to the journal row that completes its run.
 */
public final class ListenBench implements Benchmark {
  private static final int WARM_UP = 500;
  private static final double MEBIBYTE = 1 << 20;

  @Override
  public Set<String> options() {
    return Set.of("runs", "events", "rate", "idle", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int runs = options.number("runs", options.quick() ? 2000 : 10_000);
    int events = Math.min(runs, options.number("events", options.quick() ? 200 : 500));
    int rate = options.number("rate", 50);
    int idle = options.number("idle", options.quick() ? 5 : 30);
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      BenchPostgres.DatabaseHandle base = postgres.createDatabase("listen");
      Path settings = scratch.folder().resolve("settings.conf");
      Files.writeString(settings, "signalbox.runtime.runs.idle-timeout = " + idle + " s\n");
      List<String> flags =
          options
              .text("record")
              .map(
                  file ->
                      List.of(
                          "-XX:StartFlightRecording=settings=profile,filename="
                              + Path.of(file).toAbsolutePath()))
              .orElse(List.of());
      try (GatewayProcess server =
          GatewayProcess.start(
              scratch.folder().resolve("ours"), base, flags, "--config", settings.toString())) {
        measure(
            new ListeningRuns(server, base),
            new HeapProbe(server.pid()),
            runs,
            events,
            rate,
            result);
      }
    }
    if (options.json()) {
      System.out.println(result);
    } else {
      result
          .properties()
          .forEach(it -> System.out.printf("%-18s %s%n", it.getKey(), it.getValue()));
    }
    return 0;
  }

  private static void measure(
      ListeningRuns waiting, HeapProbe heap, int runs, int events, int rate, ObjectNode result)
      throws IOException, InterruptedException {
    ProgressLog.print("warming up");
    waiting.deploy();
    List<String> warm = names("warm", WARM_UP);
    waiting.start(warm);
    WakeUpLatencies.measure(waiting, warm, rate * 4);
    heap.awaitNoInstances("io.signalbox.runtime.run.entity.RunEntity");
    double before = heap.liveBytes() / MEBIBYTE;
    ProgressLog.print("starting " + runs + " runs");
    List<String> all = names("run", runs);
    long begun = System.nanoTime();
    waiting.start(all);
    result.put("runs", runs);
    result.put("startedPerSecond", Math.round(runs / ((System.nanoTime() - begun) / 1e9)));
    ProgressLog.print("waiting until all have left memory");
    heap.awaitNoInstances("io.signalbox.runtime.run.entity.RunEntity");
    double after = heap.liveBytes() / MEBIBYTE;
    result.put("heapBeforeMiB", tenth(before));
    result.put("heapWithThemMiB", tenth(after));
    result.put("heapGrowthMiB", tenth(after - before));
    ProgressLog.print(events + " events at " + rate + "/s");
    List<String> chosen = new ArrayList<>(all);
    Collections.shuffle(chosen, new Random(7));
    WakeUpLatencies wakes = WakeUpLatencies.measure(waiting, chosen.subList(0, events), rate);
    result.put("events", events);
    result.put("eventsPerSecond", rate);
    result.put("publishP50Ms", tenth(wakes.published().quantileMillis(0.5)));
    result.put("publishP99Ms", tenth(wakes.published().quantileMillis(0.99)));
    result.put("p50Ms", tenth(wakes.completed().quantileMillis(0.5)));
    result.put("p99Ms", tenth(wakes.completed().quantileMillis(0.99)));
    result.put("maxMs", tenth(wakes.completed().quantileMillis(1)));
  }

  private static List<String> names(String what, int count) {
    return IntStream.range(0, count).mapToObj(i -> what + "-" + i).toList();
  }

  private static double tenth(double value) {
    return Math.round(value * 10) / 10.0;
  }
}
