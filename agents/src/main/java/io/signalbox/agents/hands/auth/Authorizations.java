package io.signalbox.agents.hands.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.secrets.Veil;
import io.signalbox.agents.hands.web.Authorization;
import io.signalbox.protocol.Json;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Converts the DSL's authentication policies into request authorizations. All expressions in a
 * policy except secrets are already evaluated.
 */
public final class Authorizations {
  private final Tokens tokens;

  public Authorizations(Tokens tokens) {
    this.tokens = tokens;
  }

  /**
   * Resolves a policy of the form {@code {SCHEME: OPTIONS}}. A missing policy means no
   * authorization.
   */
  public Authorization of(JsonNode policy, String tenant, Veil veil) throws Setback {
    if (policy.isMissingNode() || policy.isNull()) {
      return Authorization.NONE;
    }
    if (policy.size() != 1) {
      throw Setback.invalid("/authentication: must have exactly one scheme");
    }
    var scheme = policy.fieldNames().next();
    var options = options(scheme, policy.path(scheme), veil);
    return switch (scheme) {
      case "basic" -> basic(options, veil);
      case "bearer" -> new Fixed("Bearer", text(options, "token"));
      case "digest" -> new Digest(text(options, "username"), text(options, "password"));
      case "oauth2", "oidc" ->
          new Token(tokens, TokenRequest.read(options, scheme.equals("oidc")), tenant, veil);
      default ->
          throw Setback.invalid(
              "/authentication: the scheme '"
                  + scheme
                  + "' is not supported. Use basic, bearer, digest, oauth2 or oidc.");
    };
  }

  private static Authorization basic(JsonNode options, Veil veil) throws Setback {
    var pair = text(options, "username") + ":" + text(options, "password");
    var parameter = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    veil.conceal(parameter, "basic");
    return new Fixed("Basic", parameter);
  }

  /**
   * Returns the options with their secrets resolved, or the fields of the secret named by {@code
   * use}.
   */
  private static JsonNode options(String scheme, JsonNode options, Veil veil) throws Setback {
    if (!options.path("use").isTextual()) {
      return veil.lift(options);
    }
    var secret = options.path("use").asText();
    ObjectNode found = Json.object();
    for (var field : veil.fields(secret).entrySet()) {
      var name = field.getKey().isEmpty() && scheme.equals("bearer") ? "token" : field.getKey();
      if (field.getValue().stripLeading().startsWith("{") || field.getValue().startsWith("[")) {
        found.set(name, tree(field.getValue()));
      } else {
        found.put(name, field.getValue());
      }
      veil.conceal(field.getValue(), secret + (field.getKey().isEmpty() ? "" : "." + name));
    }
    return found;
  }

  /** Some options, such as {@code client}, are JSON objects. */
  private static JsonNode tree(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (com.fasterxml.jackson.core.JsonProcessingException _) {
      return com.fasterxml.jackson.databind.node.TextNode.valueOf(text);
    }
  }

  private static String text(JsonNode options, String name) throws Setback {
    var value = options.path(name);
    if (!value.isValueNode() || value.isNull() || value.asText().isEmpty()) {
      throw Setback.failed(
          "configuration",
          400,
          "The authentication needs '" + name + "', which is missing or empty.");
    }
    return value.asText();
  }
}
