package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.Expressions;
import java.util.Optional;
import java.util.Set;

/** Reads a DSL endpoint: a URI, optionally with authentication. */
record EndpointReader(DefinitionCompilation compilation, DefinitionValidator validator) {

  /**
   * Returns the parent's endpoint with its authentication resolved.
   *
   * @param addressPattern the pattern that the URI must match unless it is an expression
   * @param errorMessage the error message if it does not match
   */
  Optional<JsonNode> read(
      DefinitionNode parent,
      String subject,
      VariableScope variables,
      String addressPattern,
      String errorMessage) {
    DefinitionNode endpoint = parent.at("endpoint");
    if (!endpoint.isPresent()) {
      return validator.reject(parent, subject + " needs 'endpoint'");
    }
    return readEndpoint(endpoint, variables, addressPattern, errorMessage);
  }

  /** Reads an endpoint that is known to be present. */
  Optional<JsonNode> readEndpoint(
      DefinitionNode endpoint,
      VariableScope variables,
      String addressPattern,
      String errorMessage) {
    if (!endpoint.node().isObject()) {
      return Optional.of(readUri(endpoint, variables, addressPattern, errorMessage));
    }
    validator.allowOnly(endpoint, "an endpoint", Set.of("uri", "authentication", "tls"));
    ObjectNode resolved = endpoint.node().deepCopy();
    if (!endpoint.at("uri").isPresent()) {
      validator.addError(endpoint, "an endpoint needs 'uri'");
    } else {
      resolved.set("uri", readUri(endpoint.at("uri"), variables, addressPattern, errorMessage));
    }
    compilation.authentications.readInto(resolved, endpoint, variables);
    return Optional.of(resolved);
  }

  private JsonNode readUri(
      DefinitionNode location,
      VariableScope variables,
      String addressPattern,
      String errorMessage) {
    String uri = validator.optionalText(location).orElse("");
    if (StringInterpolation.isInterpolated(uri)) {
      validator.checkEmbedded(location, variables);
      if (!StringInterpolation.split(uri).getFirst().isExpression()
          && !uri.matches(addressPattern)) {
        validator.addError(location, errorMessage);
      }
      return TextNode.valueOf(
          StringInterpolation.toExpression(
              uri, it -> DefinitionValidator.compiles(it, variables), "tostring | @uri"));
    }
    if (Expressions.isExpression(uri)) {
      validator.readExpression(location, variables);
    } else if (!uri.isEmpty() && !uri.matches(addressPattern)) {
      validator.addError(location, errorMessage);
    }
    return location.node();
  }
}
