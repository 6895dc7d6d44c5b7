package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import io.signalbox.protocol.RefusalException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * The address, API key and timeout of a provider.
 *
 * @param keyVariable the environment variable that usually holds the key, for error messages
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

  /** Appends a path to the base address and keeps the address's query. */
  URI resolve(String path) {
    String query = baseUrl.getRawQuery() == null ? "" : "?" + baseUrl.getRawQuery();
    String base = baseUrl.toString().split("[?#]", 2)[0];
    return URI.create(base.replaceAll("/+$", "") + path + query);
  }

  @Override
  public String toString() {
    return "ProviderSettings[" + baseUrl + ", key " + (apiKey.isPresent() ? "set" : "unset") + "]";
  }

  /** Encodes a name as a single path segment, whatever characters it contains. */
  static String encodeSegment(String name) {
    if (name.chars().allMatch(it -> it == '.')) {
      throw RefusalException.invalid("'" + name + "' is not a valid name");
    }
    return URLEncoder.encode(name, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
