package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.FaultSchedule.ScheduledFault;
import io.signalbox.boot.postgres.RetryPause;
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
final class FaultInjectionCluster {
  static final String KEY = "a-key-that-all-nodes-of-the-test-share";
  private static final int CLUSTER_PORT = 7355;
  private static final Duration SELF_STOP_TIMEOUT = Duration.ofSeconds(30);

  private final BenchPostgres postgres;
  private final BenchPostgres.DatabaseHandle database;
  private final Map<VirtualHost, SupervisedNode> nodes = new EnumMap<>(VirtualHost.class);

  private FaultInjectionCluster(BenchPostgres postgres, BenchPostgres.DatabaseHandle database) {
    this.postgres = postgres;
    this.database = database;
  }

  /** Starts the database and the nodes. It returns before the nodes are ready. */
  static FaultInjectionCluster start(Path folder) throws IOException {
    Path access = folder.resolve("access.conf");
    Files.writeString(
        access,
        "host all all 127.0.0.1/32 scram-sha-256\nhost all all 10.77.0.0/24 scram-sha-256\n");
    BenchPostgres postgres =
        BenchPostgres.start(
            folder.resolve("postgres"),
            Map.of("listen_addresses", "*", "hba_file", access.toString()));
    FaultInjectionCluster cluster =
        new FaultInjectionCluster(postgres, postgres.createDatabase("partitions"));
    for (VirtualHost host : VirtualHost.nodes().toList()) {
      cluster.nodes.put(
          host, cluster.node(host, Files.createDirectories(folder.resolve(host.text()))));
    }
    return cluster;
  }

  private SupervisedNode node(VirtualHost host, Path data) throws IOException {
    Path settings = data.resolve("settings.conf");
    Files.writeString(
        settings,
        """
        signalbox {
          admin-key = "%s"
          http { host = "%s", port = %d }
          # three nodes that start on a small machine at once must not give each other up
          cluster { host = "%s", port = %d, seeds = [%s], acceptable-pause = 3s }
          agents.tools.egress.networks = ["10.77.0.0/24"]
        }
        """
            .formatted(
                KEY,
                host.address(),
                PartitionTestClient.PORT,
                host.address(),
                CLUSTER_PORT,
                VirtualHost.nodes()
                    .map(it -> '"' + it.address() + ':' + CLUSTER_PORT + '"')
                    .collect(Collectors.joining(", "))));
    FakeNodeClock clock = new FakeNodeClock(data.resolve("clock"));
    clock.set(0);
    List<String> command = new ArrayList<>(VirtualNetwork.commandPrefix(host));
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
                    database.user(),
                    database.password(),
                    VirtualHost.DATABASE.address(),
                    database.port(),
                    database.name())));
    return new SupervisedNode(host, clock, clock.environment(), command, data.resolve("console"));
  }

  BenchPostgres.DatabaseHandle base() {
    return database;
  }

  /** Returns the total number of node starts. */
  int startCount() {
    return nodes.values().stream().mapToInt(SupervisedNode::startCount).sum();
  }

  /**
   * Partitions this node from the other nodes until it stops itself. Fails if it keeps running or
   * if the other nodes stop too.
   */
  void split(VirtualHost minority) throws IOException, InterruptedException {
    InjectedFault cut = FaultSchedule.split(minority);
    int before = startCount();
    int minorityStarts = node(minority).startCount();
    long startedAt = System.nanoTime();
    inject(0, cut);
    while (node(minority).startCount() == minorityStarts) {
      if (System.nanoTime() - startedAt > SELF_STOP_TIMEOUT.toNanos()) {
        throw new IOException(
            "%s was cut off from both others for %d s and did not stop itself"
                .formatted(minority.text(), SELF_STOP_TIMEOUT.toSeconds()));
      }
      RetryPause.of(Duration.ofMillis(50));
    }
    ProgressLog.print(
        "%s, cut off from both others, had stopped itself and was started again after %.1f s"
            .formatted(minority.text(), (System.nanoTime() - startedAt) / 1e9));
    heal(0, cut);
    if (startCount() != before + 1) {
      throw new IOException("the majority did not go on without " + minority.text());
    }
  }

  /** Applies the schedule, starting now, and returns when all faults are healed. */
  void applySchedule(FaultSchedule schedule) throws IOException, InterruptedException {
    long startedAt = System.nanoTime();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      for (int i = 0; i < schedule.faults().size(); i++) {
        int number = i;
        all.add(
            threads.submit(() -> applySchedule(startedAt, number, schedule.faults().get(number))));
      }
      for (Future<?> each : all) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A fault could not be injected or healed.", e.getCause());
    }
  }

  private void applySchedule(long startedAt, int number, ScheduledFault scheduled) {
    try {
      waitUntil(startedAt, scheduled.from());
      ProgressLog.print(
          "%6.1f s, for %4.1f s: %s"
              .formatted(
                  scheduled.from().toMillis() / 1e3,
                  scheduled.until().minus(scheduled.from()).toMillis() / 1e3,
                  scheduled.createFault().text()));
      inject(number, scheduled.createFault());
      waitUntil(startedAt, scheduled.until());
      heal(number, scheduled.createFault());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void waitUntil(long startedAt, Duration offset) throws IOException {
    long remainingNanos = startedAt + offset.toNanos() - System.nanoTime();
    if (remainingNanos > 0) {
      RetryPause.of(Duration.ofNanos(remainingNanos));
    }
  }

  private void inject(int number, InjectedFault fault) throws IOException, InterruptedException {
    switch (fault) {
      case InjectedFault.Partition cut -> VirtualNetwork.cut(number, cut.links());
      case InjectedFault.PacketLoss loss ->
          VirtualNetwork.startPacketLoss(number, loss.links(), loss.percent());
      case InjectedFault.Kill kill -> node(kill.node()).kill();
      case InjectedFault.Stop stop -> node(stop.node()).signal("STOP");
      case InjectedFault.ClockJump jump -> node(jump.node()).clock().set(jump.seconds());
      case InjectedFault.KillDatabase _ -> postgres.kill();
    }
  }

  private void heal(int number, InjectedFault fault) throws IOException, InterruptedException {
    switch (fault) {
      case InjectedFault.Partition cut -> VirtualNetwork.heal(number, cut.links());
      case InjectedFault.PacketLoss loss -> VirtualNetwork.stopPacketLoss(number, loss.links());
      case InjectedFault.Kill kill -> node(kill.node()).release();
      case InjectedFault.Stop stop -> node(stop.node()).signal("CONT");
      case InjectedFault.ClockJump jump -> node(jump.node()).clock().set(0);
      case InjectedFault.KillDatabase _ -> {} // The database has already restarted.
    }
  }

  private SupervisedNode node(VirtualHost host) {
    SupervisedNode node = nodes.get(host);
    if (node == null) {
      throw new IllegalArgumentException(host.text() + " is not a node");
    }
    return node;
  }
}
