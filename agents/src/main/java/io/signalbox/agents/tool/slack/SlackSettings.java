package io.signalbox.agents.tool.slack;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.BaseUrlParser;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.net.URI;

/** The address of Slack's Web API and the bot token for it. */
public record SlackSettings(URI baseUrl, ConfiguredSecret token) {
  public static SlackSettings from(Config config) {
    return new SlackSettings(
        BaseUrlParser.parse("slack.base-url", config.getString("base-url"))
            .orElseThrow(() -> new IllegalArgumentException("slack.base-url is empty")),
        new ConfiguredSecret(config.getString("token").strip()));
  }
}
