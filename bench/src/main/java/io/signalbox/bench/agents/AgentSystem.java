package io.signalbox.bench.agents;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.PeerInstallation;
import io.signalbox.bench.kit.ServerProcess;
import io.signalbox.bench.model.ProcessUsage;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.runtime.storage.Sql;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A running system that serves the agents over HTTP. Each has a PostgreSQL server of its own, so
 * that all of that server's CPU time is its cost.
 *
 * @param addresses one for each of its worker processes
 * @param protection turns on the advised protections, which only Signalbox has
 * @param stop ends its processes
 */
record AgentSystem(
    String name,
    long pid,
    List<URI> addresses,
    String headers,
    BenchPostgres postgres,
    ProtectionSwitch protection,
    Closeable stop)
    implements Closeable {
  /** Turns protections on until the result is closed. */
  interface ProtectionSwitch {
    Closeable turnOn() throws IOException;
  }

  static final String SIGNALBOX = "signalbox";
  static final String LANGGRAPH = "langgraph";
  static final String DBOS = "dbos-java";

  private static final String DATABASE = "agents";
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);
  private static final String HAS_BACKLOG =
      """
      select from view_offset o, (select xid, ordering from event_journal_live
        order by xid desc, ordering desc limit 1) j
      where o.name = 'views'
        and ((j.xid, j.ordering) > (o.xid, o.ordering) or exists (select from call_stage))
      """;

  static PeerInstallation installationOf(String peer) {
    return peer.equals(DBOS) ? PeerInstallation.ofMaven(peer) : PeerInstallation.ofPip(peer);
  }

  static AgentSystem start(String name, Path scratch, URI model, Optional<Path> recording)
      throws IOException {
    BenchPostgres postgres = BenchPostgres.start(scratch.resolve(name + "-postgres"));
    try {
      return name.equals(SIGNALBOX)
          ? startSignalbox(scratch.resolve(name), postgres, model, recording)
          : startPeer(name, postgres, writeDefinition(scratch, model));
    } catch (IOException e) {
      postgres.close();
      throw e;
    }
  }

  private static AgentSystem startSignalbox(
      Path data, BenchPostgres postgres, URI model, Optional<Path> recording) throws IOException {
    List<String> flags = new ArrayList<>(BudgetedModelAccess.systemProperties(model));
    flags.addAll(GatewayProcess.flightRecorderFlags(recording));
    GatewayProcess server = GatewayProcess.start(data, postgres.createDatabase(DATABASE), flags);
    try (BenchHttpConnection admin = server.connect()) {
      String key = AgentScript.deploy(admin, model);
      return new AgentSystem(
          SIGNALBOX,
          server.pid(),
          List.of(server.address()),
          key,
          postgres,
          () -> AgentScript.protect(server::connect),
          server::close);
    }
  }

  private static Path writeDefinition(Path scratch, URI model) throws IOException {
    return Files.writeString(
        scratch.resolve("agent.json"), AgentScript.definitionForPeers(model).toString());
  }

  private static AgentSystem startPeer(String name, BenchPostgres postgres, Path definition)
      throws IOException {
    PeerInstallation peer = installationOf(name);
    ProcessBuilder builder = peer.isolatedProcess().directory(peer.folder().toFile());
    BenchPostgres.DatabaseHandle database = postgres.createDatabase(DATABASE);
    List<String> command = new ArrayList<>();
    if (name.equals(DBOS)) {
      // DBOS gets the gateway's heap and collector, but cannot use its startup cache.
      command.addAll(
          GatewayProcess.javaCommand(
              "target/classes:target/lib/*",
              List.of(),
              "io.signalbox.bench.peers.DbosAgentServer"));
      command.removeIf(it -> it.startsWith("-XX:AOTCache"));
      command.addAll(List.of(database.url(), database.user(), database.password()));
    } else {
      String python = peer.packages().resolve("bin/python").toString();
      command.addAll(List.of(python, "server.py", database.gatewayUrl()));
    }
    command.add(definition.toAbsolutePath().toString());
    Process process =
        builder.command(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    List<URI> addresses =
        Stream.of(ServerProcess.awaitReady(process).split(" ")).map(URI::create).toList();
    return new AgentSystem(
        name,
        process.pid(),
        addresses,
        "",
        postgres,
        () -> () -> {},
        () -> ServerProcess.stop(process));
  }

  /** Spreads the callers evenly over the workers. */
  BenchHttpConnection connect(int caller) throws IOException {
    return BenchHttpConnection.open(addresses.get(caller % addresses.size()), headers);
  }

  double cpuMs() {
    return ProcessUsage.of(pid).cpuMs();
  }

  double databaseCpuMs() {
    return ProcessUsage.of(postgres.pid()).cpuMs();
  }

  /** Waits for the work that Signalbox does after it has answered. The peers postpone none. */
  void settle() throws IOException, InterruptedException {
    if (!name.equals(SIGNALBOX)) {
      return;
    }
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    try (Connection connection = postgres.database(DATABASE).connect()) {
      while (Sql.exists(connection, HAS_BACKLOG)) {
        if (System.nanoTime() > deadline) {
          throw new IOException("The views did not catch up with the journal.");
        }
        Thread.sleep(100);
      }
    } catch (SQLException e) {
      throw new IOException("The offset of the views could not be read.", e);
    }
  }

  @Override
  public void close() throws IOException {
    try (postgres) {
      stop.close();
    }
  }
}
