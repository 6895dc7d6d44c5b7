package io.signalbox.boot.database;

import io.signalbox.boot.config.InvalidConfigurationException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code postgresql://} URL as libpq defines it, translated for the JDBC driver. The driver
 * ignores parameters that it does not know, so those with another name there are renamed.
 *
 * @param jdbcUrl the hosts, database and parameters, without the login
 */
record LibpqUrl(String jdbcUrl, Optional<String> user, Optional<String> password) {
  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://(?:(?<user>[^:@/?#\\s]*)(?::(?<password>[^@/?#\\s]*))?@)?"
              + "(?<hosts>[^@/?#\\s]*)(?<path>/[^?#\\s]*)?(?:\\?(?<query>[^#\\s]*))?");
  private static final Pattern HOST =
      Pattern.compile("(?:\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9_.-]+)(?::[0-9]{1,5})?");

  static LibpqUrl parse(String url) throws InvalidConfigurationException {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      throw notAUrl();
    }
    String hosts = parts.group("hosts");
    if (hosts.isEmpty()) {
      throw new InvalidConfigurationException("signalbox.database.url: names no host");
    }
    for (String host : hosts.split(",", -1)) {
      if (!HOST.matcher(host).matches()) {
        // The host is not quoted, because a password with an unencoded slash ends up here.
        throw notAUrl();
      }
    }
    String path = Optional.ofNullable(parts.group("path")).orElse("/");
    String query = translate(Optional.ofNullable(parts.group("query")).orElse(""));
    try {
      var user = Optional.ofNullable(parts.group("user")).filter(it -> !it.isEmpty());
      return new LibpqUrl(
          "jdbc:postgresql://" + hosts + path + (query.isEmpty() ? "" : "?" + query),
          user.map(LibpqUrl::decode),
          Optional.ofNullable(parts.group("password")).map(LibpqUrl::decode));
    } catch (IllegalArgumentException _) {
      throw notAUrl();
    }
  }

  private static String translate(String query) throws InvalidConfigurationException {
    List<String> translated = new ArrayList<>();
    for (String parameter : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      String value = pair.length == 2 ? pair[1] : "";
      switch (pair[0]) {
        case "" -> {}
        case "application_name" -> translated.add("ApplicationName=" + value);
        case "connect_timeout" -> translated.add("connectTimeout=" + value);
        case "channel_binding" -> translated.add("channelBinding=" + value);
        case "target_session_attrs" -> translated.add("targetServerType=" + serverType(value));
        default ->
            translated.add(parameter.equals("sslrootcert=system") ? systemTrust(query) : parameter);
      }
    }
    return String.join("&", translated);
  }

  private static String serverType(String attributes) throws InvalidConfigurationException {
    return switch (attributes) {
      case "any", "read-write", "primary" -> "primary";
      case "read-only", "standby" -> "secondary";
      case "prefer-standby" -> "preferSecondary";
      default ->
          throw new InvalidConfigurationException(
              "signalbox.database.url: target_session_attrs must be read-write, not " + attributes);
    };
  }

  /** As in libpq, the system's authorities imply a check of the host name. */
  private static String systemTrust(String query) throws InvalidConfigurationException {
    String factory = "sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory";
    if (!query.contains("sslmode=")) {
      return factory + "&sslmode=verify-full";
    }
    if (!query.contains("sslmode=verify-full")) {
      throw new InvalidConfigurationException(
          "signalbox.database.url: sslrootcert=system requires sslmode=verify-full");
    }
    return factory;
  }

  private static InvalidConfigurationException notAUrl() {
    return new InvalidConfigurationException(
        "signalbox.database.url: not a URL (%-encode special characters in the password)");
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return jdbcUrl.replaceFirst("\\?.*", "");
  }
}
