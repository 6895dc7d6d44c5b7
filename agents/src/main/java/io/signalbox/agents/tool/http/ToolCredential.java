package io.signalbox.agents.tool.http;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.support.BaseUrlParser;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.protocol.Json;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A configured credential for tools of kind http, which keeps secrets out of tool definitions. It
 * is sent only to its own origin, regardless of the definition.
 *
 * @param query the query parameter that carries the value instead of the header
 */
public record ToolCredential(
    URI origin, String header, Optional<String> query, ConfiguredSecret value) {
  /** Reads {@code credentials.NAME}. */
  public static ToolCredential from(String name, Config config) {
    var key = "credentials." + name;
    if (config.hasPath("query")
        && (config.hasPath("header") || config.getString("query").isBlank())) {
      throw new IllegalArgumentException(
          key + ".query must name a parameter, and cannot be combined with " + key + ".header");
    }
    return new ToolCredential(
        BaseUrlParser.parse(key + ".origin", config.getString("origin"))
            .orElseThrow(() -> new IllegalArgumentException(key + ".origin is empty")),
        config.hasPath("header") ? config.getString("header") : "Authorization",
        config.hasPath("query") ? Optional.of(config.getString("query")) : Optional.empty(),
        new ConfiguredSecret(config.getString("value").strip()));
  }

  /** Returns the value if the target has the credential's origin, and throws otherwise. */
  public String valueFor(URI target) throws CallException {
    if (!RedirectFollower.sameOrigin(origin, target)) {
      throw CallException.forbidden(
          "The tool's credential is for " + origin + ", not for this address.");
    }
    return value.value();
  }

  /** Adds the credential to the headers or to the address, and returns the address to call. */
  URI addTo(URI target, Map<String, List<String>> headers) throws CallException {
    if (query.isEmpty()) {
      headers.put(header, List.of(valueFor(target)));
      return target;
    }
    return HttpRequestEncoder.uri(
        target.toString().split("#", 2)[0], Json.object().put(query.get(), valueFor(target)));
  }
}
