package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Signalbox as a user starts it, with default settings and the embedded database. The model has a
 * price, and the calls use a restricted key of a team that has a budget.
 */
record SignalboxUnderTest(
    GatewayProcess server,
    ProcessHandle postgres,
    BenchPostgres.DatabaseHandle database,
    ChatTrafficClient.Target target)
    implements MeasuredGateway {
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(60);
  private static final String CHECKPOINTER =
      "select pid from pg_stat_activity where backend_type = 'checkpointer'";
  private static final String UNREAD_ROWS =
      """
      select count(*) from (select from event_journal_live j, view_offset o
        where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering) limit 1) unread\
      """;

  static SignalboxUnderTest start(
      Path folder, URI model, Optional<Path> recording, String... settings) throws IOException {
    Path config =
        Files.writeString(
            Path.of(folder + ".conf"),
            BudgetedModelAccess.configuration(model) + String.join("\n", settings));
    GatewayProcess server =
        GatewayProcess.startAsUser(
            folder, GatewayProcess.flightRecorderFlags(recording), "--config", config.toString());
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
        server, postgres, database, new ChatTrafficClient.Target(server.address(), headers));
  }

  /** Returns the JVM's options for the heap, the collector and the startup cache. */
  String jvmOptions() throws IOException {
    String command = Files.readString(Path.of("/proc", Long.toString(server.pid()), "cmdline"));
    return Stream.of(command.split("\0"))
        .filter(it -> it.matches("-Xm.*|-XX:\\+Use.*GC|-XX:(AOTCache|TieredStopAtLevel)=.*"))
        .map(it -> it.replaceFirst("=/.*/", "="))
        .collect(Collectors.joining(" "));
  }

  /** Returns the US dollars that the budget has counted. */
  double spent() throws IOException {
    return BudgetedModelAccess.spentByTeam(new RetryingClusterClient(() -> List.of(server)));
  }

  @Override
  public ProcessUsage usage() {
    return ProcessUsage.of(server.pid());
  }

  @Override
  public Optional<ProcessUsage> databaseUsage() {
    return Optional.of(ProcessUsage.of(postgres.pid()));
  }

  /** Waits until the views have read the whole journal. */
  @Override
  public void settle() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (database.queryLongs(UNREAD_ROWS)[0] > 0) {
      if (!server.isAlive() || System.nanoTime() > deadline) {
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
