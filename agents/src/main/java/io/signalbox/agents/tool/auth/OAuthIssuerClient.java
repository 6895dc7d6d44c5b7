package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.ResponseBodyParser;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.text.oauth.TokenForm;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Requests tokens from a token endpoint (RFC 6749, RFC 8693) and reads an issuer's metadata. */
final class OAuthIssuerClient {
  /** Returns the token endpoint from the issuer's metadata. */
  static String discoverTokenEndpoint(HttpCallScope http, OAuthTokenRequest request)
      throws CallException {
    var accept = Map.of("Accept", List.of("application/json"));
    var metadataRequest =
        OutboundRequest.get(HttpRequestEncoder.uri(request.metadataUrl(), Json.object()), accept);
    var response = http.send(metadataRequest);
    if (!response.isSuccess()) {
      throw errorResponse(
          http, "The issuer's metadata endpoint " + request.metadataUrl(), response);
    }
    var metadata = ResponseBodyParser.json(response, OutcomeClassifier.READ);
    var endpoint = metadata.path("token_endpoint").asText("");
    var issuer = metadata.path("issuer").asText("");
    var acceptedIssuers =
        request.issuers().isEmpty() ? List.of(request.issuer()) : request.issuers();
    if (acceptedIssuers.stream().noneMatch(it -> isSameIssuer(it, issuer))) {
      throw CallException.unauthenticated(
          "The metadata at %s belongs to the issuer '%s', which is not the expected issuer."
              .formatted(request.metadataUrl(), issuer));
    }
    if (endpoint.isEmpty()) {
      throw CallException.unauthenticated(
          "The metadata at " + request.metadataUrl() + " contains no token_endpoint.");
    }
    return endpoint;
  }

  /** Requests a token. */
  static OAuthToken requestToken(
      HttpCallScope http, OAuthTokenRequest request, String endpoint, Optional<String> refreshToken)
      throws CallException {
    try {
      TokenForm grant = request.grant(refreshToken, endpoint);
      return readToken(http, request, endpoint, post(http, request, endpoint, grant));
    } catch (CallException e) {
      throw request.withUnknownFields(e);
    }
  }

  /**
   * Sends a form with the client's authentication. Issuers disagree about implied fields: Entra ID
   * needs the scopes in a refresh, and Salesforce refuses them. A refused form is therefore sent
   * once more without them.
   */
  static OutboundResponse post(
      HttpCallScope http, OAuthTokenRequest request, String endpoint, TokenForm grant)
      throws CallException {
    OutboundResponse first = postOnce(http, request, endpoint, grant);
    if (grant.implied().isEmpty() || !isRefusal(first)) {
      return first;
    }
    OutboundResponse second = postOnce(http, request, endpoint, grant.withoutImplied());
    // The second refusal may only say that the field is missing.
    boolean saysMore = IssuerError.endsGrant(bodyOf(second).path("error").asText());
    return isRefusal(second) && !saysMore ? first : second;
  }

  private static boolean isRefusal(OutboundResponse response) {
    boolean hasError = !bodyOf(response).path("error").asText("").isEmpty();
    return response.isSuccess()
        ? hasError && !bodyOf(response).has("access_token")
        : response.status() == 400
            || (hasError && response.status() < 429 && response.status() != 401);
  }

  private static OutboundResponse postOnce(
      HttpCallScope http, OAuthTokenRequest request, String endpoint, TokenForm grant)
      throws CallException {
    TokenForm form = request.authenticate(grant, endpoint, http.now());
    var headers = new HashMap<>(Maps.transformValues(form.headers(), it -> List.of(it)));
    headers.put("Accept", List.of("application/json"));
    ByteString body = ByteString.fromString(form.body());
    if (request.usesJsonEncoding()) {
      headers.put("Content-Type", List.of("application/json"));
      body = HttpRequestEncoder.json(toJson(form));
    }
    var uri = HttpRequestEncoder.uri(endpoint, Json.object());
    return http.send(new OutboundRequest("POST", uri, headers, Optional.of(body), false));
  }

  /** Reads a token endpoint's response. */
  static OAuthToken readToken(
      HttpCallScope http, OAuthTokenRequest request, String endpoint, OutboundResponse response)
      throws CallException {
    if (!response.isSuccess()) {
      var uri = URI.create(endpoint);
      throw errorResponse(http, "The token endpoint " + uri.getHost() + uri.getPath(), response);
    }
    JsonNode body = ResponseBodyParser.json(response, OutcomeClassifier.READ);
    var token = body.path("access_token").asText("");
    if (token.isEmpty()) {
      // Slack and GitHub send their errors with status 200.
      var error =
          IssuerError.describe(
              body.path("error").asText(), body.path("error_description").asText());
      throw CallException.unauthenticated(
          error.isEmpty()
              ? "The token endpoint responded without an access_token."
              : "The token endpoint answered with the error \"" + error + "\".");
    }
    var type = body.path("token_type").asText("Bearer");
    // Apigee writes BearerToken, and Slack names the holder of its bearer tokens here.
    if (!type.matches("(?i)bearer|bearertoken|n_a|user|bot")) {
      throw CallException.unauthenticated(
          "The token endpoint returned a token of type '" + type + "', which is not supported.");
    }
    if (!request.issuers().isEmpty()) {
      var issuer = claimsOf(token).path("iss").asText("");
      if (request.issuers().stream().noneMatch(it -> isSameIssuer(it, issuer))) {
        throw CallException.unauthenticated(
            issuer.isEmpty()
                ? "The token does not state its issuer, so it cannot be checked against 'issuers'."
                : "The token is from the issuer '" + issuer + "', which is not one of 'issuers'.");
      }
    }
    var refresh = body.path("refresh_token").asText("");
    return new OAuthToken(
        token,
        body.path("expires_in").isNumber() || body.path("expires_in").isTextual()
            ? Optional.of(http.now().plusSeconds(Math.max(0, body.path("expires_in").asLong(0))))
            : Optional.empty(),
        refresh.isEmpty() ? Optional.empty() : Optional.of(refresh),
        Optional.ofNullable(body.path("id_token").textValue()),
        Optional.ofNullable(body.path("scope").textValue()));
  }

  /** Returns the claims of a JWT that came straight from its issuer. Other tokens have none. */
  static JsonNode claimsOf(String token) {
    var parts = token.split("\\.", -1);
    try {
      return parts.length == 3
          ? UntrustedJson.READER.readTree(Base64.getUrlDecoder().decode(parts[1]))
          : Json.object();
    } catch (IllegalArgumentException | IOException _) {
      return Json.object();
    }
  }

  /** Returns the JSON in a response, or an empty object if it has none. */
  static JsonNode bodyOf(OutboundResponse response) {
    return UntrustedJson.parse(response.text()).orElseGet(Json::object);
  }

  static boolean isSameIssuer(String one, String other) {
    return one.replaceAll("/+$", "").equals(other.replaceAll("/+$", ""));
  }

  /**
   * Builds the error from the endpoint's response (RFC 6749, section 5.2). It includes nothing from
   * the request.
   */
  static CallException errorResponse(HttpCallScope http, String source, OutboundResponse response) {
    var detail = "%s answered %d: %s".formatted(source, response.status(), response.excerpt());
    return response.status() >= 500 || response.status() == 429
        ? CallException.failed(
            "communication", response.status(), detail, RetryAfterHeader.of(response, http.now()))
        : CallException.failed("authentication", 401, detail);
  }

  private static ObjectNode toJson(TokenForm form) {
    var object = Json.object();
    ImmutableListMultimap.copyOf(form.fields())
        .asMap()
        .forEach(
            (name, all) ->
                object.set(name, Json.tree(all.size() > 1 ? all : all.iterator().next())));
    return object;
  }
}
