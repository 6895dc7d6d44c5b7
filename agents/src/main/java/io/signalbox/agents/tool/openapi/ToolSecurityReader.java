package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Determines from a document's security schemes how an operation takes a service's secret. */
record ToolSecurityReader(OpenApiDocument document) {

  /** Returns whether every security alternative of the operation needs a credential. */
  boolean isSecured(JsonNode operation) {
    var alternatives = requirements(operation);
    return !alternatives.isEmpty() && alternatives.valueStream().noneMatch(JsonNode::isEmpty);
  }

  /**
   * Returns the first supported scheme of the operation, or nothing if the operation is declared as
   * public. Without any declaration, it is the document's first supported scheme or a bearer token.
   */
  Optional<CredentialPlacement> placement(JsonNode operation) throws CallException {
    var alternatives = requirements(operation);
    if (alternatives.isMissingNode() || (alternatives.isEmpty() && !operation.has("security"))) {
      return schemes()
          .valueStream()
          .flatMap(it -> placementOf(it).stream())
          .findFirst()
          .or(() -> Optional.of(CredentialPlacement.BEARER));
    }
    var found =
        alternatives
            .valueStream()
            .filter(it -> it.isObject() && it.size() == 1)
            .flatMap(it -> placementOf(schemes().path(it.fieldNames().next())).stream())
            .findFirst();
    if (found.isEmpty() && isSecured(operation)) {
      throw CallException.invalid(
          "It needs the credentials %s, but a service sends one secret as a bearer token, as basic authentication, or in a header or query parameter. Set the service's scheme if one of these is enough."
              .formatted(
                  alternatives
                      .path(0)
                      .propertyStream()
                      .map(Map.Entry::getKey)
                      .collect(Collectors.joining(" and "))));
    }
    return found;
  }

  /** Returns whether the parameter is an API key of the document, which no model should supply. */
  boolean isApiKey(OpenApiParameter parameter) {
    return schemes()
        .valueStream()
        .anyMatch(
            it ->
                it.path("in").asText().equals(parameter.location())
                    && it.path("name").asText().equalsIgnoreCase(parameter.name()));
  }

  private Optional<CredentialPlacement> placementOf(JsonNode declared) {
    var scheme =
        declared.has("$ref")
            ? document
                .refs()
                .find(declared.path("$ref").asText())
                .map(OpenApiRefResolver.LocatedNode::node)
                .orElse(declared)
            : declared;
    var type = scheme.path("type").asText();
    var name = type.equals("http") ? scheme.path("scheme").asText().toLowerCase(Locale.ROOT) : type;
    var location = scheme.path("in").asText();
    return switch (name) {
      case "bearer", "oauth2", "openIdConnect" -> Optional.of(CredentialPlacement.BEARER);
      case "basic" -> Optional.of(new CredentialPlacement("basic", Optional.empty()));
      case "apiKey" ->
          Optional.of(scheme.path("name").asText())
              .filter(it -> !it.isEmpty() && Set.of("header", "query").contains(location))
              .map(it -> new CredentialPlacement(location, Optional.of(it)));
      default -> Optional.empty();
    };
  }

  private JsonNode requirements(JsonNode operation) {
    return (operation.has("security") ? operation : document.root()).path("security");
  }

  private JsonNode schemes() {
    return new OpenApiKeyReader(document).schemes();
  }
}
