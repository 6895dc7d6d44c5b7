package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.PartitionTestClient.ApiRequest;
import io.signalbox.bench.partitions.PartitionTestHistory.ClientObservation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs the partition test in a process with its own network, mount and process namespaces, so that
 * nothing remains when it ends.
 */
public final class PartitionTestRunner {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  /**
   * Clocks jump by at most five minutes, and a timer that was set during a jump is that late if its
   * node fails.
   */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(6);

  private final Path folder;
  private final Duration length;
  private final int callers;
  private final Queue<ClientObservation> observations = new ConcurrentLinkedQueue<>();

  private PartitionTestRunner(Path folder, Duration length, int callers) {
    this.folder = folder;
    this.length = length;
    this.callers = callers;
  }

  /** {@code FOLDER SEED SECONDS CALLERS FORM}, where the form is {@code json} or {@code text}. */
  public static void main(String[] args) throws InterruptedException {
    System.setProperty("logback.configurationFile", "bench-log.xml");
    Duration length = Duration.ofSeconds(Long.parseLong(args[2]));
    PartitionTestRunner runner =
        new PartitionTestRunner(Path.of(args[0]), length, Integer.parseInt(args[3]));
    int code = 1;
    try {
      PartitionTestReport verdict = runner.run(Long.parseLong(args[1]));
      System.out.println(args[4].equals("json") ? verdict.json() : verdict.text());
      code = verdict.violations().isEmpty() ? 0 : 1;
    } catch (IOException | RuntimeException e) {
      System.err.println("signalbox: bench partitions was aborted: " + e.getMessage());
      e.printStackTrace(System.err);
    }
    System.exit(code); // Many threads and processes are still running.
  }

  private PartitionTestReport run(long seed) throws IOException, InterruptedException {
    List<FaultSchedule.FaultKind> kinds =
        new ArrayList<>(List.of(FaultSchedule.FaultKind.values()));
    List<String> leftOut = new ArrayList<>();
    if (FakeNodeClock.library().isEmpty()) {
      kinds.remove(FaultSchedule.FaultKind.CLOCK);
      leftOut.add("jumping clocks: libfaketime is not installed (package faketime)");
    }
    if (!VirtualNetwork.supportsPacketLoss()) {
      kinds.remove(FaultSchedule.FaultKind.LOSS);
      leftOut.add("packet loss: nft is not installed (package nftables)");
    }
    leftOut.forEach(it -> ProgressLog.print("LEFT OUT: " + it));
    FaultSchedule schedule = FaultSchedule.generate(seed, length, kinds);
    VirtualNetwork.create();
    UnreliableExternalService externalService = new UnreliableExternalService();
    FaultInjectionCluster cluster = FaultInjectionCluster.start(folder);
    PartitionTestClient setupClient =
        new PartitionTestClient(FaultInjectionCluster.KEY, START_TIMEOUT);
    prepare(setupClient);
    awaitFullCluster(setupClient);
    cluster.split(VirtualHost.nodes().toList().get(new Random(seed).nextInt(3)));
    awaitFullCluster(setupClient);
    PartitionTestClient client =
        new PartitionTestClient(FaultInjectionCluster.KEY, length.plus(RECOVERY_TIMEOUT));
    long startedAt = System.nanoTime();
    int initialStarts = cluster.startCount();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < callers; i++) {
        int caller = i;
        clients.add(
            threads.submit(
                () -> {
                  ClientScenario scenario =
                      new ClientScenario(client, externalService, observations::add);
                  for (int n = 0; System.nanoTime() - startedAt < length.toNanos(); n++) {
                    scenario.execute("request-" + caller + "-" + n);
                  }
                  return true;
                }));
      }
      try {
        cluster.applySchedule(schedule);
      } catch (IOException failure) {
        threads.shutdownNow();
        throw failure;
      }
      ProgressLog.print("all faults are healed; waiting for the runs to end");
      for (Future<?> task : clients) {
        task.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A client failed.", e.getCause());
    }
    PartitionTestHistory history =
        new PartitionTestHistory(
            List.copyOf(observations),
            externalService.effects(),
            RawJournalReader.read(cluster.base()));
    return PartitionTestReport.of(
        seed,
        schedule,
        leftOut,
        cluster.startCount() - initialStarts,
        Duration.ofNanos(System.nanoTime() - startedAt),
        client.unexpectedStatuses(),
        history);
  }

  /** Waits until the nodes serve requests, and deploys the tools and the workflow. */
  private static void prepare(PartitionTestClient client) throws IOException {
    ProgressLog.print("starting three nodes");
    for (Map.Entry<String, String> tool : ClientScenario.TOOLS.entrySet()) {
      requireResponse(
          client.retryUntil(
              new ApiRequest(
                  "PUT",
                  "/v1/tools/" + tool.getKey(),
                  ClientScenario.tool(tool.getValue()),
                  "application/json",
                  ""),
              Set.of(200, 201)));
    }
    requireResponse(
        client.retryUntil(
            new ApiRequest(
                "POST", "/v1/workflows", ClientScenario.WORKFLOW, "application/yaml", ""),
            Set.of(200, 201)));
  }

  /** Waits until each node sees all three. */
  private static void awaitFullCluster(PartitionTestClient client) throws IOException {
    for (VirtualHost node : VirtualHost.nodes().toList()) {
      requireResponse(
          client.retryUntil(
              node,
              ApiRequest.get("/v1/cluster"),
              it -> it.body().path("members").size() == VirtualHost.nodes().count()));
    }
  }

  private static void requireResponse(Optional<?> response) throws IOException {
    if (response.isEmpty()) {
      throw new IOException("The nodes did not start in time. See their logs for the cause.");
    }
  }
}
