package io.signalbox.agents.tool.secrets;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The sources of secret values: the configuration, the environment and a directory, in that order
 * of precedence.
 *
 * @param values a string or a JSON object of strings, by secret name
 * @param environment the environment variables that have the prefix, by their name without it
 * @param folder a directory with one file per secret, or one subdirectory per secret that has
 *     several values
 * @param refresh the maximum age of values read from the directory
 * @param maxSecrets the maximum number of secrets
 * @param stored the secrets that tenants stored, which come last
 * @param users the principals' own credentials; absent in a connector
 */
public record SecretsSettings(
    Map<String, String> values,
    String prefix,
    Map<String, String> environment,
    Optional<Path> folder,
    Duration refresh,
    int maxSecrets,
    TenantConnectionSource stored,
    Optional<UserConnectionStore> users) {
  public SecretsSettings {
    values = Map.copyOf(values);
    environment = Map.copyOf(environment);
    checkArgument(
        !refresh.isNegative() && maxSecrets >= 1,
        "secrets.refresh must not be negative and secrets.max-secrets must be at least 1");
  }

  /** Reads the {@code secrets} section. The environment is read only once. */
  public static SecretsSettings from(Config config, Map<String, String> environment) {
    var prefix = config.getString("env-prefix");
    var found = new TreeMap<String, String>();
    if (!prefix.isEmpty()) {
      environment.forEach(
          (name, value) -> {
            if (name.startsWith(prefix) && name.length() > prefix.length()) {
              found.put(name.substring(prefix.length()), value);
            }
          });
    }
    return new SecretsSettings(
        SettingsBinder.strings(config.getConfig("values")),
        prefix,
        found,
        folder(config.getString("folder")),
        config.getDuration("refresh"),
        config.getInt("max-secrets"),
        TenantConnectionSource.NONE,
        Optional.empty());
  }

  /** Returns a copy with another source of stored secrets. */
  public SecretsSettings withStored(
      TenantConnectionSource source, Optional<UserConnectionStore> store) {
    return new SecretsSettings(
        values, prefix, environment, folder, refresh, maxSecrets, source, store);
  }

  private static Optional<Path> folder(String text) {
    if (text.isBlank()) {
      return Optional.empty();
    }
    var folder = Path.of(text.strip());
    checkArgument(Files.isDirectory(folder), "secrets.folder is not a folder: %s", folder);
    return Optional.of(folder);
  }

  /** Shows the names of secrets and never their values. */
  @Override
  public String toString() {
    return "SecretsSettings[values=%s, environment=%s, folder=%s]"
        .formatted(values.keySet(), environment.keySet(), folder);
  }
}
