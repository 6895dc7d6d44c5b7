package io.signalbox.agents.model.identity;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A request to a metadata service or a token endpoint.
 *
 * @param secrets the values in the request that an error message must not repeat
 */
public record IdentityRequest(
    String method, URI target, Map<String, String> headers, String body, List<String> secrets) {
  public IdentityRequest {
    headers = Map.copyOf(headers);
    secrets = List.copyOf(secrets);
  }

  static IdentityRequest get(URI target, Map<String, String> headers, String... secrets) {
    return new IdentityRequest("GET", target, headers, "", List.of(secrets));
  }

  static IdentityRequest post(
      URI target, String form, Map<String, String> headers, String... secrets) {
    Map<String, String> all = new HashMap<>(headers);
    all.put("Content-Type", "application/x-www-form-urlencoded");
    return new IdentityRequest("POST", target, all, form, List.of(secrets));
  }

  /** Encodes a form or a query. Fields with an empty value are left out. */
  static String form(Map<String, String> fields) {
    return new TreeMap<>(fields)
        .entrySet().stream()
            .filter(it -> !it.getValue().isEmpty())
            .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
            .collect(Collectors.joining("&"));
  }

  /** Returns the host and the port, which hold no secret. */
  String server() {
    return target.getHost() + (target.getPort() < 0 ? "" : ":" + target.getPort());
  }

  @Override
  public String toString() {
    return "IdentityRequest[" + method + " " + server() + "]";
  }
}
