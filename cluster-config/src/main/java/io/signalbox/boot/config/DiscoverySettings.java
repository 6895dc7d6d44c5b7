package io.signalbox.boot.config;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;

/**
 * The node discovery settings, from {@code signalbox.cluster.discovery}.
 *
 * @param secret a secret shared only by the nodes, or empty
 * @param contacts the {@code HOST:PORT} of each node's contact point, for {@code static}
 */
public record DiscoverySettings(Method method, String secret, List<String> contacts) {
  /** The source of the other nodes' addresses. */
  public enum Method {
    NONE,
    KUBERNETES,
    DNS,
    STATIC
  }

  static final DiscoverySettings NONE = new DiscoverySettings(Method.NONE, "", List.of());

  private static final String PATH = "signalbox.cluster.discovery.";
  private static final int MIN_SECRET_LENGTH = 16;

  public DiscoverySettings {
    contacts = List.copyOf(contacts);
    contacts.forEach(contact -> ClusterSettings.requireHostPort(PATH + "contacts", contact));
    SettingCheck.require(
        secret.isEmpty() || secret.length() >= MIN_SECRET_LENGTH,
        PATH + "secret",
        "must have at least " + MIN_SECRET_LENGTH + " characters");
    SettingCheck.require(
        method != Method.STATIC || !contacts.isEmpty(),
        PATH + "contacts",
        "must be given for the method static");
  }

  static DiscoverySettings from(Config config) {
    String method = config.getString("method").toUpperCase(Locale.ROOT);
    SettingCheck.require(
        List.of("NONE", "KUBERNETES", "DNS", "STATIC").contains(method),
        PATH + "method",
        "must be none, kubernetes, dns or static");
    return new DiscoverySettings(
        Method.valueOf(method), config.getString("secret"), config.getStringList("contacts"));
  }

  @Override
  public String toString() {
    return "DiscoverySettings[method=" + method + "]"; // The secret must never be printed.
  }
}
