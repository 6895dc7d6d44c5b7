package io.signalbox.agents.tool.jira;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.BaseUrlParser;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** The Jira Cloud site, its credentials, and the maximum lag of its search index. */
public record JiraSettings(
    Optional<URI> baseUrl, String email, ConfiguredSecret token, Duration searchLag) {
  public static JiraSettings from(Config config) {
    return new JiraSettings(
        BaseUrlParser.parse("jira.base-url", config.getString("base-url")),
        config.getString("email").strip(),
        new ConfiguredSecret(config.getString("token").strip()),
        config.getDuration("search-lag"));
  }
}
