package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A token request as defined by an {@code oauth2} or {@code oidc} policy whose secrets are
 * resolved.
 *
 * @param options the policy's options
 * @param usesDiscovery whether the token endpoint is discovered from the authority's metadata
 */
record OAuthTokenRequest(JsonNode options, boolean usesDiscovery) {
  static final String EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";
  static final String JWT_BEARER = "urn:ietf:params:oauth:grant-type:jwt-bearer";
  private static final String WELL_KNOWN = "/.well-known/openid-configuration";

  static OAuthTokenRequest parse(JsonNode options, boolean usesDiscovery) throws CallException {
    var request = new OAuthTokenRequest(options, usesDiscovery);
    if (request.text("authority").isEmpty() || request.text("grant").isEmpty()) {
      throw invalid("The authentication needs 'authority' and 'grant'.");
    }
    if (request.text("grant").equals("authorization_code")) {
      throw invalid(
          "The grant authorization_code needs a person at a browser, so a workflow cannot use it. Give the tool or server authentication: {user: {method: oauth}} instead.");
    }
    return request;
  }

  /** Returns the cache key of the token. The key is a hash and does not reveal the credentials. */
  String cacheKey(String tenant) {
    return Sha256.hex(tenant + (usesDiscovery ? "\0\1" : "\0\0") + options);
  }

  /** Returns the URL of the issuer's metadata (OpenID Connect Discovery 1.0, section 4). */
  String metadataUrl() {
    var authority = text("authority");
    return authority.endsWith(WELL_KNOWN)
        ? authority
        : withoutTrailingSlash(authority) + WELL_KNOWN;
  }

  /** Returns the issuer that the metadata must contain. */
  String issuer() {
    return text("authority").replace(WELL_KNOWN, "");
  }

  /** Returns the token endpoint of an {@code oauth2} authority. */
  String tokenEndpoint() {
    var endpoint = options.at("/endpoints/token").asText("/oauth2/token");
    if (endpoint.matches("(?i)https?://.*")) {
      return endpoint;
    }
    return withoutTrailingSlash(text("authority")) + "/" + endpoint.replaceFirst("^/+", "");
  }

  List<String> issuers() {
    return list("issuers");
  }

  boolean usesJsonEncoding() {
    return options.at("/request/encoding").asText("").equals("application/json");
  }

  /**
   * Returns the form fields of the grant, without client authentication. A name may occur more than
   * once.
   */
  List<FormField> grantFields(Optional<String> refreshToken) throws CallException {
    var fields = new ArrayList<FormField>();
    var grant = refreshToken.isPresent() ? "refresh_token" : text("grant");
    fields.add(new FormField("grant_type", grant));
    switch (grant) {
      case "client_credentials" -> {}
      case "password" -> {
        fields.add(new FormField("username", required("username")));
        fields.add(new FormField("password", required("password")));
      }
      case "refresh_token" -> {
        var token = refreshToken.isPresent() ? refreshToken.get() : subject("token");
        fields.add(new FormField("refresh_token", token));
      }
      case JWT_BEARER -> fields.add(new FormField("assertion", subject("token")));
      case EXCHANGE -> {
        fields.add(new FormField("subject_token", subject("token")));
        fields.add(new FormField("subject_token_type", subject("type")));
        if (options.has("actor")) {
          fields.add(new FormField("actor_token", options.at("/actor/token").asText()));
          fields.add(new FormField("actor_token_type", options.at("/actor/type").asText()));
        }
      }
      default -> throw invalid("The grant '" + grant + "' is not supported.");
    }
    if (!list("scopes").isEmpty()) {
      fields.add(new FormField("scope", String.join(" ", list("scopes"))));
    }
    list("audiences").forEach(audience -> fields.add(new FormField("audience", audience)));
    return fields;
  }

  /** One field of the request form. */
  record FormField(String name, String value) {}

  String client(String name) {
    return options.at("/client/" + name).asText("");
  }

  private String subject(String name) throws CallException {
    var value = options.at("/subject/" + name).asText("");
    if (value.isEmpty()) {
      throw invalid("The grant '" + text("grant") + "' needs subject." + name + ".");
    }
    return value;
  }

  private String required(String name) throws CallException {
    if (text(name).isEmpty()) {
      throw invalid("The grant '" + text("grant") + "' needs '" + name + "'.");
    }
    return text(name);
  }

  private String text(String name) {
    return options.path(name).asText("");
  }

  private List<String> list(String name) {
    return options.path(name).valueStream().map(JsonNode::asText).toList();
  }

  private static String withoutTrailingSlash(String address) {
    return address.replaceAll("/+$", "");
  }

  static CallException invalid(String reason) {
    return CallException.failed("configuration", 400, reason);
  }

  /** Shows the authority and omits the credentials. */
  @Override
  public String toString() {
    return "TokenRequest[" + Json.object().put("authority", text("authority")) + "]";
  }
}
