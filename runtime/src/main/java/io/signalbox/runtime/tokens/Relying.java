package io.signalbox.runtime.tokens;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.tokens.Issuer.Client;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Implements single sign-on at one issuer with OpenID Connect (authorization code flow with PKCE).
 * The browser holds the state of a sign-in. Methods block while they call the issuer.
 */
final class Relying {
  private final Issuer issuer;
  private final Client client;
  private final Discovery discovery;
  private final Trusted trusted;

  Relying(
      Issuer issuer, Client client, TokenSettings settings, HttpClient http, InstantSource clock) {
    this.issuer = issuer;
    this.client = client;
    this.discovery = new Discovery(issuer, settings, http);
    // An ID token's audience is the client, regardless of the audiences of the issuer's other
    // tokens.
    this.trusted = new Trusted(issuer.meantFor(Set.of(client.id())), settings, http, clock);
  }

  Client client() {
    return client;
  }

  /** Returns the URL to which the browser is redirected. */
  URI lead(String back, String state, String nonce, String verifier) throws IOException {
    Map<String, String> query = new LinkedHashMap<>();
    query.put("response_type", "code");
    query.put("client_id", client.id());
    query.put("redirect_uri", back);
    query.put("scope", String.join(" ", client.scopes()));
    query.put("state", state);
    query.put("nonce", nonce);
    query.put("code_challenge", challenge(verifier));
    query.put("code_challenge_method", "S256");
    URI at = discovery.place("authorization_endpoint");
    return URI.create(at + (at.getRawQuery() == null ? "?" : "&") + form(query));
  }

  /**
   * Exchanges an authorization code for an ID token and verifies it.
   *
   * @return the verified claims, which need no signature from now on
   */
  JsonNode claims(String back, String code, String nonce, String verifier)
      throws IOException, Untrusted, KeySourceException {
    Map<String, String> form = new LinkedHashMap<>();
    form.put("grant_type", "authorization_code");
    form.put("code", code);
    form.put("redirect_uri", back);
    form.put("code_verifier", verifier);
    URI at = discovery.place("token_endpoint");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(at).header("Content-Type", "application/x-www-form-urlencoded");
    if (client.secret().isEmpty()) {
      form.put("client_id", client.id());
    } else {
      request.header("Authorization", "Basic " + basic());
    }
    JsonNode answer =
        Discovery.json(
            discovery.body(request.POST(HttpRequest.BodyPublishers.ofString(form(form)))), at);
    JsonNode claims = trusted.claims(signed(answer.path("id_token").asText()));
    if (!same(claims.path("nonce").asText(), nonce)) {
      throw new Untrusted("nonce", "it was issued for another sign-in");
    }
    return claims;
  }

  /** Returns the principal for the claims under the current mapping. */
  Principal principal(JsonNode claims) throws Untrusted {
    return ClaimReading.principal(issuer, claims);
  }

  private static SignedJWT signed(String token) throws Untrusted {
    try {
      return SignedJWT.parse(token);
    } catch (ParseException none) {
      throw new Untrusted("unreadable", "the issuer's ID token cannot be read");
    }
  }

  /** Both parts are form-encoded before they are joined (RFC 6749, section 2.3.1). */
  private String basic() {
    return Base64.getEncoder()
        .encodeToString(
            (encoded(client.id()) + ":" + encoded(client.secret()))
                .getBytes(StandardCharsets.UTF_8));
  }

  private static String challenge(String verifier) {
    try {
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(
              MessageDigest.getInstance("SHA-256")
                  .digest(verifier.getBytes(StandardCharsets.US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }

  private static boolean same(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(it -> it.getKey() + "=" + encoded(it.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
