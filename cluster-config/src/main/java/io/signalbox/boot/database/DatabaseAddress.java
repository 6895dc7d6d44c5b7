package io.signalbox.boot.database;

import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.config.DatabaseSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The URL and credentials of the database. Its string form omits the password. */
public record DatabaseAddress(String url, String user, String password) {
  private static final String JDBC = "jdbc:postgresql:";

  /**
   * Session options that make the server detect a lost node in seconds instead of hours. The rows
   * that the node had locked are the first that other nodes need.
   */
  private static final String LIMITS =
      Stream.of(
              "tcp_keepalives_idle=10",
              "tcp_keepalives_interval=3",
              "tcp_keepalives_count=3",
              "tcp_user_timeout=20s",
              "client_connection_check_interval=5s",
              "idle_in_transaction_session_timeout=15s")
          .map("-c%20"::concat)
          .collect(Collectors.joining("%20"));

  /** Parses {@code jdbc:postgresql://...} or {@code postgresql://user:password@...}. */
  public static DatabaseAddress parse(DatabaseSettings settings) throws ConfigurationFault {
    String url = settings.url().strip();
    if (url.startsWith(JDBC)) {
      return new DatabaseAddress(url, settings.user(), settings.password());
    }
    if (url.startsWith("postgresql://") || url.startsWith("postgres://")) {
      try {
        return of(new URI(url), settings);
      } catch (URISyntaxException e) {
        throw new ConfigurationFault(
            "signalbox.database.url: not a URL (%-encode special characters in the password)");
      }
    }
    throw new ConfigurationFault(
        "signalbox.database.url: must begin with jdbc:postgresql:// or postgresql://");
  }

  private static DatabaseAddress of(URI uri, DatabaseSettings settings) throws ConfigurationFault {
    if (uri.getHost() == null) {
      throw new ConfigurationFault("signalbox.database.url: names no host");
    }
    String[] login = Optional.ofNullable(uri.getRawUserInfo()).orElse("").split(":", 2);
    String user = login[0].isEmpty() ? settings.user() : decoded(login[0]);
    String password = login.length < 2 ? settings.password() : decoded(login[1]);
    String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    return new DatabaseAddress(
        JDBC + "//" + uri.getHost() + port + uri.getRawPath() + query, user, password);
  }

  /** Returns a copy with a driver property added, unless the URL already sets it. */
  public DatabaseAddress with(String property, Object value) {
    if (url.contains(property + "=")) {
      return this;
    }
    String sign = url.contains("?") ? "&" : "?";
    return new DatabaseAddress(url + sign + property + "=" + value, user, password);
  }

  /**
   * Returns a copy that makes the server release the locks of a lost or hung node quickly. Options
   * in the URL take precedence.
   */
  public DatabaseAddress limited() {
    return url.contains("options=")
        ? new DatabaseAddress(
            url.replaceFirst("options=", "options=" + LIMITS + "%20"), user, password)
        : with("options", LIMITS);
  }

  /**
   * Returns a copy of a {@link #limited} address without socket and statement timeouts, wherever
   * they were set.
   */
  public DatabaseAddress unhurried() {
    return new DatabaseAddress(
        url.replaceAll("socketTimeout=[0-9]+", "socketTimeout=0")
            .replaceAll("(options=[^&]*)", "$1%20-c%20statement_timeout=0"),
        user,
        password);
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return url.replaceFirst("\\?.*", "");
  }
}
