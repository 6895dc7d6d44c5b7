package io.signalbox.agents.tool.http;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.BaseUrlParser;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.net.URI;

/**
 * A configured credential for tools of kind http, which keeps secrets out of tool definitions. It
 * is sent only to its own origin, regardless of the definition.
 */
public record ToolCredential(URI origin, String header, ConfiguredSecret value) {
  /** Reads {@code credentials.NAME}. */
  public static ToolCredential from(String name, Config config) {
    var key = "credentials." + name;
    return new ToolCredential(
        BaseUrlParser.parse(key + ".origin", config.getString("origin"))
            .orElseThrow(() -> new IllegalArgumentException(key + ".origin is empty")),
        config.hasPath("header") ? config.getString("header") : "Authorization",
        new ConfiguredSecret(config.getString("value").strip()));
  }

  /** Returns the value if the target has the credential's origin, and throws otherwise. */
  public String valueFor(URI target) throws CallException {
    if (!RedirectFollower.sameOrigin(origin, target)) {
      throw CallException.failed(
          "authorization",
          403,
          "The tool's credential is for " + origin + ", not for this address.");
    }
    return value.value();
  }
}
