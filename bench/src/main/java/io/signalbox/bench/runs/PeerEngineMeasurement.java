package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.ExternalCommand;
import io.signalbox.bench.kit.ProgressLog;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures two other durable workflow engines on the same five steps. See {@code bench/peers}. */
final class PeerEngineMeasurement {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(5);

  private final Path home = Path.of(System.getProperty("signalbox.home", "."), "bench", "peers");
  private final RunsBench.MeasurementPlan plan;

  private PeerEngineMeasurement(RunsBench.MeasurementPlan plan) {
    this.plan = plan;
  }

  static void measure(
      Path folder,
      BenchPostgres postgres,
      RunsBench.MeasurementPlan plan,
      Set<String> parts,
      ObjectNode result)
      throws IOException, InterruptedException {
    PeerEngineMeasurement peers = new PeerEngineMeasurement(plan);
    if (parts.contains("dbos-java")) {
      peers.dbos(postgres.createDatabase("dbos"), result.putObject("dbos-java"));
    }
    if (parts.contains("restate")) {
      peers.restate(folder, result.putObject("restate"));
    }
  }

  /**
   * Runs DBOS in its own process, as a library inside the application, which is its intended use.
   */
  private void dbos(BenchPostgres.DatabaseHandle database, ObjectNode result)
      throws IOException, InterruptedException {
    Path directory = home.resolve("dbos-java");
    if (!Files.isDirectory(directory.resolve("target/lib"))) {
      ProgressLog.print("dbos-java: building it");
      ExternalCommand.run(
          directory,
          INSTALL_TIMEOUT,
          Map.of(),
          List.of(System.getProperty("signalbox.mvn", "mvn"), "-q", "package"));
    }
    String levels =
        Stream.concat(Stream.generate(plan::highest).limit(plan.rounds()), plan.levels().stream())
            .map(String::valueOf)
            .collect(Collectors.joining(","));
    ProgressLog.print("dbos-java: measuring");
    String output =
        ExternalCommand.run(
            directory,
            plan.oneLevel()
                .multipliedBy(plan.levels().size())
                .plus(plan.firstWarmUp())
                .plusSeconds(120),
            Map.of(),
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-cp",
                "target/classes" + File.pathSeparator + "target/lib/*",
                "io.signalbox.bench.peers.Dbos",
                "--db-url",
                database.url(),
                "--user",
                database.user(),
                "--password",
                database.password(),
                "--levels",
                levels,
                "--warmup",
                Long.toString(plan.warmUp().toSeconds()),
                "--seconds",
                Long.toString(plan.measure().toSeconds())));
    for (String line : output.lines().filter(l -> l.startsWith("{")).skip(plan.rounds()).toList()) {
      JsonNode found = JSON.readTree(line);
      put(
          result,
          "dbos-java",
          new ConcurrencyLevelResult(
              found.path("level").asInt(),
              found.path("runsPerSecond").asDouble(),
              found.path("p50Ms").asDouble(),
              found.path("p99Ms").asDouble()));
    }
  }

  private void restate(Path folder, ObjectNode result) throws IOException, InterruptedException {
    Path directory = home.resolve("restate");
    if (!Files.isDirectory(directory.resolve("node_modules"))) {
      ProgressLog.print("restate: installing it");
      ExternalCommand.run(
          directory, INSTALL_TIMEOUT, Map.of(), List.of("npm", "ci", "--no-audit", "--no-fund"));
    }
    Process process =
        new ProcessBuilder("node", "start.mjs", "--data", folder.toString())
            .directory(directory.toFile())
            .redirectError(folder.resolve("restate.log").toFile())
            .start();
    try {
      URI ingress = ready(process);
      load(ingress, plan.highest(), Duration.ZERO, plan.firstWarmUp());
      for (int callers : plan.levels()) {
        put(
            result,
            "restate",
            ConcurrencyLevelResult.of(load(ingress, callers, plan.warmUp(), plan.measure())));
      }
    } finally {
      process.destroy();
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    }
  }

  private static URI ready(Process process) throws IOException {
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith("ready ")) {
        return URI.create(line.substring("ready ".length()).strip());
      }
    }
    throw new IOException("restate did not start");
  }

  private static ClosedLoopLoad.Measurement load(
      URI ingress, int callers, Duration warmUp, Duration measure)
      throws IOException, InterruptedException {
    return ClosedLoopLoad.run(
        callers, warmUp, measure, _ -> new Caller(BenchHttpConnection.open(ingress, ""), ingress));
  }

  private record Caller(BenchHttpConnection connection, URI ingress)
      implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      BenchHttpConnection.Response response =
          connection.post(ingress.getPath(), "{\"order\":17,\"note\":\"x\"}", "application/json");
      if (response.status() != 200) {
        throw new IOException("Restate returned an unexpected response: " + response);
      }
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }

  private static void put(ObjectNode result, String peer, ConcurrencyLevelResult level) {
    ProgressLog.print(
        String.format(
            "%s, %d at a time: %.0f runs/s, p50 %.1f ms, p99 %.1f ms",
            peer, level.callers(), level.runsPerSecond(), level.p50Ms(), level.p99Ms()));
    result.set(Integer.toString(level.callers()), level.json());
  }
}
