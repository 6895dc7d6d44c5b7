package io.signalbox.http.oauth;

import com.google.common.collect.Sets;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.GrantType;
import com.nimbusds.oauth2.sdk.JWTBearerGrant;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseMode;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.PlainClientSecret;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.client.ClientInformation;
import com.nimbusds.oauth2.sdk.client.ClientMetadata;
import com.nimbusds.oauth2.sdk.client.RegistrationError;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.token.BearerAccessToken;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.token.Tokens;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.ClientGrants;
import io.signalbox.protocol.access.ClientGrants.Request;
import io.signalbox.protocol.access.ClientGrants.TokenResult;
import java.net.URI;
import java.text.ParseException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes that an MCP client calls itself: discovery, registration, tokens and revocation. */
public record AuthorizationServerRoutes(McpResourceMetadata resources, ClientGrants grants) {
  /** The well-known path of the authorization server's metadata (RFC 8414). */
  public static final String METADATA_PATH = "/.well-known/oauth-authorization-server";

  private static final List<GrantType> GRANT_TYPES =
      List.of(GrantType.AUTHORIZATION_CODE, GrantType.REFRESH_TOKEN, GrantType.JWT_BEARER);
  private static final List<ClientAuthenticationMethod> METHODS =
      List.of(
          ClientAuthenticationMethod.NONE,
          ClientAuthenticationMethod.CLIENT_SECRET_BASIC,
          ClientAuthenticationMethod.CLIENT_SECRET_POST);

  public List<HttpEndpoint> endpoints() {

    return List.of(
        HttpEndpoint.get(METADATA_PATH, handler(this::describe)).unauthenticated(),
        HttpEndpoint.post("/oauth/register", Urgency.ORDINARY, handler(this::register))
            .unauthenticated(),
        HttpEndpoint.post("/oauth/token", Urgency.ORDINARY, handler(this::issueTokens))
            .unauthenticated(),
        HttpEndpoint.post("/oauth/revoke", Urgency.URGENT, handler(this::revoke))
            .unauthenticated());
  }

  private Function<ApiCall, ApiResponse> handler(Function<ApiCall, ApiResponse> route) {
    return resources.whileIssuing(call -> OAuthHttpAdapter.respond(() -> route.apply(call)));
  }

  private ApiResponse describe(ApiCall call) {
    String issuer = resources.issuer(call);
    var metadata = new AuthorizationServerMetadata(new Issuer(issuer));
    metadata.setAuthorizationEndpointURI(URI.create(issuer + "/oauth/authorize"));
    metadata.setRegistrationEndpointURI(URI.create(issuer + "/oauth/register"));
    metadata.setTokenEndpointURI(URI.create(issuer + "/oauth/token"));
    metadata.setRevocationEndpointURI(URI.create(issuer + "/oauth/revoke"));
    metadata.setScopes(resources.scope());
    metadata.setResponseTypes(List.of(ResponseType.CODE));
    metadata.setResponseModes(List.of(ResponseMode.QUERY));
    metadata.setGrantTypes(GRANT_TYPES);
    metadata.setCodeChallengeMethods(List.of(CodeChallengeMethod.S256));
    metadata.setTokenEndpointAuthMethods(METHODS);
    metadata.setRevocationEndpointAuthMethods(METHODS);
    metadata.setSupportsAuthorizationResponseIssuerParam(true);
    metadata.setCustomParameter(
        "authorization_grant_profiles_supported",
        List.of("urn:ietf:params:oauth:grant-profile:id-jag"));
    // A client that is offered documents does not register, even if its document is out of reach.
    metadata.setCustomParameter(
        "client_id_metadata_document_supported",
        resources.origins().settings().advertisesClientDocuments());
    return ApiResponse.rawJson(200, metadata.toJSONObject());
  }

  private ApiResponse register(ApiCall call) {
    ClientMetadata metadata =
        SignInClient.parseMetadata(
            OAuthHttpAdapter.body(call), RegistrationError.INVALID_CLIENT_METADATA);
    ClientAuthenticationMethod method =
        Objects.requireNonNullElse(
            metadata.getTokenEndpointAuthMethod(), ClientAuthenticationMethod.getDefault());
    if (!METHODS.contains(method)) {
      throw new OAuthException(
          RegistrationError.INVALID_CLIENT_METADATA,
          "The token_endpoint_auth_method must be one of " + METHODS + ".");
    }
    boolean isPublic = method.equals(ClientAuthenticationMethod.NONE);
    Optional<Secret> secret = isPublic ? Optional.empty() : Optional.of(new Secret());
    SignInClient client = SignInClient.register(metadata, secret);
    metadata.applyDefaults();
    ClientMetadata accepted = new ClientMetadata();
    accepted.setName(client.name());
    accepted.setRedirectionURIs(new LinkedHashSet<>(client.redirectUris()));
    accepted.setTokenEndpointAuthMethod(method);
    accepted.setGrantTypes(Sets.filter(metadata.getGrantTypes(), GRANT_TYPES::contains));
    accepted.setResponseTypes(Set.of(ResponseType.CODE));
    accepted.setScope(resources.scope());
    var answer =
        new ClientInformation(new ClientID(client.id()), null, accepted, secret.orElse(null));
    return ApiResponse.rawJson(201, answer.toJSONObject());
  }

  /** Any holder of a token may revoke it, and an unknown token is no error (RFC 7009). */
  private ApiResponse revoke(ApiCall call) {
    HTTPRequest http = OAuthHttpAdapter.request(call, resources.issuer(call));
    TokenRevocationRequest request =
        OAuthException.parse(OAuth2Error.INVALID_REQUEST, () -> TokenRevocationRequest.parse(http));
    grants.revokeToken(request.getToken().getValue());
    return ApiResponse.rawJson(200, Map.of());
  }

  /** Authenticates a client, and exchanges its code, refresh token or assertion for tokens. */
  private ApiResponse issueTokens(ApiCall call) {
    HTTPRequest http = OAuthHttpAdapter.request(call, resources.issuer(call));
    TokenRequest request =
        OAuthException.parse(OAuth2Error.INVALID_REQUEST, () -> TokenRequest.parse(http));
    String client = authenticate(request);
    Optional<String> resource = resources.findPath(call, request.getResources());
    Predicate<Request> isOwn =
        it -> it.clientId().equals(client) && resource.map(it.resource()::equals).orElse(true);
    TokenResult result =
        switch (request.getAuthorizationGrant()) {
          case AuthorizationCodeGrant code ->
              grants.redeem(
                  code.getAuthorizationCode().getValue(),
                  isOwn.and(it -> proves(code, it.callback().orElseThrow())));
          case RefreshTokenGrant it -> grants.refresh(it.getRefreshToken().getValue(), isOwn);
          case JWTBearerGrant it when request.getClientAuthentication() != null ->
              redeemAssertion(call, it, SignInClient.registered(client), resource);
          case JWTBearerGrant _ ->
              throw new OAuthException(
                  OAuth2Error.UNAUTHORIZED_CLIENT,
                  "Only a client with a secret may present an assertion.");
          default ->
              throw new OAuthException(
                  OAuth2Error.UNSUPPORTED_GRANT_TYPE,
                  "Send an authorization code, a refresh token or an ID-JAG.");
        };
    return switch (result) {
      case ClientGrants.Declined(String reason) ->
          throw new OAuthException(OAuth2Error.INVALID_GRANT, reason);
      case ClientGrants.Issued issued -> ApiResponse.rawJson(200, tokens(issued).toJSONObject());
    };
  }

  /** Returns the client's id. A client must present a secret exactly if it has one. */
  private static String authenticate(TokenRequest request) {
    ClientAuthentication presented = request.getClientAuthentication();
    String id =
        Objects.toString(presented == null ? request.getClientID() : presented.getClientID(), "");
    boolean hasDocument = SignInClient.documentAddress(id).isPresent();
    Optional<String> hash =
        hasDocument ? Optional.empty() : SignInClient.registered(id).secretHash();
    boolean isAuthentic =
        presented instanceof PlainClientSecret it
            ? hash.equals(Optional.of(Sha256.hex(it.getClientSecret().getValue())))
            : presented == null && hash.isEmpty();
    if (!isAuthentic) {
      throw new OAuthException(
          OAuth2Error.INVALID_CLIENT, "The client's secret is missing or wrong.");
    }
    return id;
  }

  private static boolean proves(AuthorizationCodeGrant code, ClientGrants.Callback callback) {
    return code.getCodeVerifier() != null
        && CodeChallenge.compute(CodeChallengeMethod.S256, code.getCodeVerifier())
            .getValue()
            .equals(callback.challenge())
        && (code.getRedirectionURI() == null
            || code.getRedirectionURI().toString().equals(callback.redirectUri()));
  }

  /** The resource is read before the signature is verified, which then covers it. */
  private TokenResult redeemAssertion(
      ApiCall call, JWTBearerGrant grant, SignInClient client, Optional<String> requested) {
    Optional<String> asserted = assertedResource(call, grant);
    if (asserted.isEmpty() || (requested.isPresent() && !requested.equals(asserted))) {
      return new ClientGrants.Declined("The assertion's resource must be the MCP endpoint.");
    }
    Request request = new Request(client.id(), client.name(), asserted.get(), Optional.empty());
    return grants.redeemAssertion(grant.getAssertion(), resources.issuer(call), request);
  }

  private Optional<String> assertedResource(ApiCall call, JWTBearerGrant grant) {
    try {
      URI claim = SignedJWT.parse(grant.getAssertion()).getJWTClaimsSet().getURIClaim("resource");
      return resources.findPath(call, Stream.ofNullable(claim).toList());
    } catch (ParseException | OAuthException _) {
      return Optional.empty();
    }
  }

  private Tokens tokens(ClientGrants.Issued issued) {
    return new Tokens(
        new BearerAccessToken(
            issued.access().text(), issued.lifetime().toSeconds(), resources.scope()),
        issued.refresh().map(it -> new RefreshToken(it.text())).orElse(null));
  }

  /** Converts between the gateway's requests and responses and those of the OAuth library. */
  private static final class OAuthHttpAdapter {
    private static final int MAX_BODY_BYTES = 64 * 1024;

    static String body(ApiCall call) {
      if (call.body().size() > MAX_BODY_BYTES) {
        throw new OAuthException(
            OAuth2Error.INVALID_REQUEST, "The body may have at most " + MAX_BODY_BYTES + " bytes.");
      }
      return call.body().utf8String();
    }

    static HTTPRequest request(ApiCall call, String issuer) {
      HTTPRequest request =
          new HTTPRequest(HTTPRequest.Method.POST, URI.create(issuer + call.endpoint().pattern()));
      request.setHeader("Content-Type", call.mediaType());
      call.header("Authorization").ifPresent(request::setAuthorization);
      request.setBody(body(call));
      return request;
    }

    /**
     * Answers with OAuth's error document instead of a problem, because clients act on its code.
     */
    static ApiResponse respond(Supplier<ApiResponse> handler) {
      try {
        return handler.get();
      } catch (OAuthException e) {
        return e.error().equals(OAuth2Error.INVALID_CLIENT)
            ? ApiResponse.rawJson(401, e.error().toJSONObject())
                .withHeaders(Map.of("WWW-Authenticate", "Basic realm=\"signalbox\""))
            : ApiResponse.rawJson(400, e.error().toJSONObject());
      } catch (RefusalException e) {
        String reason = ProblemMapper.toProblem(e).detail();
        return ApiResponse.rawJson(
                503, Map.of("error", "temporarily_unavailable", "error_description", reason))
            .withHeaders(Map.of("Retry-After", "2"));
      }
    }
  }
}
