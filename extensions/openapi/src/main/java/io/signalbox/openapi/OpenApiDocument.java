package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An OpenAPI document, or the part of one that an operation needs.
 *
 * @param address the address it was loaded from, against which relative server URLs are resolved
 * @param version 2.0, 3.0 or 3.1, with an optional patch version
 */
record OpenApiDocument(URI address, JsonNode root, String version) {
  static final String UNUSABLE = "The OpenAPI document cannot be used: ";

  static OpenApiDocument of(URI address, JsonNode root) throws CallException {
    var swagger = root.path("swagger").asText("");
    var openapi = root.path("openapi").asText("");
    if (swagger.equals("2.0") || openapi.matches("3\\.[01](\\..*)?")) {
      return new OpenApiDocument(address, root, swagger.equals("2.0") ? swagger : openapi);
    }
    throw unusable(
        swagger.isEmpty() && openapi.isEmpty()
            ? "it is not an OpenAPI document: it has neither 'swagger' nor 'openapi'"
            : "its version '%s' is not supported; use 2.0, 3.0 or 3.1"
                .formatted(swagger + openapi));
  }

  /**
   * Returns the operation's list of this name, or the document's list if the operation has none.
   */
  List<String> inheritedList(JsonNode operation, String name) {
    var values = (operation.has(name) ? operation : root).path(name).valueStream();
    return values.map(JsonNode::asText).toList();
  }

  /**
   * Returns the operation's API keys, which are passed like parameters. If no security requirement
   * is declared, every key of the document is accepted. The call's {@code authentication} handles
   * all other security schemes.
   */
  List<OpenApiParameter> apiKeys(JsonNode operation) {
    var requirements = security(operation);
    var names = new HashSet<String>();
    requirements.forEach(alternative -> alternative.fieldNames().forEachRemaining(names::add));
    var keys = new ArrayList<OpenApiParameter>();
    for (var scheme : securitySchemes().properties()) {
      var node = scheme.getValue();
      if (node.path("type").asText().equals("apiKey")
          && (requirements.isMissingNode() || names.contains(scheme.getKey()))) {
        keys.add(
            OpenApiParameter.withDefaults(node.path("name").asText(), node.path("in").asText()));
      }
    }
    return keys;
  }

  JsonNode securitySchemes() {
    return isVersion2()
        ? root.path("securityDefinitions")
        : root.path("components").path("securitySchemes");
  }

  JsonNode security(JsonNode operation) {
    return (operation.has("security") ? operation : root).path("security");
  }

  /**
   * Finds the server of an operation, looking at the operation, then its path item, then the
   * document.
   */
  OpenApiServer server(JsonNode item, JsonNode operation) throws CallException {
    if (isVersion2()) {
      return new OpenApiServer(address, version2Url(operation), Map.of());
    }
    for (var owner : List.of(operation, item, root)) {
      var server = owner.path("servers").path(0);
      if (server.isObject()) {
        var variables = new LinkedHashMap<String, JsonNode>();
        server.path("variables").forEachEntry(variables::put);
        return new OpenApiServer(address, server.path("url").asText("/"), variables);
      }
    }
    return new OpenApiServer(address, "/", Map.of());
  }

  private String version2Url(JsonNode operation) throws CallException {

    boolean remote = address.getHost() != null;
    var host = root.path("host").asText(remote ? address.getRawAuthority() : "");
    if (host.isEmpty()) {
      throw unusable("it names no host, and was not loaded from one");
    }
    var declared = inheritedList(operation, "schemes").stream();
    var schemes = declared.filter(it -> it.equals("https") || it.equals("http")).toList();
    var scheme =
        remote && (schemes.isEmpty() || schemes.contains(address.getScheme()))
            ? address.getScheme()
            : schemes.contains("https") || schemes.isEmpty() ? "https" : schemes.getFirst();
    var base = root.path("basePath").asText("");
    return scheme + "://" + host + (base.startsWith("/") || base.isEmpty() ? base : "/" + base);
  }

  OpenApiRefResolver refs() {
    return new OpenApiRefResolver(root);
  }

  boolean isVersion2() {
    return version.startsWith("2");
  }

  /** Returns whether this is OpenAPI 3.1, whose schemas are standard JSON Schema. */
  boolean isVersion31() {
    return version.startsWith("3.1");
  }

  static CallException unusable(String reason) {
    return CallException.failed("configuration", 400, UNUSABLE + reason);
  }
}
