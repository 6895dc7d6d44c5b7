package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.http.ClientCertificate;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Converts the DSL's authentication policies into request authorizations. All expressions in a
 * policy except secrets are already evaluated.
 *
 * @param server the address of the MCP server for which tokens are requested, or else empty
 */
public record AuthorizationResolver(OAuthTokenCache tokens, String server) {
  public AuthorizationResolver(OAuthTokenCache tokens) {
    this(tokens, "");
  }

  /** Returns a resolver whose token requests name an MCP server, without its query (RFC 8707). */
  public AuthorizationResolver forMcpServer(String url) {
    return new AuthorizationResolver(tokens, url.replaceFirst("[?#].*", ""));
  }

  /** Resolves the fields {@code authentication} and {@code tls} of a workflow's endpoint. */
  public RequestAuthorization resolveEndpoint(JsonNode endpoint, String tenant, SecretMasker masker)
      throws CallException {
    var scheme = resolve(endpoint.path("authentication"), tenant, masker);
    var secret = UpstreamAccess.of(endpoint).certificateSecret();
    if (endpoint.hasNonNull("tls") && secret.isEmpty()) {
      throw CallException.invalid("/tls: must be {use: SECRET}");
    }
    return new BoundAuthorization(scheme, ClientCertificate.load(masker.store(), secret), masker);
  }

  /**
   * Resolves the same fields of a stored definition, for one request.
   *
   * @param personal the caller's own account, if the upstream takes one
   */
  public RequestAuthorization resolve(
      UpstreamAccess access, String tenant, SecretStore secrets, Optional<UserCredential> personal)
      throws CallException {
    var masker = SecretMasker.empty(secrets);
    var policy = access.sharedPolicy().orElseGet(MissingNode::getInstance);
    var scheme = personal.isPresent() ? personal.get() : resolve(policy, tenant, masker);
    var certificate = ClientCertificate.load(secrets, access.certificateSecret());
    return new BoundAuthorization(scheme, certificate, masker);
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
      case "bearer" -> new StaticAuthorization("Bearer", requiredText(options, "token").strip());
      case "digest" ->
          new DigestAuthorization(
              requiredText(options, "username"),
              new SecretValue(requiredText(options, "password")),
              new AtomicBoolean());
      case "oauth2", "oidc" -> {
        var request = OAuthTokenRequest.parse(options, scheme.equals("oidc"), server);
        yield new OAuthAuthorization(tokens, request, tenant, masker, new AtomicBoolean());
      }
      default ->
          throw CallException.invalid(
              "/authentication: the scheme '%s' is not supported. Use basic, bearer, digest, oauth2 or oidc."
                  .formatted(scheme));
    };
  }

  private static RequestAuthorization basic(JsonNode options, SecretMasker masker)
      throws CallException {
    // A secret that is one text has the form USER:PASSWORD.
    var pair = options.path("").asText().strip();
    if (pair.contains(":")) {
      masker.addUnreferencedValue(pair.substring(pair.indexOf(':') + 1), "basic");
    } else {
      pair = requiredText(options, "username") + ":" + requiredText(options, "password");
    }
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
    var fields = masker.fields(secret);
    masker.addFields(secret, fields);
    for (var field : fields.entrySet()) {
      var name = field.getKey().isEmpty() && scheme.equals("bearer") ? "token" : field.getKey();
      String value = field.getValue();
      // Some options, such as the client, are JSON themselves.
      var nested = UntrustedJson.parse(value).filter(JsonNode::isContainerNode);
      resolved.set(name, nested.orElse(TextNode.valueOf(value)));
    }
    masker.addUnreferencedValue(resolved.at("/client/secret").asText(), secret + ".client");
    return resolved;
  }

  private static String requiredText(JsonNode options, String name) throws CallException {
    var value = options.path(name);
    if (!value.isValueNode() || value.isNull() || value.asText().isEmpty()) {
      String detail = "The authentication needs '" + name + "', which is missing or empty.";
      throw CallException.failed("configuration", 400, detail);
    }
    return value.asText();
  }

  /** Adds the client certificate to a scheme, and keeps both to the origins of their secrets. */
  private record BoundAuthorization(
      RequestAuthorization scheme, Optional<ClientCertificate> certificate, SecretMasker masker)
      implements RequestAuthorization {
    @Override
    public OutboundRequest apply(HttpCallScope http, OutboundRequest request) throws CallException {
      if (!scheme.equals(NONE)) {
        masker.requireOrigin(request.uri());
      }
      return scheme.apply(
          forTokens(http),
          certificate.isEmpty()
              ? request
              : request.presenting(certificate.get().requireFor(request.uri())));
    }

    @Override
    public Optional<OutboundRequest> retryAfterUnauthorized(
        HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
        throws CallException {
      return scheme.retryAfterUnauthorized(forTokens(http), rejected, response);
    }

    @Override
    public Optional<String> parameter(HttpCallScope http) throws CallException {
      return scheme.parameter(forTokens(http));
    }

    @Override
    public void checkRefusal(OutboundRequest rejected, OutboundResponse response)
        throws CallException {
      scheme.checkRefusal(rejected, response);
    }

    @Override
    public SecretMasker addTo(SecretMasker other) {
      return scheme.addTo(other).addAll(masker);
    }

    private HttpCallScope forTokens(HttpCallScope http) {
      return http.boundBy(masker).offering(certificate);
    }
  }

  /**
   * Sends the same header with every request, for Basic (RFC 7617) and Bearer (RFC 6750)
   * authentication.
   */
  private record StaticAuthorization(String scheme, String value) implements RequestAuthorization {
    @Override
    public OutboundRequest apply(HttpCallScope http, OutboundRequest request) {
      return request.withHeader("Authorization", scheme + " " + value);
    }

    @Override
    public Optional<String> parameter(HttpCallScope http) {
      return Optional.of(value);
    }

    @Override
    public String toString() {
      return scheme + " ***";
    }
  }

  /**
   * OAuth 2 and OpenID Connect authorization. It uses this node's cached token and renews it once
   * if the server rejects it.
   */
  private record OAuthAuthorization(
      OAuthTokenCache tokenCache,
      OAuthTokenRequest tokenRequest,
      String tenant,
      SecretMasker masker,
      AtomicBoolean renewed)
      implements RequestAuthorization {

    @Override
    public OutboundRequest apply(HttpCallScope http, OutboundRequest request) throws CallException {
      return request.withHeader("Authorization", "Bearer " + token(http, Optional.empty()));
    }

    @Override
    public Optional<OutboundRequest> retryAfterUnauthorized(
        HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
        throws CallException {
      if (renewed.getAndSet(true)) {
        return Optional.empty();
      }

      var header = rejected.headers().getOrDefault("Authorization", java.util.List.of());
      var rejectedToken = String.join("", header).replaceFirst("^Bearer ", "");
      var fresh = token(http, Optional.of(rejectedToken));
      return Optional.of(rejected.withHeader("Authorization", "Bearer " + fresh));
    }

    @Override
    public Optional<String> parameter(HttpCallScope http) throws CallException {
      return Optional.of(token(http, Optional.empty()));
    }

    private String token(HttpCallScope http, Optional<String> rejected) throws CallException {
      try {
        String token = tokenCache.get(http, tenant, tokenRequest, rejected);
        masker.addSensitiveValue(token, "token");
        return token;
      } catch (CallException e) {
        throw new CallException(masker.mask(e.outcome()));
      }
    }
  }

  /** Digest authentication (RFC 7616). The password itself is never sent. */
  private record DigestAuthorization(String username, SecretValue password, AtomicBoolean answered)
      implements RequestAuthorization {

    /** Returns the request unchanged, because a digest requires a challenge from the server. */
    @Override
    public OutboundRequest apply(HttpCallScope http, OutboundRequest request) {
      return request;
    }

    @Override
    public Optional<OutboundRequest> retryAfterUnauthorized(
        HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
        throws CallException {
      var challenges = AuthChallenge.parseAll(response.headers().allValues("www-authenticate"));
      // The server lists its challenges in order of preference.
      var challenge = challenges.stream().filter(DigestAuthResponse::supports).findFirst();
      if (challenge.isEmpty()) {
        String detail =
            "The server asks for "
                + String.join(", ", challenges.stream().map(AuthChallenge::scheme).toList())
                + " and not for a supported digest (MD5, SHA-256 or SHA-512-256).";
        throw CallException.failed("authentication", 401, detail);
      }
      boolean stale =
          challenge.get().parameter("stale").filter("true"::equalsIgnoreCase).isPresent();
      if (answered.getAndSet(true) && !stale) {
        return Optional.empty();
      }

      String nonce = UUID.randomUUID().toString().replace("-", "");
      var value =
          new DigestAuthResponse(challenge.get(), username, password.text(), nonce)
              .header(rejected);
      return Optional.of(rejected.withHeader("Authorization", value));
    }
  }
}
