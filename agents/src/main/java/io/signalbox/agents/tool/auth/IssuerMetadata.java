package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.access.IssuerDialect;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An authorization server, and the resource for which tokens are requested from it.
 *
 * @param document the server's metadata (RFC 8414)
 * @param scopes the configured scopes, or else those that the resource names
 */
record IssuerMetadata(JsonNode document, Optional<String> resource, List<String> scopes) {
  IssuerMetadata {
    scopes = List.copyOf(scopes);
  }

  String issuer() {
    return document.path("issuer").asText();
  }

  IssuerDialect dialect() {
    return IssuerDialect.of(document);
  }

  Optional<String> findEndpoint(String name) {
    return Optional.ofNullable(document.path(name + "_endpoint").textValue());
  }

  String endpoint(String name) throws CallException {
    return findEndpoint(name)
        .orElseThrow(
            () ->
                OAuthTokenRequest.invalid(
                    "The issuer %s has no %s endpoint.".formatted(issuer(), name)));
  }

  boolean supports(String feature) {
    return document.path(feature + "_supported").asBoolean();
  }

  boolean supports(String list, String value) {
    JsonNode supported = document.path(list + "_supported");
    return supported.valueStream().anyMatch(it -> it.asText().equals(value));
  }

  /** Returns the first of these ways to authenticate a client that the issuer names. */
  Optional<String> chooseAuthentication(String... methods) {
    return Stream.of(methods).filter(it -> supports("token_endpoint_auth_methods", it)).findFirst();
  }
}
