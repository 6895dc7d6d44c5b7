package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Builds the values of Authorization headers. */
public final class AuthorizationHeaders {
  private AuthorizationHeaders() {}

  public static String basic(String user, String password) {
    var pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  public static String bearer(String token) {
    return "Bearer " + token;
  }

  /** Builds the value from a DSL endpoint's {@code basic} or {@code bearer} authentication. */
  static Optional<String> of(JsonNode authentication) throws CallException {
    if (authentication.isMissingNode() || authentication.isNull()) {
      return Optional.empty();
    }
    var basic = authentication.path("basic");
    if (basic.path("username").isTextual() && basic.path("password").isTextual()) {
      return Optional.of(basic(basic.path("username").asText(), basic.path("password").asText()));
    }
    var token = authentication.path("bearer").path("token");
    if (token.isTextual()) {
      return Optional.of(bearer(token.asText()));
    }
    throw CallException.invalid(
        "/endpoint/authentication: must be basic {username, password} or bearer {token}");
  }
}
