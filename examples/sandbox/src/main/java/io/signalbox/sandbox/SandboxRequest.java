package io.signalbox.sandbox;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A fully read request.
 *
 * @param path the segments after the service's prefix
 * @param headers the headers, with lower-case names
 * @param baseUrl the sandbox's URL with the service's prefix, for links in responses
 */
public record SandboxRequest(
    String method,
    List<String> path,
    Map<String, String> query,
    Map<String, String> headers,
    String body,
    String baseUrl) {
  public SandboxRequest {
    path = List.copyOf(path);
    query = Map.copyOf(query);
    headers = Map.copyOf(headers);
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(query.get(name));
  }

  /** Returns the body as JSON, or a missing node if it is empty or malformed. */
  public JsonNode json() {
    return SandboxJson.parse(body);
  }

  /**
   * Returns a positive query parameter capped at the maximum, or the default if it is absent or
   * invalid.
   */
  public int intParameter(String name, int defaultValue, int max) {
    return parameter(name)
        .filter(text -> text.matches("[0-9]{1,6}"))
        .map(Integer::parseInt)
        .filter(number -> number > 0)
        .map(number -> Math.min(number, max))
        .orElse(defaultValue);
  }
}
