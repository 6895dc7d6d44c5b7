package io.signalbox.http.hooks;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The settings of one webhook. {@code toString} omits the secret, so it never appears in a log. */
public record WebhookSettings(String name, Kind kind, String secret, String tenant) {
  private static final Set<String> KEYS = Set.of("type", "secret", "tenant");

  /** The sender's signature scheme and payload format. */
  public enum Kind {
    GITHUB,
    SLACK,
    STANDARD
  }

  public WebhookSettings {
    if (secret.isBlank()) {
      throw new IllegalArgumentException("signalbox.http.hooks." + name + ".secret is empty");
    }
  }

  static WebhookSettings from(String name, Config config) {
    String path = "signalbox.http.hooks." + name;
    for (String key : config.root().keySet()) {
      if (!KEYS.contains(key)) {
        throw new IllegalArgumentException("unknown key " + path + "." + key);
      }
    }
    String type = config.getString("type");
    Kind kind =
        switch (type) {
          case "github" -> Kind.GITHUB;
          case "slack" -> Kind.SLACK;
          case "standard" -> Kind.STANDARD;
          default ->
              throw new IllegalArgumentException(
                  path + ".type must be github, slack or standard, not " + type);
        };
    String tenant = config.hasPath("tenant") ? config.getString("tenant") : "default";
    return new WebhookSettings(name, kind, config.getString("secret"), tenant);
  }

  /** Reads all webhooks of a configuration object, keyed by name. */
  public static Map<String, WebhookSettings> readAll(Config hooks) {
    Map<String, WebhookSettings> all = new TreeMap<>();
    for (String name : hooks.root().keySet()) {
      all.put(name, from(name, hooks.getConfig(ConfigUtil.quoteString(name))));
    }
    return all;
  }

  @Override
  public String toString() {
    return "HookSettings[" + name + ", " + kind.name().toLowerCase(Locale.ROOT) + "]";
  }
}
