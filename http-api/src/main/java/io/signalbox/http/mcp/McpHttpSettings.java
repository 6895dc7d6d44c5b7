package io.signalbox.http.mcp;

import com.typesafe.config.Config;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of {@code /mcp}. reference.conf describes each key.
 *
 * @param hosts the additional host names under which the gateway may be called
 * @param publicHost the host name of the gateway's public URL, which is always allowed
 * @param origins the web origins that may call it
 * @param resource the URL that identifies {@code /mcp} to clients, if it differs from the one they
 *     call
 * @param polling how long an idle stream of a call stays open before the client is asked to
 *     reconnect
 * @param approvalTimeout how long a client's user has to decide an approval that a call is waiting
 *     for
 */
public record McpHttpSettings(
    List<String> hosts,
    Optional<String> publicHost,
    List<String> origins,
    Optional<String> resource,
    List<String> authorizationServers,
    List<String> scopes,
    boolean advertisesClientDocuments,
    Duration idleTimeout,
    Duration polling,
    Duration retry,
    Duration maxRequestDuration,
    Duration approvalTimeout,
    Duration taskAfter,
    int streams,
    int events) {
  private static final Set<String> KEYS =
      Set.of(
          "hosts",
          "origins",
          "resource",
          "authorization-servers",
          "scopes",
          "advertise-client-documents",
          "idle-timeout",
          "polling",
          "retry",
          "max-request-duration",
          "approval-timeout",
          "task-after",
          "streams",
          "events");

  public McpHttpSettings {
    hosts = List.copyOf(hosts);
    origins = List.copyOf(origins);
    authorizationServers = List.copyOf(authorizationServers);
    scopes = List.copyOf(scopes);
    require(
        scopes.stream().allMatch(it -> it.matches("[!#-\\[\\]-~]+")),
        "a scope must be ASCII without spaces, quotes or backslashes");
    for (Duration it :
        new Duration[] {
          idleTimeout, polling, retry, maxRequestDuration, approvalTimeout, taskAfter
        }) {
      require(it.isPositive(), "every duration must be positive");
    }
    require(streams > 0 && events > 0, "streams and events must be positive");
  }

  /** Reads the settings from the {@code signalbox.http.mcp} section. */
  public static McpHttpSettings from(Config config, Optional<String> publicUrl) {
    for (String key : config.root().keySet()) {
      require(KEYS.contains(key), "unknown key " + key);
    }
    return new McpHttpSettings(
        config.getStringList("hosts"),
        publicUrl.map(it -> URI.create(it).getHost()).map(it -> it.toLowerCase(Locale.ROOT)),
        config.getStringList("origins"),
        Optional.of(config.getString("resource")).filter(it -> !it.isBlank()),
        config.getStringList("authorization-servers"),
        config.getStringList("scopes"),
        config.getBoolean("advertise-client-documents"),
        config.getDuration("idle-timeout"),
        config.getDuration("polling"),
        config.getDuration("retry"),
        config.getDuration("max-request-duration"),
        config.getDuration("approval-timeout"),
        config.getDuration("task-after"),
        config.getInt("streams"),
        config.getInt("events"));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException("signalbox.http.mcp: " + message);
    }
  }
}
