package io.signalbox.boot.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.config.DiscoverySettings;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures a node's actor system for its cluster. */
public final class ClusterFormation {
  /** The path at which {@link #pekkoConfig} says whether the traffic between nodes has TLS. */
  public static final String USES_TLS = "io.signalbox.cluster-uses-tls";

  private static final Logger log = LoggerFactory.getLogger(ClusterFormation.class);

  private ClusterFormation() {}

  /**
   * Returns the settings with which a node talks to its peers. The chart cannot tell an
   * installation from an upgrade under every deployment tool, so its pods ask the database, and use
   * TLS unless they may meet a node without it. If a pod is wrong, it is refused and asks again at
   * its restart.
   */
  public static ClusterSettings chooseTransport(
      ClusterSettings settings, NodeRegistry.ConnectionSource database) {
    ClusterSettings secure = settings.withoutContactPoint();
    if (settings.discovery().method() != DiscoverySettings.Method.KUBERNETES
        || !secure.derivesTlsKey()) {
      return settings;
    }
    try (Connection connection = database.open()) {
      return NodeRegistry.mayMeetPlainPeer(connection, settings.discovery().secret())
          ? settings
          : secure;
    } catch (SQLException e) {
      log.debug("The database is new, old or away, so this node uses TLS.", e);
      return secure;
    }
  }

  /** Returns the Pekko settings that application.conf cannot derive from the cluster settings. */
  public static Config pekkoConfig(ClusterSettings settings) {
    Map<String, Object> overrides = new HashMap<>();
    // During an upgrade, shards then move directly to new nodes instead of to other old ones.
    overrides.put("pekko.cluster.app-version", BuildInfo.VERSION);
    overrides.put("pekko.cluster.roles", settings.roles().stream().sorted().toList());
    // Running sockets on the actors' threads saves a thread switch for each read and each accepted
    // connection. A node with peers must not do so, because its heartbeats would wait behind its
    // work, and the others would remove it from the cluster when it is busy.
    if (!settings.expectsPeers()) {
      overrides.put("pekko.io.tcp.worker-dispatcher", "pekko.actor.default-dispatcher");
      overrides.put("pekko.io.tcp.management-dispatcher", "pekko.actor.default-dispatcher");
    }
    // ClusterMembership downs nodes, so the resolver that application.conf names must never act.
    overrides.put("pekko.cluster.split-brain-resolver.stable-after", "3650d");
    overrides.put("pekko.cluster.split-brain-resolver.down-all-when-unstable", "off");
    // Pekko would log every setting, including the secrets.
    overrides.put("pekko.log-config-on-start", false);
    boolean usesTls = settings.tls().isPresent() || settings.derivesTlsKey();
    overrides.put(USES_TLS, usesTls);
    if (usesTls) {
      overrides.put("pekko.remote.artery.transport", "tls-tcp");
    }
    return ConfigFactory.parseMap(overrides, "the cluster's settings");
  }

  /**
   * Returns the setup of the node's actor system: its configuration, its database, and its
   * certificates, if any.
   */
  public static ActorSystemSetup setup(
      Config config, ClusterSettings settings, NodeRegistry.ConnectionSource database)
      throws IOException {
    String secret = settings.discovery().secret();
    // Nodes that use one secret differently cannot talk, so they refuse each other by name.
    String registered = settings.derivesTlsKey() ? NodeRegistry.TLS_PREFIX + secret : secret;
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config), ClusterMembership.setup(database, registered));
    if (settings.tls().isEmpty() && !settings.derivesTlsKey()) {
      return setup;
    }
    NodeTls tls =
        settings.derivesTlsKey() ? NodeTls.ofSecret(secret) : NodeTls.of(settings.tls().get());
    return setup.and(SSLEngineProviderSetup.create(_ -> tls));
  }

  /**
   * Returns the addresses of all members of this node's cluster. The set is empty until the node
   * has joined.
   */
  public static Set<String> members(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    Set<String> all = new HashSet<>();
    cluster.state().getMembers().forEach(member -> all.add(member.address().toString()));
    return all.contains(cluster.selfMember().address().toString()) ? all : Set.of();
  }
}
