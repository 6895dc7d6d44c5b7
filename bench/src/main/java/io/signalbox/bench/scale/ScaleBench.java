package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.FiveSteps;
import io.signalbox.bench.kit.Load;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures five-step runs on one, two and three nodes on this machine, and the cost of a very large
 * number of waiting runs. The nodes share the processors with the database and the callers, so more
 * nodes cannot do more work here. The results show the overhead of clustering.
 */
public final class ScaleBench implements Bench {
  private static final Duration BACKLOG = Duration.ofSeconds(10);

  private final List<Model.Measured> measured = new ArrayList<>();

  @Override
  public Set<String> options() {
    return Set.of("nodes", "waiting", "seconds");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"))) {
      for (int nodes : numbers(options.text("nodes").orElse("1,2,3"))) {
        Path data = scratch.folder().resolve("nodes-" + nodes);
        Duration time = Duration.ofSeconds(options.number("seconds", options.quick() ? 10 : 30));
        tell(options, result.withArray("nodes").add(nodes(data, postgres, nodes, time)), 1);
      }
      Model.of(measured)
          .ifPresent(
              model -> {
                model.tell(measured, result.putArray("model"));
                tell(options, result.withArray("model"), measured.size() + 1);
              });
      tell(options, result.withArray("readers").add(readers(scratch, postgres)), 1);
      String counts = options.text("waiting").orElse(options.quick() ? "20000" : "100000,1000000");
      for (int many : numbers(counts)) {
        Path data = scratch.folder().resolve("waiting-" + many);
        Waiting waiting = new Waiting(postgres.fresh("waiting_" + many), data);
        tell(options, result.withArray("waiting").add(waiting.measure(many)), 1);
      }
    }
    if (options.json()) {
      System.out.println(result);
    }
    return 0;
  }

  /** Prints the latest results immediately, because measurements are minutes apart. */
  private static void tell(Options options, ArrayNode figures, int last) {
    if (!options.json()) {
      for (int i = figures.size() - last; i < figures.size(); i++) {
        row(figures.get(i));
      }
    }
  }

  private ObjectNode nodes(Path data, Postgres postgres, int size, Duration time)
      throws IOException, InterruptedException {
    Progress.say(size + (size == 1 ? " node" : " nodes"));
    Postgres.Base base = postgres.fresh("scale_" + size);
    Gateways.Loaded loaded;
    double rows;
    double readPerSecond;
    try (Gateways cluster = Gateways.cluster(data, postgres, base, size).warm(time)) {
      Reading reading = new Reading(base);
      long written = reading.written();
      loaded = cluster.load(time);
      rows = (double) (reading.written() - written) / loaded.figures().done();
      reading.perSecondAfter(() -> cluster.load(BACKLOG)); // This pass warms up the parser.
      readPerSecond = reading.perSecondAfter(() -> cluster.load(BACKLOG));
    }
    Load.Figures figures = loaded.figures();
    Work perRun = loaded.perRun();
    Work apart = size == 1 ? perRun : apart(data, postgres, size, time);
    measured.add(new Model.Measured(size, perRun, apart, rows, readPerSecond));
    return JsonNodeFactory.instance
        .objectNode()
        .put("nodes", size)
        .put("runsPerSecond", Math.round(figures.perSecond()))
        .put("stepsPerSecond", Math.round(figures.perSecond() * FiveSteps.STEPS))
        .put("p50Ms", Math.round(figures.latencies().millis(0.5)))
        .put("p99Ms", Math.round(figures.latencies().millis(0.99)))
        .put("nodesUsPerRun", Math.round(perRun.nodesMs() * 1000))
        .put("databaseUsPerRun", Math.round(perRun.databaseMs() * 1000))
        .put("callersUsPerRun", Math.round(perRun.callersMs() * 1000))
        .put("apartNodesUsPerRun", Math.round(apart.nodesMs() * 1000))
        .put("apartDatabaseUsPerRun", Math.round(apart.databaseMs() * 1000))
        .put("readerRowsPerSecond", Math.round(readPerSecond));
  }

  /** Measures the phases of a single reader while it catches up, after two warm-up passes. */
  private static ObjectNode readers(Scratch scratch, Postgres postgres)
      throws IOException, InterruptedException {
    Progress.say("the parts of reading the journal");
    Postgres.Base base = postgres.fresh("readers");
    try (Gateways one =
        Gateways.ofOneReader(scratch.folder().resolve("readers"), postgres, base).warm(BACKLOG)) {
      Reading reading = new Reading(base);
      for (int i = 0; i < 2; i++) {
        reading.perSecondAfter(() -> one.load(BACKLOG));
      }
      Readers before = Readers.of(one.metrics());
      long runs = reading.runs();
      long rows = reading.written();
      double perSecond = reading.perSecondAfter(() -> one.load(BACKLOG));
      runs = reading.runs() - runs;
      rows = reading.written() - rows;
      return Readers.of(one.metrics())
          .since(before, runs)
          .tell(JsonNodeFactory.instance.objectNode())
          .put("runsPerSecondFoundOf1", Math.round(perSecond * runs / rows));
    }
  }

  /** Measures the cost of a run when the same number of independent gateways share the machine. */
  private static Work apart(Path data, Postgres postgres, int size, Duration time)
      throws IOException, InterruptedException {
    Progress.say(size + " gateways of one node each");
    try (Gateways apart = Gateways.apart(data, postgres, size).warm(time)) {
      return apart.load(time).perRun();
    }
  }

  private static void row(JsonNode figures) {
    StringBuilder line = new StringBuilder();
    figures
        .properties()
        .forEach(
            it ->
                line.append(
                    String.format(Locale.ROOT, "%s %,d   ", it.getKey(), it.getValue().asLong())));
    System.out.println(line.toString().strip());
  }

  private static int[] numbers(String text) {
    return Arrays.stream(text.split(",")).mapToInt(Integer::parseInt).toArray();
  }
}
