package io.signalbox.http.homecluster;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Maps each tenant to its home cluster. reference.conf describes each key.
 *
 * @param local the name of this cluster, or empty if no home clusters are configured
 * @param connections the maximum number of connections from one node to one home cluster
 */
public record HomeClusters(String local, List<HomeCluster> clusters, int connections) {
  /** The tenant of a cluster's operators. Each cluster has its own. */
  private static final String OPERATOR_TENANT = "default";

  private static final Set<String> KEYS = Set.of("local", "clusters", "connections");
  private static final int MAX_CONNECTIONS = 10_000;

  public HomeClusters {
    clusters = List.copyOf(clusters);
  }

  /**
   * Reads {@code signalbox.http.home-clusters}.
   *
   * @throws IllegalArgumentException with all validation errors
   */
  public static HomeClusters from(Config config) {
    List<String> errors = new ArrayList<>();
    config.root().keySet().stream()
        .filter(key -> !KEYS.contains(key))
        .forEach(key -> errors.add("unknown key " + key));
    var entries = config.getConfigList("clusters").stream();
    List<HomeCluster> clusters = entries.map(home -> HomeCluster.from(home, errors)).toList();
    HomeClusters homeClusters =
        new HomeClusters(config.getString("local"), clusters, config.getInt("connections"));
    homeClusters.validate(errors);
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(
          "signalbox.http.home-clusters: " + String.join("; ", errors));
    }
    return homeClusters;
  }

  private void validate(List<String> errors) {
    Map<String, String> homeByTenant = new HashMap<>();
    Map<String, HomeCluster> homesByName = new HashMap<>();
    for (HomeCluster home : clusters) {
      if (homesByName.put(home.name(), home) != null) {
        errors.add("home '" + home.name() + "' is listed twice");
      }
      for (String tenant : home.tenants().stream().sorted().toList()) {
        String other = homeByTenant.put(tenant, home.name());
        if (other != null) {
          errors.add(
              "tenant '%s' is assigned to both '%s' and '%s'"
                  .formatted(tenant, other, home.name()));
        }
      }
    }
    if (homeByTenant.containsKey(OPERATOR_TENANT)) {
      errors.add(
          "tenant 'default' cannot be assigned to a home, because each cluster has its own for its"
              + " operators");
    }
    if (clusters.size() > 1 && !homeByTenant.containsKey(HomeCluster.WILDCARD_TENANT)) {
      errors.add(
          "one home must have the tenant \"*\", which assigns all unlisted tenants to that"
              + " cluster");
    }
    if (!clusters.isEmpty() && !homesByName.containsKey(local)) {
      errors.add("local must name this cluster's home, one of " + homesByName.keySet());
    }
    if (clusters.isEmpty() && !local.isEmpty()) {
      errors.add("local is '" + local + "', but the list 'clusters' is empty");
    }
    if (connections < 1 || connections > MAX_CONNECTIONS) {
      errors.add("connections must be from 1 to " + MAX_CONNECTIONS);
    }
  }

  /** Returns the tenant's home cluster, or empty if it is this cluster. */
  public Optional<HomeCluster> findRemoteHome(String tenant) {
    return tenant.equals(OPERATOR_TENANT)
        ? Optional.empty()
        : homeOf(tenant)
            .or(() -> homeOf(HomeCluster.WILDCARD_TENANT))
            .filter(home -> !home.name().equals(local));
  }

  private Optional<HomeCluster> homeOf(String tenant) {
    return clusters.stream().filter(home -> home.tenants().contains(tenant)).findFirst();
  }
}
