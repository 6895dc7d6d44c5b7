package io.signalbox.boot.config;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingKey;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * This node's cluster settings, from {@code signalbox.cluster}.
 *
 * @param seeds the {@code HOST:PORT} of each seed node; empty if discovery is used
 * @param namespace the namespace of the pods and the lease; this node's own if absent
 * @param tls if absent, traffic between nodes is not encrypted
 */
public record ClusterSettings(
    String host,
    int port,
    List<String> seeds,
    Set<String> roles,
    DiscoverySettings discovery,
    @SettingKey("kubernetes.namespace") Optional<String> namespace,
    Optional<TlsSettings> tls) {
  private static final Pattern HOST_PORT = Pattern.compile("[^:\\s]+:[0-9]{1,5}");
  private static final Set<String> ROLES = Set.of("runtime", "agents", "api");
  private static final Set<String> SPLIT_BRAIN_STRATEGIES =
      Set.of("keep-majority", "lease-majority");

  public ClusterSettings {
    seeds = List.copyOf(seeds);
    roles = Set.copyOf(roles);
    seeds.forEach(seed -> requireHostPort("signalbox.cluster.seeds", seed));
    SettingCheck.require(
        port >= 0 && port <= 65_535, "signalbox.cluster.port", "must be 0 to 65535");
    boolean alone = seeds.isEmpty() && discovery.method() == DiscoverySettings.Method.NONE;
    SettingCheck.require(
        alone || port > 0,
        "signalbox.cluster.port",
        "must be given where there are other nodes, so that they can reach this one");
    SettingCheck.require(
        !roles.isEmpty() && ROLES.containsAll(roles),
        "signalbox.cluster.roles",
        "must be some of " + ROLES);
    SettingCheck.require(
        alone
            || !seeds.isEmpty()
            || !discovery.secret().isEmpty()
            || host.startsWith("127.")
            || host.equals("localhost"),
        "signalbox.cluster.discovery.secret",
        "must be given where nodes find each other over a network");
  }

  /** Returns whether this node forms a cluster of its own. */
  public boolean isAlone() {
    return seeds.isEmpty() && discovery.method() == DiscoverySettings.Method.NONE;
  }

  static void requireHostPort(String path, String text) {
    SettingCheck.require(
        HOST_PORT.matcher(text).matches(), path, "'" + text + "' is not of the form HOST:PORT");
  }

  static ClusterSettings from(Config config) {
    SettingCheck.require(
        SPLIT_BRAIN_STRATEGIES.contains(config.getString("split-brain")),
        "signalbox.cluster.split-brain",
        "must be one of " + SPLIT_BRAIN_STRATEGIES);
    return new SettingsBinder(config)
        .with("discovery", DiscoverySettings.from(config.getConfig("discovery")))
        .with("tls", TlsSettings.from(config.getConfig("tls")))
        .bind(ClusterSettings.class);
  }

  /** Returns the settings of a single node with all roles. */
  public static ClusterSettings alone(String host, int port) {
    return seeded(host, port, List.of());
  }

  /** Returns the settings of a node with all roles that joins through these seed nodes. */
  public static ClusterSettings seeded(String host, int port, List<String> seeds) {
    return new ClusterSettings(
        host, port, seeds, ROLES, DiscoverySettings.NONE, Optional.empty(), Optional.empty());
  }
}
