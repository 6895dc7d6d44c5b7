package io.signalbox.boot.config;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;

/**
 * The node discovery settings, from {@code signalbox.cluster.discovery}.
 *
 * @param secret a secret shared only by the nodes, or empty
 */
public record DiscoverySettings(Method method, String secret, int port) {
  /**
   * Any method but {@code NONE} opens the discovery port. Nodes find each other in the database.
   */
  public enum Method {
    NONE,
    KUBERNETES,
    DNS,
    STATIC
  }

  static final DiscoverySettings NONE = new DiscoverySettings(Method.NONE, "", 7626);

  private static final String PATH = "signalbox.cluster.discovery.";
  private static final int MIN_SECRET_LENGTH = 16;

  public DiscoverySettings {
    SettingCheck.require(
        secret.isEmpty() || secret.length() >= MIN_SECRET_LENGTH,
        PATH + "secret",
        "must have at least " + MIN_SECRET_LENGTH + " characters");
  }

  static DiscoverySettings from(Config config) {
    String method = config.getString("method").toUpperCase(Locale.ROOT);
    boolean isKnown = List.of("NONE", "KUBERNETES", "DNS", "STATIC").contains(method);
    SettingCheck.require(isKnown, PATH + "method", "must be none, kubernetes, dns or static");
    return new DiscoverySettings(
        Method.valueOf(method), config.getString("secret"), config.getInt("port"));
  }

  @Override
  public String toString() {
    return "DiscoverySettings[method=" + method + "]"; // The secret must never be printed.
  }
}
