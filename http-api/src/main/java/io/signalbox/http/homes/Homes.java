package io.signalbox.http.homes;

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
 * @param here the name of this cluster, or empty if no home clusters are configured
 * @param connections the maximum number of connections from one node to one home cluster
 */
public record Homes(String here, List<Home> all, int connections) {
  /** The tenant of a cluster's operators. Each cluster has its own. */
  private static final String OPERATORS = "default";

  private static final Set<String> KEYS = Set.of("here", "all", "connections");
  private static final int MOST = 10_000;

  public Homes {
    all = List.copyOf(all);
  }

  /**
   * Reads {@code signalbox.http.homes}.
   *
   * @throws IllegalArgumentException with all validation errors
   */
  public static Homes from(Config c) {
    List<String> faults = new ArrayList<>();
    c.root().keySet().stream()
        .filter(key -> !KEYS.contains(key))
        .forEach(key -> faults.add("unknown key " + key));
    List<Home> all = c.getConfigList("all").stream().map(home -> Home.from(home, faults)).toList();
    Homes homes = new Homes(c.getString("here"), all, c.getInt("connections"));
    homes.check(faults);
    if (!faults.isEmpty()) {
      throw new IllegalArgumentException("signalbox.http.homes: " + String.join("; ", faults));
    }
    return homes;
  }

  private void check(List<String> faults) {
    Map<String, String> places = new HashMap<>();
    Map<String, Home> names = new HashMap<>();
    for (Home home : all) {
      if (names.put(home.name(), home) != null) {
        faults.add("home '" + home.name() + "' is listed twice");
      }
      for (String tenant : home.tenants().stream().sorted().toList()) {
        String other = places.put(tenant, home.name());
        if (other != null) {
          faults.add(
              "tenant '%s' is assigned to both '%s' and '%s'"
                  .formatted(tenant, other, home.name()));
        }
      }
    }
    if (places.containsKey(OPERATORS)) {
      faults.add(
          "tenant 'default' cannot be assigned to a home, because each cluster has its own for its"
              + " operators");
    }
    if (all.size() > 1 && !places.containsKey(Home.OTHERS)) {
      faults.add(
          "one home must have the tenant \"*\", which assigns all unlisted tenants to that"
              + " cluster");
    }
    if (!all.isEmpty() && !names.containsKey(here)) {
      faults.add("here must name this cluster's home, one of " + names.keySet());
    }
    if (all.isEmpty() && !here.isEmpty()) {
      faults.add("here is '" + here + "', but the list 'all' is empty");
    }
    if (connections < 1 || connections > MOST) {
      faults.add("connections must be from 1 to " + MOST);
    }
  }

  /** Returns the tenant's home cluster, or empty if it is this cluster. */
  public Optional<Home> elsewhere(String tenant) {
    return tenant.equals(OPERATORS)
        ? Optional.empty()
        : of(tenant).or(() -> of(Home.OTHERS)).filter(home -> !home.name().equals(here));
  }

  private Optional<Home> of(String tenant) {
    return all.stream().filter(home -> home.tenants().contains(tenant)).findFirst();
  }
}
