package io.signalbox.http.mcp;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of {@code /mcp}. reference.conf describes each key.
 *
 * @param hosts the additional host names under which the gateway may be called
 * @param origins the web origins that may call it
 * @param resource the URL that identifies {@code /mcp} to clients, if it differs from the one they
 *     call
 * @param polling how long an idle stream of a call stays open before the client is asked to
 *     reconnect
 * @param decision how long a client's user has to decide an approval that a call is waiting for
 */
public record McpHttpSettings(
    List<String> hosts,
    List<String> origins,
    Optional<String> resource,
    List<String> authorizationServers,
    Duration idle,
    Duration polling,
    Duration retry,
    Duration longest,
    Duration decision,
    Duration taskAfter,
    int streams,
    int events) {
  private static final Set<String> KEYS =
      Set.of(
          "hosts",
          "origins",
          "resource",
          "authorization-servers",
          "idle",
          "polling",
          "retry",
          "longest",
          "decision",
          "task-after",
          "streams",
          "events");

  public McpHttpSettings {
    hosts = List.copyOf(hosts);
    origins = List.copyOf(origins);
    authorizationServers = List.copyOf(authorizationServers);
    for (Duration it : new Duration[] {idle, polling, retry, longest, decision, taskAfter}) {
      require(it.isPositive(), "every duration must be positive");
    }
    require(streams > 0 && events > 0, "streams and events must be positive");
  }

  /** Reads the settings from the {@code signalbox.http.mcp} section. */
  public static McpHttpSettings from(Config c) {
    for (String key : c.root().keySet()) {
      require(KEYS.contains(key), "unknown key " + key);
    }
    return new McpHttpSettings(
        c.getStringList("hosts"),
        c.getStringList("origins"),
        Optional.of(c.getString("resource")).filter(it -> !it.isBlank()),
        c.getStringList("authorization-servers"),
        c.getDuration("idle"),
        c.getDuration("polling"),
        c.getDuration("retry"),
        c.getDuration("longest"),
        c.getDuration("decision"),
        c.getDuration("task-after"),
        c.getInt("streams"),
        c.getInt("events"));
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException("signalbox.http.mcp: " + what);
    }
  }
}
