package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.partitions.Plan.Trouble;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/** Runs the database and the nodes in the test network, and injects and heals their faults. */
final class Rig {
  static final String KEY = "a-key-that-all-nodes-of-the-test-share";
  private static final int BETWEEN = 7355;
  private static final Duration TO_END = Duration.ofSeconds(30);

  private final Postgres postgres;
  private final Postgres.Base base;
  private final Map<Place, Node> nodes = new EnumMap<>(Place.class);

  private Rig(Postgres postgres, Postgres.Base base) {
    this.postgres = postgres;
    this.base = base;
  }

  /** Starts the database and the nodes. It returns before the nodes are ready. */
  static Rig start(Path folder) throws IOException {
    Path access = folder.resolve("access.conf");
    Files.writeString(
        access,
        "host all all 127.0.0.1/32 scram-sha-256\nhost all all 10.77.0.0/24 scram-sha-256\n");
    Postgres postgres =
        Postgres.start(
            folder.resolve("postgres"),
            Map.of("listen_addresses", "*", "hba_file", access.toString()));
    Rig rig = new Rig(postgres, postgres.fresh("partitions"));
    for (Place place : Place.nodes().toList()) {
      rig.nodes.put(place, rig.node(place, Files.createDirectories(folder.resolve(place.text()))));
    }
    return rig;
  }

  private Node node(Place place, Path data) throws IOException {
    Path settings = data.resolve("settings.conf");
    Files.writeString(
        settings,
        """
        signalbox {
          admin-key = "%s"
          http { host = "%s", port = %d }
          # three nodes that start on a small machine at once must not give each other up
          cluster { host = "%s", port = %d, seeds = [%s], acceptable-pause = 3s }
          agents.hands.egress.networks = ["10.77.0.0/24"]
        }
        """
            .formatted(
                KEY,
                place.address(),
                Door.PORT,
                place.address(),
                BETWEEN,
                Place.nodes()
                    .map(it -> '"' + it.address() + ':' + BETWEEN + '"')
                    .collect(Collectors.joining(", "))));
    Clock clock = new Clock(data.resolve("clock"));
    clock.set(0);
    List<String> command = new ArrayList<>(Network.at(place));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-Xmx768m",
            "-XX:TieredStopAtLevel=1", // Nodes start often, and this test does not measure speed.
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dfile.encoding=UTF-8",
            "-cp",
            System.getProperty("java.class.path", ""),
            "io.signalbox.boot.Main",
            "--data",
            data.toString(),
            "--config",
            settings.toString(),
            "--db-url",
            "postgresql://%s:%s@%s:%d/%s"
                .formatted(
                    base.user(),
                    base.password(),
                    Place.DATABASE.address(),
                    base.port(),
                    base.name())));
    return new Node(place, clock, clock.environment(), command, data.resolve("console"));
  }

  Postgres.Base base() {
    return base;
  }

  /** Returns the total number of node starts. */
  int lives() {
    return nodes.values().stream().mapToInt(Node::lives).sum();
  }

  /**
   * Partitions this node from the other nodes until it stops itself. Fails if it keeps running or
   * if the other nodes stop too.
   */
  void split(Place minority) throws IOException, InterruptedException {
    Fault cut = Plan.split(minority);
    int before = lives();
    int own = node(minority).lives();
    long begun = System.nanoTime();
    make(0, cut);
    while (node(minority).lives() == own) {
      if (System.nanoTime() - begun > TO_END.toNanos()) {
        throw new IOException(
            "%s was cut off from both others for %d s and did not stop itself"
                .formatted(minority.text(), TO_END.toSeconds()));
      }
      Pause.of(Duration.ofMillis(50));
    }
    Progress.say(
        "%s, cut off from both others, had stopped itself and was started again after %.1f s"
            .formatted(minority.text(), (System.nanoTime() - begun) / 1e9));
    mend(0, cut);
    if (lives() != before + 1) {
      throw new IOException("the majority did not go on without " + minority.text());
    }
  }

  /** Applies the schedule, starting now, and returns when all faults are healed. */
  void play(Plan plan) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      for (int i = 0; i < plan.troubles().size(); i++) {
        int number = i;
        all.add(threads.submit(() -> play(begun, number, plan.troubles().get(number))));
      }
      for (Future<?> each : all) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A fault could not be injected or healed.", e.getCause());
    }
  }

  private void play(long begun, int number, Trouble trouble) {
    try {
      until(begun, trouble.from());
      Progress.say(
          "%6.1f s, for %4.1f s: %s"
              .formatted(
                  trouble.from().toMillis() / 1e3,
                  trouble.until().minus(trouble.from()).toMillis() / 1e3,
                  trouble.fault().text()));
      make(number, trouble.fault());
      until(begun, trouble.until());
      mend(number, trouble.fault());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void until(long begun, Duration moment) throws IOException {
    long left = begun + moment.toNanos() - System.nanoTime();
    if (left > 0) {
      Pause.of(Duration.ofNanos(left));
    }
  }

  private void make(int number, Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case Fault.Cut cut -> Network.cut(number, cut.ways());
      case Fault.Loss loss -> Network.lose(number, loss.ways(), loss.percent());
      case Fault.Kill kill -> node(kill.node()).kill();
      case Fault.Stop stop -> node(stop.node()).signal("STOP");
      case Fault.Jump jump -> node(jump.node()).clock().set(jump.seconds());
      case Fault.KillDatabase _ -> postgres.kill();
    }
  }

  private void mend(int number, Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case Fault.Cut cut -> Network.mend(number, cut.ways());
      case Fault.Loss loss -> Network.keep(number, loss.ways());
      case Fault.Kill kill -> node(kill.node()).release();
      case Fault.Stop stop -> node(stop.node()).signal("CONT");
      case Fault.Jump jump -> node(jump.node()).clock().set(0);
      case Fault.KillDatabase _ -> {} // The database has already restarted.
    }
  }

  private Node node(Place place) {
    Node node = nodes.get(place);
    if (node == null) {
      throw new IllegalArgumentException(place.text() + " is not a node");
    }
    return node;
  }
}
