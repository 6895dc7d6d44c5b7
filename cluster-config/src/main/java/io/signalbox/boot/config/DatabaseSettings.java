package io.signalbox.boot.config;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The database connection settings, from {@code signalbox.database}.
 *
 * @param url empty for the embedded database
 * @param passwordSource the file or command that gives the password for each new connection
 * @param schema empty for the default schema of the database user
 */
public record DatabaseSettings(
    String url,
    String user,
    String password,
    Optional<PasswordSource> passwordSource,
    String schema,
    int poolSize,
    int journalConnections,
    Duration connectionTimeout,
    Duration socketTimeout) {
  /** A file or a command that gives the password. The other of the two is empty. */
  public record PasswordSource(String file, List<String> command, Duration timeout) {
    public PasswordSource {
      command = List.copyOf(command);
      SettingCheck.require(
          file.isEmpty() != command.isEmpty(),
          "signalbox.database.password-command",
          "cannot be combined with a password file");
      SettingCheck.require(
          timeout.toSeconds() >= 1,
          "signalbox.database.password-command-timeout",
          "must be at least 1s");
    }
  }

  public DatabaseSettings {
    SettingCheck.require(
        passwordSource.isEmpty() || !url.isBlank(),
        "signalbox.database.password-file or password-command",
        "applies only to an external database; set signalbox.database.url");
    SettingCheck.require(
        schema.matches("([a-z_][a-z0-9_]{0,62})?"),
        "signalbox.database.schema",
        "must have only lower-case letters, digits and underscores");
    String rule = "applies only to an external database; set signalbox.database.url";
    SettingCheck.require(schema.isEmpty() || !url.isBlank(), "signalbox.database.schema", rule);
    SettingCheck.require(poolSize >= 2, "signalbox.database.pool-size", "must be at least 2");
    SettingCheck.require(
        journalConnections >= 1, "signalbox.database.journal-connections", "must be at least 1");
    SettingCheck.require(
        connectionTimeout.toMillis() >= 250,
        "signalbox.database.connection-timeout",
        "must be at least 250ms");
    SettingCheck.require(
        socketTimeout.toSeconds() >= 1, "signalbox.database.socket-timeout", "must be at least 1s");
  }

  static DatabaseSettings from(Config config) {
    String file = config.getString("password-file").strip();
    List<String> command = config.getStringList("password-command");
    Optional<PasswordSource> source =
        file.isEmpty() && command.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new PasswordSource(file, command, config.getDuration("password-command-timeout")));
    return new SettingsBinder(config).with("passwordSource", source).bind(DatabaseSettings.class);
  }

  @Override
  public String toString() {
    return "DatabaseSettings[poolSize=" + poolSize + "]"; // The password must never be printed.
  }
}
