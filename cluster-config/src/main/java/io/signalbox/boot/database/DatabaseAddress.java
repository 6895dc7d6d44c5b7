package io.signalbox.boot.database;

import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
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
  private static final String SESSION_OPTIONS =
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
  public static DatabaseAddress parse(DatabaseSettings settings)
      throws InvalidConfigurationException {
    String url = settings.url().strip();
    if (url.startsWith(JDBC)) {
      return new DatabaseAddress(url, settings.user(), settings.password());
    }
    if (url.startsWith("postgresql://") || url.startsWith("postgres://")) {
      try {
        return of(new URI(url), settings);
      } catch (URISyntaxException e) {
        throw new InvalidConfigurationException(
            "signalbox.database.url: not a URL (%-encode special characters in the password)");
      }
    }
    throw new InvalidConfigurationException(
        "signalbox.database.url: must begin with jdbc:postgresql:// or postgresql://");
  }

  private static DatabaseAddress of(URI uri, DatabaseSettings settings)
      throws InvalidConfigurationException {
    if (uri.getHost() == null) {
      throw new InvalidConfigurationException("signalbox.database.url: names no host");
    }
    String[] login = Optional.ofNullable(uri.getRawUserInfo()).orElse("").split(":", 2);
    String user = login[0].isEmpty() ? settings.user() : decode(login[0]);
    String password = login.length < 2 ? settings.password() : decode(login[1]);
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
    String separator = url.contains("?") ? "&" : "?";
    return new DatabaseAddress(url + separator + property + "=" + value, user, password);
  }

  /**
   * Returns a copy that makes the server release the locks of a lost or hung node quickly. Options
   * in the URL take precedence.
   */
  public DatabaseAddress withSessionTimeouts() {
    return url.contains("options=")
        ? new DatabaseAddress(
            url.replaceFirst("options=", "options=" + SESSION_OPTIONS + "%20"), user, password)
        : with("options", SESSION_OPTIONS);
  }

  /**
   * Returns a copy of a {@link #withSessionTimeouts} address without socket and statement timeouts,
   * wherever they were set.
   */
  public DatabaseAddress withoutStatementTimeout() {
    return new DatabaseAddress(
        url.replaceAll("socketTimeout=[0-9]+", "socketTimeout=0")
            .replaceAll("(options=[^&]*)", "$1%20-c%20statement_timeout=0"),
        user,
        password);
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return url.replaceFirst("\\?.*", "");
  }
}
