package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Converts the DSL's authentication policies into request authorizations. All expressions in a
 * policy except secrets are already evaluated.
 */
public final class AuthorizationResolver {
  private final OAuthTokenCache tokens;

  public AuthorizationResolver(OAuthTokenCache tokens) {
    this.tokens = tokens;
  }

  /**
   * Resolves a policy of the form {@code {SCHEME: OPTIONS}}. A missing policy means no
   * authorization.
   */
  public RequestAuthorization resolve(JsonNode policy, String tenant, SecretMasker masker)
      throws CallException {
    if (policy.isMissingNode() || policy.isNull()) {
      return RequestAuthorization.NONE;
    }
    if (policy.size() != 1) {
      throw CallException.invalid("/authentication: must have exactly one scheme");
    }
    var scheme = policy.fieldNames().next();
    var options = resolveOptions(scheme, policy.path(scheme), masker);
    return switch (scheme) {
      case "basic" -> basic(options, masker);
      case "bearer" -> new StaticAuthorization("Bearer", requiredText(options, "token"));
      case "digest" ->
          new DigestAuthorization(
              requiredText(options, "username"), requiredText(options, "password"));
      case "oauth2", "oidc" ->
          new OAuthAuthorization(
              tokens, OAuthTokenRequest.parse(options, scheme.equals("oidc")), tenant, masker);
      default ->
          throw CallException.invalid(
              "/authentication: the scheme '"
                  + scheme
                  + "' is not supported. Use basic, bearer, digest, oauth2 or oidc.");
    };
  }

  private static RequestAuthorization basic(JsonNode options, SecretMasker masker)
      throws CallException {
    var pair = requiredText(options, "username") + ":" + requiredText(options, "password");
    var parameter = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    masker.addSensitiveValue(parameter, "basic");
    return new StaticAuthorization("Basic", parameter);
  }

  /**
   * Returns the options with their secrets resolved, or the fields of the secret named by {@code
   * use}.
   */
  private static JsonNode resolveOptions(String scheme, JsonNode options, SecretMasker masker)
      throws CallException {
    if (!options.path("use").isTextual()) {
      return masker.resolve(options);
    }
    var secret = options.path("use").asText();
    ObjectNode resolved = Json.object();
    for (var field : masker.fields(secret).entrySet()) {
      var name = field.getKey().isEmpty() && scheme.equals("bearer") ? "token" : field.getKey();
      if (field.getValue().stripLeading().startsWith("{") || field.getValue().startsWith("[")) {
        resolved.set(name, parseJsonOrText(field.getValue()));
      } else {
        resolved.put(name, field.getValue());
      }
      masker.addSensitiveValue(
          field.getValue(), secret + (field.getKey().isEmpty() ? "" : "." + name));
    }
    return resolved;
  }

  /** Some options, such as {@code client}, are JSON objects. */
  private static JsonNode parseJsonOrText(String text) {
    try {
      return UntrustedJson.READER.readTree(text);
    } catch (com.fasterxml.jackson.core.JsonProcessingException _) {
      return com.fasterxml.jackson.databind.node.TextNode.valueOf(text);
    }
  }

  private static String requiredText(JsonNode options, String name) throws CallException {
    var value = options.path(name);
    if (!value.isValueNode() || value.isNull() || value.asText().isEmpty()) {
      throw CallException.failed(
          "configuration",
          400,
          "The authentication needs '" + name + "', which is missing or empty.");
    }
    return value.asText();
  }
}
