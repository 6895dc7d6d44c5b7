package io.signalbox.http.mcp;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingKey;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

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
    @SettingKey("advertise-client-documents") boolean advertisesClientDocuments,
    Duration idleTimeout,
    Duration polling,
    Duration retry,
    Duration maxRequestDuration,
    Duration approvalTimeout,
    Duration taskAfter,
    int streams,
    int events) {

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
    SettingsBinder.requireKnownKeys(config, "signalbox.http.mcp");
    Optional<String> publicHost =
        publicUrl.map(it -> URI.create(it).getHost()).map(it -> it.toLowerCase(Locale.ROOT));
    return new SettingsBinder(config).with("publicHost", publicHost).bind(McpHttpSettings.class);
  }

  private static void require(boolean condition, String message) {
    checkArgument(condition, "signalbox.http.mcp: %s", message);
  }
}
