package io.signalbox.agents.hands.web;

import com.typesafe.config.Config;
import io.signalbox.agents.hands.kit.BaseUrl;
import io.signalbox.agents.hands.kit.Secret;
import io.signalbox.agents.hands.kit.Setback;
import java.net.URI;

/**
 * A configured credential for tools of kind http, which keeps secrets out of tool definitions. It
 * is sent only to its own origin, regardless of the definition.
 */
public record Credential(URI origin, String header, Secret value) {
  /** Reads {@code credentials.NAME}. */
  public static Credential from(String name, Config config) {
    var key = "credentials." + name;
    return new Credential(
        BaseUrl.read(key + ".origin", config.getString("origin"))
            .orElseThrow(() -> new IllegalArgumentException(key + ".origin is empty")),
        config.hasPath("header") ? config.getString("header") : "Authorization",
        new Secret(config.getString("value").strip()));
  }

  /** Returns the value if the target has the credential's origin, and throws otherwise. */
  public String valueFor(URI target) throws Setback {
    if (!Redirects.sameOrigin(origin, target)) {
      throw Setback.failed(
          "authorization",
          403,
          "The tool's credential is for " + origin + ", not for this address.");
    }
    return value.value();
  }
}
