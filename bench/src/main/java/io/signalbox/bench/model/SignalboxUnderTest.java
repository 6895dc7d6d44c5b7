package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.traffic.AdvisedProtection;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Signalbox as a user starts it, with default settings and the embedded database. The model has a
 * price, and the calls use a restricted key of a team that has a budget.
 *
 * @param startup the time from the start of the process until the node was ready
 */
record SignalboxUnderTest(
    Path folder,
    Duration startup,
    GatewayProcess server,
    ProcessHandle postgres,
    BenchPostgres.DatabaseHandle database,
    ChatTrafficClient.Target target)
    implements MeasuredGateway {
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern WARM_UP_LINE = Pattern.compile("(?i)warm-up.* took ([0-9]+) ms");
  private static final String CHECKPOINTER =
      "select pid from pg_stat_activity where backend_type = 'checkpointer'";
  private static final String UNREAD_ROWS =
      """
      select count(*) from (select from event_journal_live j, view_offset o
        where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering) limit 1) unread\
      """;

  static SignalboxUnderTest start(
      Path folder, URI model, Optional<Path> recording, String... settings) throws IOException {
    configure(folder, model, settings);
    return startNode(folder, recording, List.of());
  }

  /** Writes the settings for the nodes that start in the folder from now on. */
  static void configure(Path folder, URI model, String... settings) throws IOException {
    Files.writeString(
        Path.of(folder + ".conf"),
        BudgetedModelAccess.configuration(model) + String.join("\n", settings));
  }

  /** Starts a node in a folder that is configured already. */
  static SignalboxUnderTest startNode(Path folder, Optional<Path> recording, List<String> arguments)
      throws IOException {
    String[] all =
        Stream.concat(Stream.of("--config", folder + ".conf"), arguments.stream())
            .toArray(String[]::new);
    long begin = System.nanoTime();
    GatewayProcess server =
        GatewayProcess.startAsUser(folder, GatewayProcess.flightRecorderFlags(recording), all);
    Duration startup = Duration.ofNanos(System.nanoTime() - begin);
    EmbeddedPostgres.ConnectionInfo info = EmbeddedPostgres.find(folder).orElseThrow();
    BenchPostgres.DatabaseHandle database =
        new BenchPostgres.DatabaseHandle(info.url(), info.user(), info.password());
    ProcessHandle postgres =
        ProcessHandle.of(database.queryLongs(CHECKPOINTER)[0])
            .flatMap(ProcessHandle::parent)
            .orElseThrow();
    // The embedded database would outlive a gateway that is killed.
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(postgres::destroy));
    // A gateway that is started again gets no request before the measured ones.
    Path key = Path.of(folder + ".key");
    if (!Files.exists(key)) {
      Files.writeString(
          key, BudgetedModelAccess.createTeamKey(new RetryingClusterClient(() -> List.of(server))));
    }
    String headers = Files.readString(key);
    return new SignalboxUnderTest(
        folder,
        startup,
        server,
        postgres,
        database,
        new ChatTrafficClient.Target(server.address(), headers));
  }

  /** Returns the duration of the last warm-up in the log of the node with this index. */
  Optional<Duration> findWarmUp(int index) throws IOException {
    String name = index == 1 ? "signalbox.log" : "signalbox-" + index + ".log";
    return WARM_UP_LINE
        .matcher(Files.readString(folder.resolve("logs").resolve(name)))
        .results()
        .map(it -> Duration.ofMillis(Long.parseLong(it.group(1))))
        .reduce((_, later) -> later);
  }

  /** Returns the JVM's options for the heap, the collector and the startup cache. */
  String jvmOptions() throws IOException {
    String command = Files.readString(Path.of("/proc", Long.toString(server.pid()), "cmdline"));
    return Stream.of(command.split("\0"))
        .filter(
            it ->
                it.matches(
                    "-Xm.*|-XX:\\+Use.*GC|-XX:(AOTCache|TieredStopAtLevel|ErgoHeap.*|MaxGC.*)=.*"))
        .map(it -> it.replaceFirst("=/.*/", "="))
        .collect(Collectors.joining(" "));
  }

  private void requireAlive() throws IOException {
    if (!server.isAlive()) {
      throw new IOException("The node exited during the measurement.");
    }
  }

  /** Returns the US dollars that the budget has counted. */
  double spent() throws IOException {
    requireAlive();
    return BudgetedModelAccess.spentByTeam(new RetryingClusterClient(() -> List.of(server)));
  }

  @Override
  public Closeable protect(ModelWorkload workload) throws IOException {
    return switch (workload) {
      case SUPPORT_PROTECTED -> AdvisedProtection.ofSupport(server::connect, List.of());
      case CODING_PROTECTED -> AdvisedProtection.ofCoding(server::connect);
      default -> () -> {};
    };
  }

  @Override
  public OptionalLong jvm() {
    return OptionalLong.of(server.pid());
  }

  @Override
  public ProcessUsage usage() {
    return ProcessUsage.of(server.pid());
  }

  @Override
  public double databaseCpuMs() {
    return ProcessUsage.of(postgres.pid()).cpuMs();
  }

  /** Waits until the views have read the whole journal. */
  @Override
  public void settle() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (database.queryLongs(UNREAD_ROWS)[0] > 0) {
      requireAlive();
      if (System.nanoTime() > deadline) {
        throw new IOException("The views did not catch up with the journal.");
      }
      Thread.sleep(500);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    if (postgres.destroy()) {
      postgres.onExit().completeOnTimeout(postgres, 30, TimeUnit.SECONDS).join();
    }
  }
}
