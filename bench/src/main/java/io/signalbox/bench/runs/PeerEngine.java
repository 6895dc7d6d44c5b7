package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ClosedLoopLoad;
import io.signalbox.bench.kit.PeerInstallation;
import io.signalbox.bench.kit.ServerProcess;
import io.signalbox.protocol.Json;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/** Another durable workflow engine that runs the same five steps. See {@code bench/peers}. */
enum PeerEngine {
  DBOS("dbos-java"),
  RESTATE("restate");

  private final String id;

  PeerEngine(String id) {
    this.id = id;
  }

  String id() {
    return id;
  }

  PeerInstallation installation() {
    return switch (this) {
      case DBOS -> PeerInstallation.ofMaven(id);
      case RESTATE -> PeerInstallation.ofNpm(id);
    };
  }

  /** Starts the engine and returns when it is ready. */
  MeasuredEngine start(Path scratch, BenchPostgres postgres) throws IOException {
    ProcessBuilder builder =
        installation()
            .isolatedProcess()
            .directory(installation().folder().toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    return switch (this) {
      case DBOS -> {
        Process process = builder.command(dbosCommand(postgres.createDatabase("dbos"))).start();
        ServerProcess.awaitReady(process);
        yield new RunningDbos(process);
      }
      case RESTATE -> {
        Process process =
            builder.command("node", "start.mjs", "--data", scratch.toString()).start();
        yield new RunningRestate(process, URI.create(ServerProcess.awaitReady(process)));
      }
    };
  }

  private static List<String> dbosCommand(BenchPostgres.DatabaseHandle database) {
    return List.of(
        Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
        "-XX:-UseBASE64Intrinsics",
        "-cp",
        "target/classes" + File.pathSeparator + "target/lib/*",
        "io.signalbox.bench.peers.Dbos",
        "--db-url",
        database.url(),
        "--user",
        database.user(),
        "--password",
        database.password());
  }

  /** DBOS is a library, so its process also contains the callers. */
  private record RunningDbos(Process process) implements MeasuredEngine {
    @Override
    public OptionalLong jvm() {
      return OptionalLong.of(process.pid());
    }

    @Override
    public ConcurrencyLevelResult measure(int callers, Duration ramp, Duration duration)
        throws IOException {
      BufferedWriter input = process.outputWriter(StandardCharsets.UTF_8);
      input.write(
          String.format(
              Locale.ROOT,
              "%d %.3f %.3f%n",
              callers,
              ramp.toMillis() / 1e3,
              duration.toMillis() / 1e3));
      input.flush();
      String line = process.inputReader(StandardCharsets.UTF_8).readLine();
      if (line == null) {
        throw new IOException("DBOS ended during a measurement.");
      }
      JsonNode figures = Json.MAPPER.readTree(line);
      if (figures.path("failed").asInt() > 0) {
        throw new IOException("Runs failed in DBOS: " + line);
      }
      return new ConcurrencyLevelResult(
          figures.path("runsPerSecond").asDouble(),
          figures.path("p50Ms").asDouble(),
          figures.path("p99Ms").asDouble());
    }

    @Override
    public void close() throws IOException {
      ServerProcess.stop(process);
    }
  }

  private record RunningRestate(Process process, URI ingress) implements MeasuredEngine {
    @Override
    public ConcurrencyLevelResult measure(int callers, Duration ramp, Duration duration)
        throws IOException, InterruptedException {
      return ConcurrencyLevelResult.of(
          ClosedLoopLoad.run(
              callers,
              ramp,
              duration,
              _ -> new RestateCaller(BenchHttpConnection.open(ingress, ""), ingress)));
    }

    @Override
    public void close() throws IOException {
      ServerProcess.stop(process);
    }
  }

  private record RestateCaller(BenchHttpConnection connection, URI ingress)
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
}
