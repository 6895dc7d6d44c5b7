package io.signalbox.http.hooks;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.LowerCaseEnum;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of one webhook. {@code toString} omits the secrets, so they never appear in a log.
 *
 * @param secret empty for a Slack app that uses only Socket Mode, and whose route is then not
 *     served
 * @param teams the teams that get its events; without any, all do
 * @param secretStoredBy the principal that stored a team's secret, and so can sign deliveries
 */
public record WebhookSettings(
    String name,
    Kind kind,
    String secret,
    String tenant,
    List<String> teams,
    Optional<String> secretStoredBy,
    Optional<SocketMode> socketMode) {
  private static final int MAX_TEAMS = 50;
  static final String TEAMS_RULE = "must hold at most " + MAX_TEAMS + " names of teams";
  private static final Set<String> KEYS =
      Set.of("type", "secret", "tenant", "teams", "app-token", "api-url");

  /**
   * The app-level token with which the gateway connects to Slack, and the address of Slack's Web
   * API.
   */
  public record SocketMode(String appToken, URI apiUrl) {
    @Override
    public String toString() {
      return "SocketMode[" + apiUrl + "]";
    }
  }

  /** The sender's signature scheme and payload format. */
  public enum Kind implements LowerCaseEnum {
    GITHUB,
    SLACK,
    STANDARD;

    /**
     * A holder of the secret can click as any approver, so a hook for some teams decides nothing.
     */
    boolean decidesApprovals(List<String> teams) {
      return this == SLACK && teams.isEmpty();
    }
  }

  public WebhookSettings {
    teams = List.copyOf(teams);
    if (secret.isBlank() && socketMode.isEmpty()) {
      throw new IllegalArgumentException("signalbox.http.hooks." + name + ".secret is empty");
    }
  }

  static WebhookSettings from(String name, Config config) {
    String path = "signalbox.http.hooks." + name;
    for (String key : config.root().keySet()) {
      checkArgument(KEYS.contains(key), "unknown key %s.%s", path, key);
    }
    String type = config.getString("type");
    Kind kind =
        switch (type) {
          case "github" -> Kind.GITHUB;
          case "slack" -> Kind.SLACK;
          case "standard" -> Kind.STANDARD;
          default ->
              throw new IllegalArgumentException(
                  path + ".type must be github, slack or standard, not " + type);
        };
    String tenant = config.hasPath("tenant") ? config.getString("tenant") : "default";
    boolean usesSocket = config.hasPath("app-token");
    if ((usesSocket && kind != Kind.SLACK) || (!usesSocket && config.hasPath("api-url"))) {
      throw new IllegalArgumentException(
          path + ": app-token needs the type slack, and api-url needs an app-token");
    }
    String secret = usesSocket && !config.hasPath("secret") ? "" : config.getString("secret");
    Optional<SocketMode> socket =
        usesSocket ? Optional.of(socketMode(path, config)) : Optional.empty();
    List<String> teams = config.hasPath("teams") ? config.getStringList("teams") : List.of();
    checkArgument(areValidTeams(teams), "%s.teams %s", path, TEAMS_RULE);
    return new WebhookSettings(name, kind, secret, tenant, teams, Optional.empty(), socket);
  }

  static boolean areValidTeams(List<String> teams) {
    return teams.size() <= MAX_TEAMS
        && teams.stream().allMatch(ResourceNames.PATTERN.asMatchPredicate());
  }

  private static SocketMode socketMode(String path, Config config) {
    String token = config.getString("app-token").strip();
    checkArgument(
        token.matches("xapp-[!-~]+"),
        "%s.app-token must be an app-level token, which begins with xapp-",
        path);
    String url = config.hasPath("api-url") ? config.getString("api-url") : "https://slack.com/api";
    if (!url.matches("https?://[\\w.:/-]+")) {
      throw new IllegalArgumentException(path + ".api-url must be an http or https address");
    }
    return new SocketMode(token, URI.create(url.replaceAll("/*$", "") + "/"));
  }

  /** Reads all webhooks of a configuration object, keyed by name. */
  public static Map<String, WebhookSettings> readAll(Config hooks) {
    return SettingsBinder.sections(hooks, WebhookSettings::from);
  }

  @Override
  public String toString() {
    return "HookSettings[" + name + ", " + kind.text() + "]";
  }
}
