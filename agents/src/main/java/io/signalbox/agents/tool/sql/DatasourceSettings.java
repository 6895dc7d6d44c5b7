package io.signalbox.agents.tool.sql;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** The settings of a database that SQL tools may read. */
public record DatasourceSettings(
    String url,
    String user,
    ConfiguredSecret password,
    Optional<String> role,
    Optional<String> schema,
    Optional<Path> initScript,
    int poolSize) {
  static final String GATEWAY = "gateway";
  private static final int DEFAULT_POOL_SIZE = 4;
  private static final Set<String> KEYS =
      Set.of("url", "user", "password", "role", "schema", "init-script", "pool-size");

  public DatasourceSettings {
    if (!url.equals(GATEWAY) && !url.startsWith("jdbc:postgresql:")) {
      throw new IllegalArgumentException("url must be 'gateway' or begin with jdbc:postgresql:");
    }
    checkArgument(
        !url.equals(GATEWAY) || !role.isEmpty() || !user.isEmpty(),
        "url = gateway needs a role or a user that may read only what tools may see");
    checkArgument(poolSize >= 1, "pool-size must be at least 1");
  }

  /** Reads {@code datasources.NAME}. An error names the datasource and the invalid key. */
  public static DatasourceSettings from(String name, Config config) {
    for (var key : config.root().keySet()) {
      if (!KEYS.contains(key)) {
        throw new IllegalArgumentException(
            "datasources." + name + "." + key + " is not known; the valid keys are " + KEYS);
      }
    }
    try {
      return new DatasourceSettings(
          config.getString("url"),
          text(config, "user").orElse(""),
          new ConfiguredSecret(text(config, "password").orElse("")),
          text(config, "role"),
          text(config, "schema"),
          text(config, "init-script").map(Path::of),
          config.hasPath("pool-size") ? config.getInt("pool-size") : DEFAULT_POOL_SIZE);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("datasources." + name + ": " + e.getMessage(), e);
    }
  }

  private static Optional<String> text(Config config, String key) {
    return config.hasPath(key)
        ? Optional.of(config.getString(key).strip()).filter(it -> !it.isEmpty())
        : Optional.empty();
  }
}
