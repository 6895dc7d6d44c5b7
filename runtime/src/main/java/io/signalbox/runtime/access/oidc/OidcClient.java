package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.IssuerDialect;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.OutboundLock;
import io.signalbox.runtime.access.oidc.OidcIssuer.Client;
import io.signalbox.text.oauth.TokenForm;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements single sign-on at one issuer with OpenID Connect (authorization code flow with PKCE).
 * The browser holds the state of a sign-in. Methods block while they call the issuer.
 */
final class OidcClient {
  private static final Logger log = LoggerFactory.getLogger(OidcClient.class);

  private final OidcIssuer issuer;
  private final Client client;
  private final OidcDiscovery discovery;
  private final OidcTokenVerifier tokenVerifier;
  private final OidcTokenVerifier logoutVerifier;

  OidcClient(
      OidcIssuer issuer,
      Client client,
      TokenSettings settings,
      OutboundClient http,
      InstantSource clock) {
    this.issuer = issuer;
    this.client = client;
    this.discovery = new OidcDiscovery(issuer, settings, http);
    // An ID token's audience is the client, regardless of the audiences of the issuer's other
    // tokens.
    OidcIssuer forClient = issuer.withAudiences(Set.of(client.id()));
    this.tokenVerifier = new OidcTokenVerifier(forClient, settings, http, clock);
    this.logoutVerifier = new OidcTokenVerifier(forClient, settings, http, clock, "logout+jwt");
  }

  Client client() {
    return client;
  }

  /**
   * Returns the URL to which the browser is redirected.
   *
   * @param isOffline whether the sign-in needs a refresh token
   */
  URI authorizationUri(
      String redirectUri, String state, String nonce, String verifier, boolean isOffline)
      throws IOException {
    Map<String, String> query = new LinkedHashMap<>();
    query.put("response_type", "code");
    query.put("client_id", client.id());
    query.put("redirect_uri", redirectUri);
    query.put("scope", String.join(" ", client.scopes()));
    query.put("state", state);
    query.put("nonce", nonce);
    query.put("code_challenge", challenge(verifier));
    query.put("code_challenge_method", "S256");
    JsonNode metadata = discovery.document();
    if (isOffline) {
      query.putAll(IssuerDialect.of(metadata).offlineParameters(client.scopes()));
    }
    URI endpoint = discovery.endpoint(metadata, "authorization_endpoint");
    return URI.create(endpoint + (endpoint.getRawQuery() == null ? "?" : "&") + encodeForm(query));
  }

  /**
   * Exchanges an authorization code for an ID token and verifies it.
   *
   * @return the verified claims, which need no signature from now on
   */
  IssuerTokens exchangeCode(String redirectUri, String code, String nonce, String verifier)
      throws IOException, TokenRejectedException, KeySourceException {
    JsonNode metadata = discovery.document();
    JsonNode response =
        requestTokens(metadata, TokenForm.authorizationCode(code, redirectUri, verifier));
    JsonNode claims = tokenVerifier.claims(parseIdToken(response.path("id_token").asText()));
    byte[] claimed = claims.path("nonce").asText().getBytes(StandardCharsets.UTF_8);
    if (!MessageDigest.isEqual(claimed, nonce.getBytes(StandardCharsets.UTF_8))) {
      throw new TokenRejectedException("nonce", "it was issued for another sign-in");
    }
    return new IssuerTokens(addUserInfo(metadata, response, claims), refreshToken(response));
  }

  /** Asks about a person again. Claims or a token that the issuer does not send stay the same. */
  IssuerTokens refresh(JsonNode known, SecretValue token)
      throws IOException, TokenRejectedException, KeySourceException {
    JsonNode metadata = discovery.document();
    JsonNode response;
    try {
      // The issuer may replace the token, which a copy of the database shares with its original.
      OutboundLock.requireOpen();
      // Entra ID does not remember the scopes of a grant.
      boolean needsScopes = IssuerDialect.of(metadata) == IssuerDialect.ENTRA;
      TokenForm form = TokenForm.refresh(token.text());
      response = requestTokens(metadata, needsScopes ? form.withScopes(client.scopes()) : form);
    } catch (OidcDiscovery.RefusedException e) {
      throw e.endsGrant() ? e : new IOException(e.getMessage());
    }
    JsonNode claims =
        response.hasNonNull("id_token")
            ? tokenVerifier.claims(parseIdToken(response.path("id_token").asText()))
            : known;
    if (!claims.path("sub").equals(known.path("sub"))) {
      throw new TokenRejectedException("principal", "it was issued for another person");
    }
    Optional<SecretValue> next = refreshToken(response).or(() -> Optional.of(token));
    try {
      return new IssuerTokens(addUserInfo(metadata, response, claims), next);
    } catch (IOException e) {
      // The issuer may have replaced the refresh token, so a failure would end the sign-in.
      log.warn("The earlier claims stay until the next renewal: {}", e.getMessage());
      return new IssuerTokens(known, next);
    }
  }

  /**
   * Adds the mapped claims that an ID token lacks from the userinfo endpoint, where Okta serves the
   * groups. An outage fails, because the person would otherwise lose teams and roles.
   */
  private JsonNode addUserInfo(JsonNode metadata, JsonNode tokens, JsonNode claims)
      throws IOException, TokenRejectedException {
    String accessToken = tokens.path("access_token").asText();
    // Entra ID and Google serve nothing there that their ID tokens lack.
    if (!OidcClaimMapper.lacksMappedClaim(issuer, claims)
        || !metadata.hasNonNull("userinfo_endpoint")
        || !accessToken.matches("[!-~]+")
        || IssuerDialect.of(metadata) != IssuerDialect.STANDARD) {
      return claims;
    }
    String body;
    try {
      var request = HttpRequest.newBuilder(discovery.endpoint(metadata, "userinfo_endpoint"));
      body = discovery.send(request.header("Authorization", "Bearer " + accessToken));
    } catch (OidcDiscovery.StatusException e) {
      if (e.isTemporary()) {
        throw e;
      }
      log.warn("Only the ID token is used, because userinfo was refused: {}", e.getMessage());
      return claims;
    }
    if (!body.stripLeading().startsWith("{")) {
      log.warn("Only the ID token is used, because {} signs its userinfo.", issuer.name());
      return claims;
    }
    ObjectNode all = (ObjectNode) OidcDiscovery.parseJson(body, URI.create(issuer.name()));
    if (!all.has("sub")) {
      throw new IOException("the userinfo of " + issuer.name() + " names no person");
    }
    if (!all.path("sub").equals(claims.path("sub"))) {
      throw new TokenRejectedException("principal", "the issuer's userinfo names another person");
    }
    return all.setAll((ObjectNode) claims);
  }

  private static Optional<SecretValue> refreshToken(JsonNode response) {
    return Optional.ofNullable(response.path("refresh_token").textValue()).map(SecretValue::new);
  }

  /** Verifies an identity assertion (ID-JAG) and returns its claims. */
  JsonNode verifyAssertion(SignedJWT token, String audience)
      throws TokenRejectedException, KeySourceException {
    return tokenVerifier.assertionClaims(token, audience);
  }

  private JsonNode requestTokens(JsonNode metadata, TokenForm grant) throws IOException {
    TokenForm form =
        client.secret().isEmpty()
            ? grant.with("client_id", client.id())
            : grant.withBasicClient(client.id(), client.secret());
    URI endpoint = discovery.endpoint(metadata, "token_endpoint");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(endpoint).POST(HttpRequest.BodyPublishers.ofString(form.body()));
    form.headers().forEach(request::header);
    JsonNode response = OidcDiscovery.parseJson(discovery.send(request), endpoint);
    // Slack sends its errors with status 200.
    String error = response.path("error").asText("");
    if (!error.isEmpty()) {
      throw new OidcDiscovery.RefusedException(200, error, IssuerError.describe(error, ""));
    }
    return response;
  }

  /** Verifies a token of OpenID Connect Back-Channel Logout and returns its claims. */
  JsonNode verifyLogout(SignedJWT token) throws TokenRejectedException, KeySourceException {
    JsonNode claims = logoutVerifier.claims(token);
    if (!OidcClaimMapper.isLogout(claims)
        || claims.has("nonce")
        || (claims.path("sid").asText() + claims.path("sub").asText()).isEmpty()) {
      throw new TokenRejectedException("type", "it is not a logout token");
    }
    return claims;
  }

  /** Returns the principal for the claims under the current mapping. */
  Principal principal(JsonNode claims) throws TokenRejectedException {
    return OidcClaimMapper.principal(issuer, claims);
  }

  private static SignedJWT parseIdToken(String token) throws TokenRejectedException {
    try {
      return SignedJWT.parse(token);
    } catch (ParseException malformed) {
      throw new TokenRejectedException("unreadable", "the issuer's ID token cannot be read");
    }
  }

  private static String challenge(String verifier) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Sha256.of(verifier));
  }

  private static String encodeForm(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
  }
}
