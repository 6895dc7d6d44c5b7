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

/** Nodes side by side on this machine: of one cluster, or each a gateway of its own. */
final class Gateways implements AutoCloseable {
  private static final int CALLERS = 96;
  private static final int MOST_WINDOWS = 20;
  private static final Duration COLLECTED = Duration.ofSeconds(6);
  private static final double STEADY = 0.95;
  private static final List<String> FLAGS = List.of("-Xms512m", "-Xmn320m");

  private final Postgres postgres;
  private final List<Nodes> clusters = new ArrayList<>();

  /** What callers saw, and what a run took. */
  record Loaded(Load.Figures figures, Work perRun) {}

  private Gateways(Postgres postgres) {
    this.postgres = postgres;
  }

  /** One cluster of so many nodes, on this database. */
  static Gateways cluster(Path data, Postgres postgres, Postgres.Base base, int size)
      throws IOException, InterruptedException {
    Gateways gateways = new Gateways(postgres);
    gateways.add(data, base, size);
    return gateways;
  }

  /** A single node whose journal has one reader: no part of its work waits for another. */
  static Gateways ofOneReader(Path data, Postgres postgres, Postgres.Base base)
      throws IOException, InterruptedException {
    Gateways gateways = new Gateways(postgres);
    gateways.add(data, base, 1, "-Dsignalbox.runtime.views.readers=1");
    return gateways;
  }

  /** What the first node has counted so far. */
  String metrics() throws IOException {
    Pause.of(COLLECTED);
    try (Wire wire = nodes().getFirst().server().connect()) {
      return wire.get("/metrics").body();
    }
  }

  /** So many nodes that know nothing of each other, each with its own database. */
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

  /** Callers, evenly over all nodes, that each start a run as soon as their last one has ended. */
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
   * Load until a run takes no less processor time than two windows before: several nodes share the
   * processors with their own compilers, and take minutes to get there.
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
