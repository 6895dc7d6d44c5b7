package io.signalbox.boot.database;

import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.Driver;

/** The URL and credentials of the database. Its string form omits the password. */
public record DatabaseAddress(String url, String user, String password) {
  private static final String JDBC = "jdbc:postgresql:";
  private static final Pattern SCHEMA =
      Pattern.compile("[?&]currentSchema=([a-z_][a-z0-9_]*)(?:&|$)");

  /**
   * Parses {@code jdbc:postgresql://...} or {@code postgresql://user:password@...}. Both forms may
   * name several hosts.
   */
  public static DatabaseAddress parse(DatabaseSettings settings)
      throws InvalidConfigurationException {
    DatabaseAddress address = parse(settings.url().strip(), settings.user(), settings.password());
    if (settings.passwordSource().isPresent()) {
      address = PasswordPlugin.install(address, settings.passwordSource().get());
    }
    if (settings.schema().isEmpty()) {
      return address;
    }
    DatabaseAddress inSchema = address.with("currentSchema", settings.schema());
    if (!inSchema.schema().equals(Optional.of(settings.schema()))) {
      throw new InvalidConfigurationException(
          "signalbox.database.schema: differs from currentSchema in the URL; remove one of them");
    }
    return inSchema;
  }

  /** Parses a URL. The user and password apply if the URL has none. */
  public static DatabaseAddress parse(String url, String user, String password)
      throws InvalidConfigurationException {
    if (url.startsWith(JDBC)) {
      // The driver would quote such a URL in its errors, or take the login for a host name.
      if (url.matches("(?s)[^/]*//[^/?]*@.*") || Driver.parseURL(url, null) == null) {
        throw new InvalidConfigurationException(
            "signalbox.database.url: must have the form jdbc:postgresql://HOST:PORT/NAME, with"
                + " special characters in its parameters %-encoded");
      }
      return new DatabaseAddress(url, user, password);
    }
    if (url.startsWith("postgresql://") || url.startsWith("postgres://")) {
      LibpqUrl parsed = LibpqUrl.parse(url);
      return new DatabaseAddress(
          parsed.jdbcUrl(), parsed.user().orElse(user), parsed.password().orElse(password));
    }
    throw new InvalidConfigurationException(
        "signalbox.database.url: must begin with jdbc:postgresql:// or postgresql://");
  }

  /** Returns the schema, if the URL names exactly one and its name needs no quotes. */
  Optional<String> schema() {
    Matcher found = SCHEMA.matcher(url);
    return found.find() ? Optional.of(found.group(1)) : Optional.empty();
  }

  /** Returns a copy with a driver property added, unless the URL already sets it. */
  public DatabaseAddress with(String property, Object value) {
    if (url.contains(property + "=")) {
      return this;
    }
    String separator = url.contains("?") ? "&" : "?";
    return new DatabaseAddress(url + separator + property + "=" + value, user, password);
  }

  DatabaseAddress withoutSchema() {
    return new DatabaseAddress(
        url.replaceAll("(?<=[?&])currentSchema=[^&]*&?", ""), user, password);
  }

  @Override
  public String toString() {
    return url.replaceFirst("\\?.*", "");
  }
}
