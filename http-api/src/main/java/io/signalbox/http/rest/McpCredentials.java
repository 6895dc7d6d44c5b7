package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpReach;
import java.util.Locale;
import java.util.Set;

/**
 * Requires a federated server's credentials to be references to secrets, because its definition is
 * stored, listed and journaled with each call.
 */
final class McpCredentials {
  private static final Set<String> HEADERS =
      Set.of("authorization", "proxy-authorization", "cookie", "x-api-key", "api-key");
  private static final Set<String> SCHEMES = Set.of("basic", "bearer", "digest", "oauth2", "oidc");

  private McpCredentials() {}

  /** Reports any credential that is given in plain text. */
  static void check(McpReach reach, Fields fields) {
    if (!(reach instanceof McpReach.Http http)) {
      return;
    }
    for (String header : http.headers().keySet()) {
      if (HEADERS.contains(header.toLowerCase(Locale.ROOT))) {
        fields
            .inside("headers")
            .fault(header, "is a credential: name its secret under 'secrets' instead");
      }
    }
    JsonNode policy = http.authentication().orElseGet(Json::object);
    for (var scheme : policy.properties()) {
      if (!SCHEMES.contains(scheme.getKey())) {
        fields.fault("authentication", "has the unknown scheme '" + scheme.getKey() + "'");
      } else if (!scheme.getValue().path("use").isTextual() || scheme.getValue().size() != 1) {
        fields
            .inside("authentication")
            .fault(
                scheme.getKey(),
                "must be {use: SECRET}, where the secret is a JSON object with the fields that the"
                    + " scheme requires");
      }
    }
    if (policy.size() > 1) {
      fields.fault("authentication", "must have one scheme");
    }
  }
}
