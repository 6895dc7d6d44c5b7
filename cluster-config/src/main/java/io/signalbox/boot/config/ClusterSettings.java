package io.signalbox.boot.config;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * This node's cluster settings, from {@code signalbox.cluster}.
 *
 * @param seeds the seed nodes, which only show that this node has peers
 * @param tls the operator's certificates, if any
 */
public record ClusterSettings(
    String host,
    int port,
    List<String> seeds,
    Set<String> roles,
    DiscoverySettings discovery,
    Optional<TlsSettings> tls) {
  private static final Pattern HOST_PORT = Pattern.compile("[^:\\s]+:[0-9]{1,5}");
  private static final Set<String> ROLES = Set.of("runtime", "agents", "api");

  public ClusterSettings {
    seeds = List.copyOf(seeds);
    roles = Set.copyOf(roles);
    seeds.forEach(seed -> requireHostPort("signalbox.cluster.seeds", seed));
    SettingCheck.require(
        port >= 0 && port <= 65_535, "signalbox.cluster.port", "must be 0 to 65535");
    boolean areKnown = !roles.isEmpty() && ROLES.containsAll(roles);
    SettingCheck.require(areKnown, "signalbox.cluster.roles", "must be some of " + ROLES);
    SettingCheck.require(
        discovery.method() == DiscoverySettings.Method.NONE
            || !seeds.isEmpty()
            || !discovery.secret().isEmpty()
            || isLoopback(host),
        "signalbox.cluster.discovery.secret",
        "must be given where nodes find each other over a network");
  }

  /** Returns whether these settings say nothing of other nodes. */
  public boolean isAlone() {
    return seeds.isEmpty() && !hasContactPoint() && discovery.secret().isEmpty();
  }

  /** Returns whether this node is set up for peers, which a fixed port also suggests. */
  public boolean expectsPeers() {
    return !isAlone() || port != 0;
  }

  /** Returns whether this node listens on the discovery port. */
  public boolean hasContactPoint() {
    return seeds.isEmpty() && discovery.method() != DiscoverySettings.Method.NONE;
  }

  /**
   * Returns whether the secret protects the cluster port. With seeds, a discovery method or a
   * loopback host it does not, as in the last release, whose nodes may be its peers.
   */
  public boolean derivesTlsKey() {
    boolean hasPlainPeers = !seeds.isEmpty() || hasContactPoint() || isLoopback(host);
    return tls.isEmpty() && !discovery.secret().isEmpty() && !hasPlainPeers;
  }

  /** Returns these settings without a discovery method. */
  public ClusterSettings withoutContactPoint() {
    var secretOnly =
        new DiscoverySettings(DiscoverySettings.Method.NONE, discovery.secret(), discovery.port());
    return new ClusterSettings(host, port, seeds, roles, secretOnly, tls);
  }

  /** Returns whether only this machine can reach the host. */
  public static boolean isLoopback(String host) {
    return host.startsWith("127.") || host.equals("localhost");
  }

  private static void requireHostPort(String path, String text) {
    SettingCheck.require(
        HOST_PORT.matcher(text).matches(), path, "'" + text + "' is not of the form HOST:PORT");
  }

  static ClusterSettings from(Config config) {
    SettingCheck.require(
        Set.of("keep-majority", "lease-majority").contains(config.getString("split-brain")),
        "signalbox.cluster.split-brain",
        "must be keep-majority or lease-majority");
    return new SettingsBinder(config)
        .with("discovery", DiscoverySettings.from(config.getConfig("discovery")))
        .with("tls", TlsSettings.from(config.getConfig("tls")))
        .bind(ClusterSettings.class);
  }

  /** Returns the settings of a single node with all roles. */
  public static ClusterSettings alone(String host, int port) {
    return seeded(host, port, List.of());
  }

  /** Returns the settings of a node with all roles that names these seed nodes. */
  public static ClusterSettings seeded(String host, int port, List<String> seeds) {
    return new ClusterSettings(host, port, seeds, ROLES, DiscoverySettings.NONE, Optional.empty());
  }
}
