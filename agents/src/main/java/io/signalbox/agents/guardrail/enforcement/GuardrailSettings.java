package io.signalbox.agents.guardrail.enforcement;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Guardrail settings, read at startup.
 *
 * @param maxCharacters the maximum number of characters inspected in one piece of content
 * @param scanTimeout the time limit for inspecting one piece of content
 * @param region the region of phone numbers without a country code, or empty for any common region
 * @param maxCachedEmbeddings the maximum number of cached embeddings
 * @param requestTimeout the timeout for the pseudonym store
 * @param credentials the credentials sent to external judges, by name
 * @param skippedMediaTypes the starts of the media types of binary files that pass unread
 */
public record GuardrailSettings(
    int maxCharacters,
    Duration scanTimeout,
    String region,
    int maxCachedEmbeddings,
    Duration requestTimeout,
    Map<String, String> credentials,
    List<String> skippedMediaTypes) {
  public GuardrailSettings {
    credentials = Map.copyOf(credentials);
    skippedMediaTypes = List.copyOf(skippedMediaTypes);
    if (maxCharacters < 1 || maxCachedEmbeddings < 1) {
      throw new IllegalArgumentException(
          "The settings max-characters and max-cached-embeddings must be at least 1.");
    }
    if (!requestTimeout.isPositive() || !scanTimeout.isPositive()) {
      throw new IllegalArgumentException(
          "The settings request-timeout and scan-timeout must be positive durations.");
    }
    if (!region.matches("([A-Z]{2})?")) {
      throw new IllegalArgumentException(
          "The setting region must be a country code such as DE, but is \"" + region + "\".");
    }
  }

  /** Reads {@code signalbox.agents.guardrails}. */
  public static GuardrailSettings from(Config config) {
    Map<String, String> credentials = new TreeMap<>();
    Config credentialsConfig = config.getConfig("credentials");
    credentialsConfig
        .root()
        .keySet()
        .forEach(it -> credentials.put(it, credentialsConfig.getString("\"" + it + "\"")));
    return new GuardrailSettings(
        config.getInt("max-characters"),
        config.getDuration("scan-timeout"),
        config.getString("region"),
        config.getInt("max-cached-embeddings"),
        config.getDuration("request-timeout"),
        credentials,
        config.getStringList("skipped-media-types"));
  }
}
