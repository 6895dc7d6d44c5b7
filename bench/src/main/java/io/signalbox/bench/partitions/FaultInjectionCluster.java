package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.PgBouncer;
import io.signalbox.bench.partitions.PartitionTestClient.ApiRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The database, its proxy and the nodes in the test network. */
final class FaultInjectionCluster {
  static final String KEY = "a-key-that-all-nodes-of-the-test-share";

  /** The nodes give a replay of the journal this long, instead of 30 seconds. */
  static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(8);

  private static final int HTTP_PORT = 8080;
  private static final int CLUSTER_PORT = 7355;
  private static final int DISCOVERY_PORT = 7626;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** On a busy machine a start takes a minute, and the cluster can give up several in a row. */
  private static final Duration HEAL_TIMEOUT = Duration.ofMinutes(10);

  private final BenchmarkOptions options;
  private final Path folder;
  private final List<VirtualHost> hosts;
  private final FaultTraps traps;
  private final BenchPostgres postgres;
  private final BenchPostgres.DatabaseHandle database;
  private final DatabaseFaultProxy proxy;
  private final Map<VirtualHost, SupervisedNode> nodes = new EnumMap<>(VirtualHost.class);
  private final PartitionTestClient client;

  /** Starts the database and its proxy. */
  FaultInjectionCluster(Path folder, int size, FaultTraps traps, BenchmarkOptions options)
      throws IOException {
    this.options = options;
    this.folder = folder;
    this.hosts = VirtualHost.nodes().limit(size).toList();
    this.traps = traps;
    this.postgres = BenchPostgres.start(folder.resolve("postgres"));
    this.database = postgres.createDatabase("partitions");
    // The pooler ends with the test's namespace, as the database does.
    int port =
        options.flag("pgbouncer")
            ? PgBouncer.start(folder.resolve("pgbouncer"), database).database().port()
            : database.port();
    this.proxy =
        new DatabaseFaultProxy(
            VirtualHost.DATABASE.inetAddress(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            traps);
    this.client = new PartitionTestClient(KEY, addresses());
  }

  /** Starts the nodes. It returns before they are ready. */
  void start(NodeBuild build) throws IOException {
    Path keyFile = folder.resolve("content.key");
    if (!Files.exists(keyFile)) {
      byte[] masterKey = new byte[32];
      new SecureRandom().nextBytes(masterKey);
      Files.writeString(keyFile, HexFormat.of().formatHex(masterKey));
      Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
    }
    for (VirtualHost host : hosts) {
      FakeNodeClock clock = clock(host);
      Files.createDirectories(folder.resolve(host.text()));
      clock.set(0);
      nodes.put(host, new SupervisedNode(host, clock, command(host, build)));
    }
  }

  /**
   * Stops a node gracefully and starts it from another build.
   *
   * @return false if the node did not stop in time and was killed
   */
  boolean replace(VirtualHost host, NodeBuild build) throws IOException, InterruptedException {
    return node(host).replace(command(host, build));
  }

  private FakeNodeClock clock(VirtualHost host) {
    return new FakeNodeClock(folder.resolve(host.text()).resolve("clock"));
  }

  private ProcessBuilder command(VirtualHost host, NodeBuild build) throws IOException {
    Path data = folder.resolve(host.text());
    Path settings = Files.writeString(data.resolve("settings.conf"), settings(host, build));
    // Linux shares the processors between sessions, so a starting node cannot starve the others.
    List<String> command = new ArrayList<>(List.of("setsid"));
    command.addAll(VirtualNetwork.commandPrefix(host));
    command.addAll(build.command());
    command.addAll(List.of("--data", data.toString(), "--config", settings.toString(), "--db-url"));
    command.add(
        "postgresql://%s:%s@%s:%d/%s"
            .formatted(
                database.user(),
                database.password(),
                VirtualHost.DATABASE.address(),
                proxy.port(),
                database.name()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(data.resolve("console").toFile()));
    // The caller's settings, proxies and credentials are not meant for these nodes.
    builder.environment().keySet().retainAll(List.of("PATH", "LANG"));
    builder.environment().put("TZ", "UTC");
    builder.environment().putAll(clock(host).environment());
    return builder;
  }

  /** Only the earlier release must be told where its peers are. An upgrade keeps those settings. */
  private String joinSettings() {
    if (options.flag("discovery")) {
      return "cluster.discovery { method = static, contacts = %s, min-nodes = %d }"
          .formatted(hostsWith(DISCOVERY_PORT), hosts.size());
    }
    return options.flag("from") ? "cluster.seeds = " + hostsWith(CLUSTER_PORT) : "";
  }

  private List<String> hostsWith(int port) {
    return hosts.stream().map(it -> '"' + it.address() + ':' + port + '"').toList();
  }

  private String settings(VirtualHost host, NodeBuild build) {
    // An earlier release keeps its own timeout, because the test is not about its recoveries.
    String recovery =
        build.equals(NodeBuild.CURRENT)
            ? "jdbc-journal.recovery-event-timeout = " + RECOVERY_TIMEOUT.toSeconds() + "s"
            : "";
    return """
    signalbox {
      admin-key = "%1$s"
      http { host = "%2$s", port = %3$d }
      # A node that starts on a busy machine must not be given up for its late heartbeats.
      cluster { host = "%2$s", port = %4$d, acceptable-pause = 8s }
      cluster.discovery.secret = "the secret of the test cluster"
      %5$s
      agents.tools.egress.networks = ["10.77.0.0/24"]
      runtime.erasure.key-file = "%6$s/content.key"
      runtime.audit.key-file = "%6$s/audit.key"
      # Idle entities are unloaded early, so that they recover often.
      runtime.runs.idle-timeout = 10s
      agents.sessions.passivate-after = 10s
    }
    # The test reads no metrics, whose snapshots take much of an idle node's processor time.
    kamon.metric.tick-interval = 5m
    %7$s
    """
        .formatted(KEY, host.address(), HTTP_PORT, CLUSTER_PORT, joinSettings(), folder, recovery);
  }

  /** Returns whether, within this time, each node is ready and sees all nodes as members. */
  boolean awaitWhole(Duration timeout) throws IOException, InterruptedException {
    Countdown time = Countdown.of(timeout);
    while (!isWhole()) {
      if (time.isOver()) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return true;
  }

  /**
   * Waits until the cluster is whole again. If it does not heal by itself, that is reported and all
   * nodes are restarted, so that the test can go on.
   */
  void requireWhole(PartitionTestReport report) throws IOException, InterruptedException {
    if (awaitWhole(HEAL_TIMEOUT)) {
      return;
    }
    report.addViolation(
        "the cluster heals",
        "The nodes were not all ready and members %d s after the last fault."
            .formatted(HEAL_TIMEOUT.toSeconds()));
    for (SupervisedNode node : nodes.values()) {
      node.kill(Duration.ZERO);
    }
    if (!awaitWhole(HEAL_TIMEOUT.multipliedBy(2))) {
      throw new IOException("The cluster does not form, even after a restart of all nodes.");
    }
  }

  private boolean isWhole() throws IOException {
    for (URI node : addresses()) {
      if (client
          .send(node, ApiRequest.get("/health/ready"))
          .filter(it -> it.status() == 200)
          .isEmpty()) {
        return false;
      }
    }
    for (URI node : addresses()) {
      if (client
          .send(node, ApiRequest.get("/v1/cluster"))
          .filter(it -> hasAllMembers(it.body()))
          .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private boolean hasAllMembers(JsonNode view) {
    return view.path("members").size() == hosts.size()
        && view.path("members")
            .valueStream()
            .allMatch(
                it -> it.path("status").asText().equals("up") && it.path("reachable").asBoolean());
  }

  List<URI> addresses() {
    return hosts.stream()
        .map(it -> URI.create("http://" + it.address() + ":" + HTTP_PORT))
        .toList();
  }

  List<VirtualHost> hosts() {
    return hosts;
  }

  SupervisedNode node(VirtualHost host) {
    SupervisedNode node = nodes.get(host);
    if (node == null) {
      throw new IllegalArgumentException(host.text() + " is not a node of this cluster.");
    }
    return node;
  }

  /** Returns how often nodes were started again. */
  int restartCount() {
    return nodes.values().stream().mapToInt(it -> it.startCount() - 1).sum();
  }

  int killCount() {
    return nodes.values().stream().mapToInt(SupervisedNode::killCount).sum();
  }

  /** Kills the database server, which starts again at once and recovers. */
  void killDatabase() {
    postgres.kill();
  }

  /** Returns the database without its proxy. */
  BenchPostgres.DatabaseHandle database() {
    return database;
  }

  PartitionTestClient client() {
    return client;
  }

  DatabaseFaultProxy proxy() {
    return proxy;
  }

  FaultTraps traps() {
    return traps;
  }
}
