package io.signalbox.http.homecluster;

import com.typesafe.config.Config;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A cluster with its own database, and the tenants whose data it stores.
 *
 * @param url the scheme, host and port of its gateway
 * @param forward whether other clusters may forward its tenants' requests
 */
public record HomeCluster(String name, String url, Set<String> tenants, boolean forward) {
  /** Matches all tenants that no home cluster lists. */
  static final String WILDCARD_TENANT = "*";

  private static final Set<String> KEYS = Set.of("name", "url", "tenants", "forward");
  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "[::1]");
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";

  public HomeCluster {
    tenants = Set.copyOf(tenants);
  }

  /**
   * Reads one entry of {@code signalbox.http.home-clusters.clusters} and adds its validation errors
   * to the list.
   */
  static HomeCluster from(Config config, List<String> errors) {
    String name = config.hasPath("name") ? config.getString("name") : "";
    String url = config.hasPath("url") ? config.getString("url") : "";
    List<String> tenants = config.hasPath("tenants") ? config.getStringList("tenants") : List.of();
    boolean forwards = !config.hasPath("forward") || config.getBoolean("forward");
    HomeCluster home = new HomeCluster(name, url, new TreeSet<>(tenants), forwards);
    List<String> ownErrors = new ArrayList<>();
    config.root().keySet().stream()
        .filter(key -> !KEYS.contains(key))
        .forEach(key -> ownErrors.add("unknown key " + key));
    if (!name.matches(NAME)) {
      ownErrors.add("name must have 1 to 63 letters, digits, '.', '_' and '-'");
    }
    if (!isOrigin(url)) {
      ownErrors.add(
          "url must be https://HOST or https://HOST:PORT (http is allowed only on loopback), not '"
              + url
              + "'");
    }
    home.tenants().stream()
        .sorted()
        .filter(it -> !it.equals(WILDCARD_TENANT) && !it.matches(NAME))
        .forEach(it -> ownErrors.add("'" + it + "' is not a valid tenant name"));
    ownErrors.forEach(it -> errors.add("home '" + name + "': " + it));
    return home;
  }

  /** Requires TLS except on loopback, because credentials are forwarded to this URL. */
  private static boolean isOrigin(String url) {
    try {
      URI uri = new URI(url);
      return uri.getHost() != null
          && uri.getRawUserInfo() == null
          && uri.getRawPath().isEmpty()
          && uri.getRawQuery() == null
          && uri.getRawFragment() == null
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme()) && LOOPBACK.contains(uri.getHost())));
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
