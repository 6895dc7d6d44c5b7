package io.signalbox.agents.model;

import com.typesafe.config.Config;
import io.signalbox.protocol.Refusing;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Where a provider is and how it is entered.
 *
 * @param keyVariable the environment variable that usually carries the key, for error messages
 */
public record ProviderSettings(
    URI baseUrl, Optional<String> apiKey, String keyVariable, Duration timeout) {
  public ProviderSettings {
    if (baseUrl.getHost() == null || !baseUrl.getScheme().matches("https?")) {
      throw new IllegalArgumentException("base-url is not an http(s) address: " + baseUrl);
    }
    if (!timeout.isPositive()) {
      throw new IllegalArgumentException("timeout must be positive, not " + timeout);
    }
  }

  static ProviderSettings from(Config config, String keyVariable) {
    return new ProviderSettings(
        URI.create(config.getString("base-url")),
        Optional.of(config.getString("api-key")).filter(key -> !key.isBlank()),
        keyVariable,
        config.getDuration("timeout"));
  }

  /** A path below the base address, whose query stays. */
  URI at(String path) {
    String query = baseUrl.getRawQuery() == null ? "" : "?" + baseUrl.getRawQuery();
    String base = baseUrl.toString().split("[?#]", 2)[0];
    return URI.create(base.replaceAll("/+$", "") + path + query);
  }

  @Override
  public String toString() {
    return "ProviderSettings[" + baseUrl + ", key " + (apiKey.isPresent() ? "set" : "unset") + "]";
  }

  /** A name as one segment of a path, whatever it holds. */
  static String segment(String name) {
    if (name.chars().allMatch(it -> it == '.')) {
      throw Refusing.invalid("'" + name + "' is no name");
    }
    return URLEncoder.encode(name, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
