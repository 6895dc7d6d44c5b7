package io.signalbox.agents.model.provider.descriptor;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.support.net.HostNameSyntax;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The address, API key and timeout of a provider.
 *
 * @param keyVariable the environment variable that usually holds the key, for error messages
 * @param timeout the longest time for which the provider may send nothing
 * @param apis the APIs that the operator listed in place of the provider's own
 * @param models the real model behind each ARN or deployment that does not show it in its name
 */
public record ProviderSettings(
    URI baseUrl,
    Optional<String> apiKey,
    String keyVariable,
    Duration timeout,
    List<ModelApi> apis,
    Map<String, String> models) {
  public ProviderSettings {
    apis = List.copyOf(apis);
    models = Map.copyOf(models);
    if (baseUrl.getHost() == null
        || !Set.of("http", "https").contains(String.valueOf(baseUrl.getScheme()))) {
      throw new IllegalArgumentException(
          "base-url "
              + HostNameSyntax.findUnderscore(baseUrl.toString())
                  .orElse("is not an http(s) address")
              + ": "
              + baseUrl);
    }
    checkArgument(timeout.isPositive(), "timeout must be positive, not %s", timeout);
  }

  /** Reads a provider's block of settings. */
  public static ProviderSettings from(Config config, String keyVariable) {
    return new ProviderSettings(
        URI.create(config.getString("base-url")),
        Optional.of(config.getString("api-key")).filter(key -> !key.isBlank()),
        keyVariable,
        config.getDuration("timeout"),
        config.hasPath("apis")
            ? config.getStringList("apis").stream().map(ProviderSettings::parseApi).toList()
            : List.of(),
        config.hasPath("models") ? SettingsBinder.strings(config.getConfig("models")) : Map.of());
  }

  /** Returns the model behind an ARN or a deployment, or else the name itself. */
  public String modelBehind(String name) {
    return models.getOrDefault(name, name);
  }

  private static ModelApi parseApi(String id) {
    String problem =
        "apis may list chat, responses, anthropic, gemini, bedrock and ollama, not " + id;
    return ModelApi.parse(id)
        .filter(ModelApi::isConversation)
        .orElseThrow(() -> new IllegalArgumentException(problem));
  }

  /** Appends a path, which may have a query, to the base address and keeps the address's query. */
  public URI resolve(String path) {
    return resolve(basePath(), path);
  }

  /** Resolves a path against another base path on the same server. */
  public URI resolve(String basePath, String path) {
    String query =
        baseUrl.getRawQuery() == null
            ? ""
            : (path.indexOf('?') < 0 ? "?" : "&") + baseUrl.getRawQuery();
    return URI.create(origin() + basePath + path + query);
  }

  /** Returns the path of the base address without trailing slashes. */
  public String basePath() {
    String path = baseUrl.getRawPath();
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  /** Returns the base address without its user name and query, which may hold credentials. */
  public String displayAddress() {
    return origin() + basePath();
  }

  private String origin() {
    String port = baseUrl.getPort() < 0 ? "" : ":" + baseUrl.getPort();
    return baseUrl.getScheme() + "://" + baseUrl.getHost() + port;
  }

  @Override
  public String toString() {
    String key = apiKey.isPresent() ? "set" : "unset";
    return "ProviderSettings[" + displayAddress() + ", key " + key + "]";
  }

  /** Encodes a name as a single path segment, whatever characters it contains. */
  public static String encodeSegment(String name) {
    if (name.chars().allMatch(it -> it == '.')) {
      throw RefusalException.invalid("'" + name + "' is not a valid name");
    }
    return URLEncoder.encode(name, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
