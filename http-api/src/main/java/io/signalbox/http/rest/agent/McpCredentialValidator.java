package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.Locale;
import java.util.Set;

/**
 * Requires a federated server's credentials to be references to secrets, because its definition is
 * stored, listed and journaled with each call.
 */
final class McpCredentialValidator {
  private static final Set<String> CREDENTIAL_HEADERS =
      Set.of("authorization", "proxy-authorization", "cookie", "x-api-key", "api-key");
  private static final Set<String> SCHEMES = Set.of("basic", "bearer", "digest", "oauth2", "oidc");

  private McpCredentialValidator() {}

  /** Reports any credential that is given in plain text. */
  static void validate(McpTransportConfig transport, JsonFieldReader fields) {
    if (!(transport instanceof McpTransportConfig.Http http)) {
      return;
    }
    for (String header : http.headers().keySet()) {
      if (CREDENTIAL_HEADERS.contains(header.toLowerCase(Locale.ROOT))) {
        fields
            .nestedObject("headers")
            .addError(header, "is a credential: name its secret under 'secrets' instead");
      }
    }
    JsonNode policy = http.authentication().orElseGet(Json::object);
    for (var scheme : policy.properties()) {
      if (scheme.getKey().equals("user")) {
        var _ = UserAuthentication.parse(fields.nestedObject("authentication"));
      } else if (!SCHEMES.contains(scheme.getKey())) {
        fields.addError("authentication", "has the unknown scheme '" + scheme.getKey() + "'");
      } else if (!scheme.getValue().path("use").isTextual() || scheme.getValue().size() != 1) {
        fields
            .nestedObject("authentication")
            .addError(
                scheme.getKey(),
                "must be {use: SECRET}, where the secret is a JSON object with the fields that the"
                    + " scheme requires");
      }
    }
    if (policy.size() > 1) {
      fields.addError("authentication", "must have one scheme");
    }
  }
}
