package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.runtime.expression.Expressions;
import java.util.Optional;
import java.util.Set;

/** Reads a DSL endpoint: a URI, optionally with authentication. */
final class Endpoints {
  private final Compilation in;

  Endpoints(Compilation in) {
    this.in = in;
  }

  /**
   * Returns the parent's endpoint with its authentication resolved.
   *
   * @param address the pattern that the URI must match unless it is an expression
   * @param expected the error message if it does not match
   */
  Optional<JsonNode> read(Place parent, String what, Names names, String address, String expected) {
    Place endpoint = parent.at("endpoint");
    if (!endpoint.present()) {
      in.findings.fault(parent, what + " needs 'endpoint'");
      return Optional.empty();
    }
    return at(endpoint, names, address, expected);
  }

  /** Reads an endpoint that is known to be present. */
  Optional<JsonNode> at(Place endpoint, Names names, String address, String expected) {
    if (!endpoint.node().isObject()) {
      return Optional.of(uri(endpoint, names, address, expected));
    }
    in.findings.only(endpoint, "an endpoint", Set.of("uri", "authentication"));
    ObjectNode resolved = endpoint.node().deepCopy();
    if (!endpoint.at("uri").present()) {
      in.findings.fault(endpoint, "an endpoint needs 'uri'");
    } else {
      resolved.set("uri", uri(endpoint.at("uri"), names, address, expected));
    }
    in.authentications
        .read(endpoint.at("authentication"), names)
        .ifPresent(it -> resolved.set("authentication", it));
    return Optional.of(resolved);
  }

  private JsonNode uri(Place place, Names names, String address, String expected) {
    String uri = in.findings.text(place).orElse("");
    if (Embedded.isIn(uri)) {
      in.findings.embedded(place, names);
      if (!Embedded.pieces(uri).getFirst().isExpression() && !uri.matches(address)) {
        in.findings.fault(place, expected);
      }
      return TextNode.valueOf(
          Embedded.whole(uri, it -> Findings.usable(it, names), "tostring | @uri"));
    }
    if (Expressions.isExpression(uri)) {
      in.findings.expression(place, names);
    } else if (!uri.isEmpty() && !uri.matches(address)) {
      in.findings.fault(place, expected);
    }
    return place.node();
  }
}
