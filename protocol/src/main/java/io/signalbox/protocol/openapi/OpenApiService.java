package io.signalbox.protocol.openapi;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings with which the operations of an OpenAPI document become tools.
 *
 * @param url the address from which the document is downloaded; empty for an uploaded document
 * @param baseUrl the address to which the operations' paths are appended
 * @param operations the ids of the operations that become tools
 * @param placement how the secret is sent; as the document says if empty
 * @param tools overrides by operation id
 * @param access the authentication that replaces the secret, and the client certificate
 */
public record OpenApiService(
    String name,
    Optional<String> description,
    Optional<String> url,
    Optional<String> baseUrl,
    List<String> operations,
    Optional<String> secret,
    Optional<CredentialPlacement> placement,
    String prefix,
    Duration timeout,
    Map<String, OpenApiToolRule> tools,
    UpstreamAccess access) {
  /** The kind under which services are stored. */
  public static final String KIND = "openapi-service";

  /** The kind of a service's tools. */
  public static final String TOOL_KIND = "openapi";

  public OpenApiService {
    operations = List.copyOf(operations);
    tools = Map.copyOf(tools);
  }

  /** Returns the overrides for an operation. */
  public OpenApiToolRule rule(String operation) {
    return tools.getOrDefault(operation, OpenApiToolRule.NONE);
  }

  /** Returns the stored form, with the base URL and the document that are in effect. */
  public ObjectNode toJson(String effectiveBaseUrl, String documentDigest) {
    ObjectNode json = Json.object().put("name", name);
    description.ifPresent(it -> json.put("description", it));
    url.ifPresent(it -> json.put("url", it));
    json.put("documentDigest", documentDigest).put("baseUrl", effectiveBaseUrl);
    json.set("operations", Json.tree(operations));
    secret.ifPresent(it -> json.put("secret", it));
    placement.ifPresent(it -> json.put("scheme", it.scheme()));
    placement.flatMap(CredentialPlacement::keyName).ifPresent(it -> json.put("keyName", it));
    access.addTo(json);
    json.put("prefix", prefix).put("timeout", timeout.toString());
    json.set("tools", Json.tree(new TreeMap<>(tools)));
    return json;
  }
}
