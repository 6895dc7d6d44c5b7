package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.text.oauth.JwtSigner;
import io.signalbox.text.oauth.TokenForm;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A token request as defined by an {@code oauth2} or {@code oidc} policy whose secrets are
 * resolved.
 *
 * @param options the policy's options
 * @param usesDiscovery whether the token endpoint is discovered from the authority's metadata
 * @param server the address of the MCP server for which the token is, or else empty
 */
record OAuthTokenRequest(JsonNode options, boolean usesDiscovery, String server) {
  private static final String EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";
  private static final String JWT_BEARER = "urn:ietf:params:oauth:grant-type:jwt-bearer";

  // The paths identify the vendors also at a company's own domain and in a national cloud.
  private static final String OKTA_ENDPOINT = "https?://[^/]+/oauth2(/[^/]+)?/v1/(token|revoke)";
  private static final String ENTRA_ENDPOINT = "https?://.+/oauth2(/v2\\.0)?/token";

  private static final String ENTRA_V2_ENDPOINT = "https?://.+/oauth2/v2\\.0/token(\\?.*)?";
  private static final String KNOWN_FIELDS =
      "authority|grant|client|endpoints|request|issuers|username|password|subject|actor"
          + "|scopes?|audiences?|resources?";
  private static final long JWT_LIFETIME_SECONDS = 60;
  private static final String WELL_KNOWN = "/.well-known/openid-configuration";

  static OAuthTokenRequest parse(JsonNode options, boolean usesDiscovery, String server)
      throws CallException {
    var request = new OAuthTokenRequest(options, usesDiscovery, server);
    if (request.text("authority").isEmpty() || request.text("grant").isEmpty()) {
      throw request.withUnknownFields(invalid("The authentication needs 'authority' and 'grant'."));
    }
    if (request.text("grant").equals("authorization_code")) {
      throw invalid(
          "The grant authorization_code needs a person at a browser, so a workflow cannot use it. Give the tool or server authentication: {user: {method: oauth}} instead.");
    }
    return request;
  }

  /** Returns the cache key of the token. The key is a hash and does not reveal the credentials. */
  String cacheKey(String tenant) {
    return Sha256.hex(tenant + (usesDiscovery ? "\0\1" : "\0\0") + options + server);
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

  /** Returns the grant, without the client's authentication. */
  TokenForm grant(Optional<String> refreshToken, String endpoint) throws CallException {
    TokenForm grant =
        refreshToken.isPresent() ? TokenForm.refresh(refreshToken.get()) : configuredGrant();
    List<String> audiences = list("audiences", "audience");
    List<String> resources = list("resources", "resource");
    TokenForm form = grant.withScopes(list("scopes", "scope")).withEach("audience", audiences);
    // Version 2 of Entra ID takes the resource from the scopes, and refuses the parameter.
    if (resources.contains("none") || endpoint.matches(ENTRA_V2_ENDPOINT)) {
      return form;
    }
    return resources.isEmpty() && audiences.isEmpty()
        ? form.withOptional("resource", server).implying("resource")
        : form.withEach("resource", resources);
  }

  /**
   * Names the fields that have no effect. They are not refused, because a secret may hold notes.
   */
  CallException withUnknownFields(CallException failure) {
    List<String> unknown =
        options
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(it -> !it.isEmpty() && !it.matches(KNOWN_FIELDS))
            .sorted()
            .toList();
    String notice =
        " The authentication has unknown fields, which were ignored: "
            + String.join(", ", unknown)
            + ".";
    return unknown.isEmpty()
        ? failure
        : new CallException(failure.outcome().mapMessages(it -> it + notice));
  }

  private TokenForm configuredGrant() throws CallException {
    return switch (text("grant")) {
      case "client_credentials" -> TokenForm.clientCredentials();
      case "password" -> TokenForm.password(required("username"), required("password"));
      case "refresh_token" -> TokenForm.refresh(required("subject.token"));
      case JWT_BEARER -> TokenForm.assertion(required("subject.token"));
      case EXCHANGE -> {
        TokenForm form = TokenForm.exchange(required("subject.token"), required("subject.type"));
        yield options.has("actor")
            ? form.with("actor_token", options.at("/actor/token").asText())
                .with("actor_token_type", options.at("/actor/type").asText())
            : form;
      }
      default -> throw invalid("The grant '" + text("grant") + "' is not supported.");
    };
  }

  /** Adds the client's authentication (OpenID Connect Core 1.0, section 9). */
  TokenForm authenticate(TokenForm form, String endpoint, Instant now) throws CallException {
    String id = client("id");
    String method = client("authentication");
    return switch (method) {
      case "client_secret_basic" -> form.withBasicClient(id, client("secret"));
      case "", "client_secret_post" -> form.withClientSecret(id, client("secret"));
      case "client_secret_jwt" ->
          form.withClientAssertion(
              id, JwtSigner.withSecret(required("client.secret"), claims(endpoint, now)));
      case "private_key_jwt" ->
          form.withClientAssertion(
              id, client("key").isEmpty() ? client("assertion") : signWithKey(endpoint, now));
      case "none", "tls_client_auth", "self_signed_tls_client_auth" ->
          form.withOptional("client_id", id);
      default ->
          throw invalid("The client authentication method '" + method + "' is not supported.");
    };
  }

  private String signWithKey(String endpoint, Instant now) throws CallException {
    try {
      var signer = JwtSigner.of(client("key"), client("kid"), client("certificate"));
      // Okta and Entra ID want the endpoint. The default is the issuer, which FAPI 2 requires.
      boolean wantsEndpoint =
          endpoint.matches(OKTA_ENDPOINT)
              || (signer.certificate().isPresent() && endpoint.matches(ENTRA_ENDPOINT));
      ObjectNode claims = claims(wantsEndpoint ? endpoint : issuer(), now);
      signer.certificate().ifPresent(_ -> claims.put("nbf", now.getEpochSecond()));
      return signer.sign(claims);
    } catch (IllegalArgumentException e) {
      throw invalid("The OAuth client " + e.getMessage()).withCode(ErrorCode.SECRET_INVALID);
    }
  }

  private ObjectNode claims(String audience, Instant now) {
    return Json.object()
        .put("iss", client("id"))
        .put("sub", client("id"))
        .put("aud", client("audience").isEmpty() ? audience : client("audience"))
        .put("jti", UUID.randomUUID().toString())
        .put("iat", now.getEpochSecond())
        .put("exp", now.getEpochSecond() + JWT_LIFETIME_SECONDS);
  }

  String client(String name) {
    JsonNode value = options.at("/client/" + name);
    return value.isObject() ? value.toString() : value.asText("");
  }

  private String required(String name) throws CallException {
    if (text(name).isEmpty()) {
      throw invalid("The grant '" + text("grant") + "' needs '" + name + "'.");
    }
    return text(name);
  }

  private String text(String name) {
    return options.at("/" + name.replace('.', '/')).asText("");
  }

  /** Reads a list or a single text, under any of its names. */
  private List<String> list(String... names) {
    return Stream.of(names)
        .map(options::path)
        .flatMap(it -> it.isTextual() ? Stream.of(it) : it.valueStream())
        .map(JsonNode::asText)
        .filter(it -> !it.isEmpty())
        .distinct()
        .toList();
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
