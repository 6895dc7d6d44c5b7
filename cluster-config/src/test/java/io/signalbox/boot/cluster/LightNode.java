package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;

/** A node with the gateway's settings and membership but no modules, whose links can be cut. */
final class LightNode implements AutoCloseable {
  final ActorSystem<Void> system;
  final ClusterJoiner joiner;
  final ClusterMembership membership;
  private final TestDatabase database;
  private final List<Connection> connections = new ArrayList<>();
  private boolean hasDatabase = true;

  LightNode(TestDatabase database, Config config) throws Exception {
    this.database = database;
    ClusterSettings settings = BootSettings.from(config).cluster();
    Config full = ClusterFormation.pekkoConfig(settings).withFallback(config);
    system =
        ActorSystem.create(
            Behaviors.empty(), "signalbox", ClusterFormation.setup(full, settings, this::connect));
    joiner = new ClusterJoiner(system, settings);
    membership = ClusterMembership.of(system);
  }

  static Config config(String secret) throws Exception {
    return ConfigFactory.parseString(
            """
            pekko.remote.artery.advanced.test-mode = on
            pekko.coordinated-shutdown.run-by-actor-system-terminate = off
            """)
        .withFallback(
            ConfigLoader.load(
                ServerArguments.parse(List.of()),
                Map.of(
                    "SIGNALBOX_CLUSTER_DISCOVERY_SECRET",
                    secret,
                    "SIGNALBOX_CLUSTER_ACCEPTABLE_PAUSE",
                    "3s")));
  }

  LightNode join() throws IOException {
    joiner.findCluster();
    joiner.join();
    return this;
  }

  String address() {
    return system.address().toString();
  }

  Set<String> upMembers() {
    return membership.members().stream()
        .filter(it -> it.status().equals(MemberStatus.up()))
        .map(it -> it.address().toString())
        .collect(Collectors.toSet());
  }

  boolean isStopping() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  synchronized void setDatabase(boolean isReachable) throws SQLException {
    hasDatabase = isReachable;
    while (!isReachable && !connections.isEmpty()) {
      connections.removeLast().abort(Runnable::run);
    }
  }

  /** Drops or passes all messages between two nodes. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the older transport.
  void setLink(LightNode other, boolean isUp) {
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
    var _ =
        provider
            .transport()
            .managementCommand(
                new ThrottlerTransportAdapter.SetThrottle(
                    other.system.address(),
                    ThrottlerTransportAdapter.bothDirection(),
                    isUp
                        ? ThrottlerTransportAdapter.unthrottledThrottleMode()
                        : ThrottlerTransportAdapter.blackholeThrottleMode()));
  }

  /** Ends this node without a word to the database or the other nodes. */
  void kill(List<LightNode> cluster) throws SQLException {
    cluster.forEach(it -> setLink(it, false));
    setDatabase(false);
    system.terminate();
  }

  private synchronized Connection connect() throws SQLException {
    if (!hasDatabase) {
      throw new SQLException("The database is away.", "08001");
    }
    connections.add(
        DriverManager.getConnection(database.url(), database.user(), database.password()));
    return connections.getLast();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
    membership.registry().close();
  }
}
