package io.signalbox.agents.tool.github;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.BaseUrlParser;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.net.URI;

/** The address of GitHub's API and the optional token for it. */
public record GitHubSettings(URI baseUrl, ConfiguredSecret token) {
  public static GitHubSettings from(Config config) {
    return new GitHubSettings(
        BaseUrlParser.parse("github.base-url", config.getString("base-url"))
            .orElseThrow(() -> new IllegalArgumentException("github.base-url is empty")),
        new ConfiguredSecret(config.getString("token").strip()));
  }
}
