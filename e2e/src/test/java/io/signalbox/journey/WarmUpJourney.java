package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node warms up before it starts, and nothing of that remains. */
@Tag("slow")
class WarmUpJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final String NAME = "signalbox-warm-up";
  private static final String ADMIN_KEY = "sbk_the-key-of-the-starting-node";

  @Test
  void theTrafficSucceedsAndLeavesNothing() throws Exception {
    Path data = TestDataFolders.make("warm");
    int port = freePort();
    Path keyFile = data.resolve("admin.key");
    assertThat(new ProcessBuilder("mkfifo", keyFile.toString()).start().waitFor()).isZero();
    try (RecordingService outside = RecordingService.open()) {
      outside.on("/", _ -> Said.json(200, "{}"));
      Map<String, String> environment =
          Map.of(
              "SIGNALBOX_WARM_UP_ENABLED",
              "true",
              "SIGNALBOX_WARM_UP_TIME_LIMIT",
              "1s",
              "OPENAI_BASE_URL",
              outside.url() + "/provider",
              "OTEL_EXPORTER_OTLP_ENDPOINT",
              outside.url() + "/collector");
      String[] arguments = {"--port", "" + port, "--db-url", LiveGateway.address(DATABASE)};
      try (ServerProcess server = ServerProcess.start(data, environment, arguments)) {
        Client probe = new Client(URI.create("http://127.0.0.1:" + port), "none");
        await(() -> probe.get("/health/live").status() == 200);
        assertOnlyLive(probe);

        // The node reads its key after the warm-up and before it listens, so the pipe holds it
        // there.
        try (OutputStream pipe = awaitReader(keyFile)) {
          Files.delete(keyFile);
          Files.writeString(keyFile, ADMIN_KEY);
          pipe.write(ADMIN_KEY.getBytes(StandardCharsets.UTF_8));
          assertThat(log(data)).contains("The warm-up took");
          assertOnlyLive(probe);
        }

        Client admin = server.ready();
        assertThat(log(data))
            .containsPattern(
                "took \\d+ ms and completed \\{model calls=\\d+, refusals=\\d+, runs=\\d+, streams=\\d+, tool calls=\\d+, turns=\\d+}")
            .containsOnlyOnce("ReadinessMonitor ready");
        await(() -> !Files.exists(data.resolve("warm-up-1")));
        assertThat(tablesThatMention(NAME)).isEmpty();
        assertThat(tablesThatMention("pekko://")).contains("cluster_node");

        await(() -> metrics(admin).contains("signalbox_ready{check=\"views\"} 1"));
        assertThat(metrics(admin)).doesNotContain(NAME);
        assertThat(metrics(admin).lines())
            .filteredOn(it -> it.matches("signalbox_(runs_ended|model_|tool).*|.*/v1/.*"))
            .allMatch(it -> it.matches(".* 0(\\.0)?"));
        await(() -> !outside.received("/collector/v1/metrics").isEmpty());
        assertThat(outside.received("/collector")).noneMatch(it -> it.body().contains(NAME));
        assertThat(outside.received("/provider")).isEmpty();
        server.kill();
      }
      try (ServerProcess server = ServerProcess.start(data, environment, arguments)) {
        await(() -> log(data).contains("skipped, because work has waited since this node crashed"));
        server.kill();
      }
    }
  }

  @Test
  void aStoppedOrKilledWarmUpLeavesNoDatabase() throws Exception {
    Path data = TestDataFolders.make("stopped");
    ProcessHandle database;
    try (ServerProcess server = startLongWarmUp(data)) {
      database = awaitDatabase(data);
      server.signal("TERM");
      assertThat(server.ended()).isEqualTo(143);
    }
    assertThat(data.resolve("warm-up-1")).doesNotExist();
    await(() -> hasEnded(database));
    assertThat(log(data).split("Warming up", 2)[1]).doesNotContain("WARN", "ERROR");

    ProcessHandle orphan;
    try (ServerProcess server = startLongWarmUp(data)) {
      orphan = awaitDatabase(data);
      server.kill();
    }
    try (ServerProcess server = startLongWarmUp(data)) {
      await(() -> hasEnded(orphan) && !Files.exists(data.resolve("warm-up-1")));
      assertThat(log(data)).contains("the process ended during the previous one");
      server.kill();
    }
  }

  private static void assertOnlyLive(Client probe) throws Exception {
    probe.get("/health/live").expect(200);
    assertThat(probe.get("/health/ready").expect(503).response().body()).contains("warming up");
    assertThat(probe.get("/v1/models").expect(503).json().at("/error/message").asText())
        .contains("warming up");
  }

  /** Opens a named pipe for writing, which waits until another process opens it for reading. */
  private static OutputStream awaitReader(Path pipe) throws Exception {
    FutureTask<OutputStream> opened = new FutureTask<>(() -> Files.newOutputStream(pipe));
    Thread.ofPlatform().daemon().start(opened);
    return opened.get(TestTime.scale(3), TimeUnit.MINUTES);
  }

  private static ServerProcess startLongWarmUp(Path data) throws IOException {
    return ServerProcess.start(
        data,
        Map.of("SIGNALBOX_WARM_UP_ENABLED", "true", "SIGNALBOX_WARM_UP_TIME_LIMIT", "10m"),
        "--port",
        "0",
        "--db-url",
        LiveGateway.address(DATABASE));
  }

  private static ProcessHandle awaitDatabase(Path data) throws IOException {
    Path pidFile = data.resolve("warm-up-1/pg/data/postmaster.pid");
    await(() -> Files.exists(data.resolve("warm-up-1/admin.key")));
    return ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst())).orElseThrow();
  }

  /** A process that has ended has no command, even if its parent has not collected it. */
  private static boolean hasEnded(ProcessHandle process) {
    return !process.isAlive() || process.info().command().isEmpty();
  }

  private static List<String> tablesThatMention(String text) throws SQLException {
    String sql =
        """
        select tablename from pg_tables where schemaname not in ('pg_catalog', 'information_schema')
          and strpos(query_to_xml(format('select t::text from %I.%I t', schemaname, tablename),
            true, false, '')::text, ?) > 0
        """;
    return DATABASE
        .database()
        .callBlocking(it -> Sql.query(it, sql, row -> row.getString("tablename"), text));
  }

  private static String metrics(Client admin) throws IOException, InterruptedException {
    return admin.get("/metrics").expect(200).response().body();
  }

  private static String log(Path data) throws IOException {
    return Files.readString(data.resolve("logs/signalbox.log"));
  }

  /** An exception counts as not yet, because the port and the files appear only after a while. */
  private static void await(Callable<Boolean> condition) {
    assertThat(
            Blocking.pollUntil(
                Duration.ofMinutes(2),
                Duration.ofMillis(100),
                () -> {
                  try {
                    return condition.call();
                  } catch (Exception _) {
                    return false;
                  }
                }))
        .isTrue();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
