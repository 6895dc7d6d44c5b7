package io.signalbox.bench.scale;

import io.signalbox.bench.kit.FiveSteps;
import io.signalbox.bench.kit.Load;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Wire;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Several nodes on this machine, either as one cluster or as independent gateways. */
final class Gateways implements AutoCloseable {
  private static final int CALLERS = 96;
  private static final int MOST_WINDOWS = 20;
  private static final Duration COLLECTED = Duration.ofSeconds(6);
  private static final double STEADY = 0.95;
  private static final List<String> FLAGS = List.of("-Xms512m", "-Xmn320m");

  private final Postgres postgres;
  private final List<Nodes> clusters = new ArrayList<>();

  /** The callers' measurements and the processor time per run. */
  record Loaded(Load.Figures figures, Work perRun) {}

  private Gateways(Postgres postgres) {
    this.postgres = postgres;
  }

  /** Starts one cluster of the given size on this database. */
  static Gateways cluster(Path data, Postgres postgres, Postgres.Base base, int size)
      throws IOException, InterruptedException {
    Gateways gateways = new Gateways(postgres);
    gateways.add(data, base, size);
    return gateways;
  }

  /**
   * Starts a single node with one journal reader, so that no part of the reader's work waits for
   * another.
   */
  static Gateways ofOneReader(Path data, Postgres postgres, Postgres.Base base)
      throws IOException, InterruptedException {
    Gateways gateways = new Gateways(postgres);
    gateways.add(data, base, 1, "-Dsignalbox.runtime.views.readers=1");
    return gateways;
  }

  /** Returns the current metrics of the first node. */
  String metrics() throws IOException {
    Pause.of(COLLECTED);
    try (Wire wire = nodes().getFirst().server().connect()) {
      return wire.get("/metrics").body();
    }
  }

  /** Starts independent nodes, each with its own database. */
  static Gateways apart(Path data, Postgres postgres, int size)
      throws IOException, InterruptedException {
    Gateways gateways = new Gateways(postgres);
    for (int i = 1; i <= size; i++) {
      gateways.add(data.resolve("apart-" + i), postgres.fresh("apart_" + size + "_" + i), 1);
    }
    return gateways;
  }

  private void add(Path data, Postgres.Base base, int size, String... more)
      throws IOException, InterruptedException {
    Nodes cluster =
        Nodes.start(data, base, Stream.concat(FLAGS.stream(), Stream.of(more)).toList(), size);
    clusters.add(cluster);
    try (Wire wire = cluster.running().getFirst().server().connect()) {
      FiveSteps.deploy(wire);
    }
  }

  private List<Nodes.Node> nodes() {
    return clusters.stream().flatMap(it -> it.running().stream()).toList();
  }

  /**
   * Applies load with callers spread evenly over the nodes. Each caller starts a run as soon as its
   * previous run ends.
   */
  Loaded load(Duration time) throws IOException, InterruptedException {
    List<Nodes.Node> nodes = nodes();
    Work before = Work.soFar(nodes, postgres);
    Load.Figures figures =
        Load.run(
            CALLERS,
            Duration.ZERO,
            time,
            i -> new FiveSteps.Caller(nodes.get(i % nodes.size()).server().connect()));
    return new Loaded(figures, Work.soFar(nodes, postgres).since(before, figures.done()));
  }

  /**
   * Applies load until the processor time per run is no lower than two windows earlier. Several
   * nodes share the processors with their JIT compilers, so this takes minutes.
   */
  Gateways warm(Duration window) throws IOException, InterruptedException {
    List<Double> taken = new ArrayList<>();
    for (int i = 0; i < MOST_WINDOWS; i++) {
      taken.add(load(window).perRun().nodesMs());
      Progress.say(String.format(Locale.ROOT, "warming up: %.2f ms a run", taken.getLast()));
      if (i > 1 && taken.getLast() > STEADY * taken.get(i - 2)) {
        break;
      }
    }
    return this;
  }

  @Override
  public void close() throws IOException {
    for (Nodes cluster : clusters) {
      cluster.close();
    }
  }
}
