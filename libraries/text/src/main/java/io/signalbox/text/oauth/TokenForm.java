package io.signalbox.text.oauth;

import com.nimbusds.oauth2.sdk.GrantType;
import com.nimbusds.oauth2.sdk.auth.JWTAuthentication;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request to a token endpoint (RFC 6749): a grant and the client's authentication. Every feature
 * builds its request here, and sends it under its own egress rules.
 *
 * @param fields in the order in which they are sent; a name may occur more than once
 * @param authorization the header with which the client authenticates, if it uses one
 * @param implied the names of the fields that no setting asked for, and that some issuers refuse
 */
public record TokenForm(
    List<Map.Entry<String, String>> fields, Optional<String> authorization, Set<String> implied) {
  private static final TokenForm EMPTY = new TokenForm(List.of(), Optional.empty(), Set.of());
  private static final Set<String> CONFIDENTIAL =
      Set.of(
          "code",
          "refresh_token",
          "subject_token",
          "assertion",
          "token",
          "password",
          "client_secret",
          "client_assertion");

  public TokenForm {
    fields = List.copyOf(fields);
    implied = Set.copyOf(implied);
  }

  private static TokenForm of(GrantType grant) {
    return EMPTY.with("grant_type", grant.getValue());
  }

  public static TokenForm clientCredentials() {
    return of(GrantType.CLIENT_CREDENTIALS);
  }

  public static TokenForm password(String username, String password) {
    return of(GrantType.PASSWORD).with("username", username).with("password", password);
  }

  public static TokenForm refresh(String refreshToken) {
    return of(GrantType.REFRESH_TOKEN).with("refresh_token", refreshToken);
  }

  /** Redeems a code with its PKCE verifier (RFC 7636). */
  public static TokenForm authorizationCode(String code, String redirectUri, String verifier) {
    var form = of(GrantType.AUTHORIZATION_CODE).with("code", code);
    return form.with("redirect_uri", redirectUri).with("code_verifier", verifier);
  }

  /** Presents a signed assertion (RFC 7523). */
  public static TokenForm assertion(String jwt) {
    return of(GrantType.JWT_BEARER).with("assertion", jwt);
  }

  /** Exchanges one token for another (RFC 8693). */
  public static TokenForm exchange(String token, String type) {
    return of(GrantType.TOKEN_EXCHANGE)
        .with("subject_token", token)
        .with("subject_token_type", type);
  }

  /** Revokes a token (RFC 7009). */
  public static TokenForm revocation(String token, String typeHint) {
    return EMPTY.with("token", token).with("token_type_hint", typeHint);
  }

  /** Returns a copy with a further field. */
  public TokenForm with(String name, String value) {
    return new TokenForm(
        Stream.concat(fields.stream(), Stream.of(Map.entry(name, value))).toList(),
        authorization,
        implied);
  }

  /** Returns a copy with a further field, unless its value is empty. */
  public TokenForm withOptional(String name, String value) {
    return value.isEmpty() ? this : with(name, value);
  }

  /** Returns a copy that repeats a field for each value. */
  public TokenForm withEach(String name, List<String> values) {
    TokenForm form = this;
    for (String value : values) {
      form = form.with(name, value);
    }
    return form;
  }

  /** Returns a copy that asks for these scopes, if there are any. */
  public TokenForm withScopes(List<String> scopes) {
    return withOptional("scope", String.join(" ", scopes));
  }

  /** Returns a copy in which a field, if it is present, is the one to omit after a refusal. */
  public TokenForm implying(String name) {
    return has(name) ? new TokenForm(fields, authorization, Set.of(name)) : this;
  }

  public TokenForm withoutImplied() {
    var kept = fields.stream().filter(it -> !implied.contains(it.getKey())).toList();
    return new TokenForm(kept, authorization, Set.of());
  }

  /** Authenticates with {@code client_secret_basic}, whose two parts are form-encoded first. */
  public TokenForm withBasicClient(String id, String secret) {
    byte[] pair = (encode(id) + ":" + encode(secret)).getBytes(StandardCharsets.UTF_8);
    return new TokenForm(
        fields, Optional.of("Basic " + Base64.getEncoder().encodeToString(pair)), implied);
  }

  /** Authenticates with {@code client_secret_post}. */
  public TokenForm withClientSecret(String id, String secret) {
    return with("client_id", id).with("client_secret", secret);
  }

  /** Authenticates with a JWT. The id may be empty, because the JWT names the client too. */
  public TokenForm withClientAssertion(String id, String jwt) {
    return withOptional("client_id", id)
        .with("client_assertion_type", JWTAuthentication.CLIENT_ASSERTION_TYPE)
        .with("client_assertion", jwt);
  }

  public boolean has(String name) {
    return fields.stream().anyMatch(it -> it.getKey().equals(name));
  }

  /** Returns the fields whose values an error must not repeat. */
  public List<Map.Entry<String, String>> secrets() {
    return fields.stream()
        .filter(it -> CONFIDENTIAL.contains(it.getKey()) && !it.getValue().isEmpty())
        .toList();
  }

  /** Returns the headers that go with the {@link #body}. */
  public Map<String, String> headers() {
    Map<String, String> headers =
        new HashMap<>(Map.of("Content-Type", "application/x-www-form-urlencoded"));
    authorization.ifPresent(it -> headers.put("Authorization", it));
    return headers;
  }

  public String body() {
    return fields.stream()
        .map(it -> it.getKey() + "=" + encode(it.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Omits the values, which hold secrets. */
  @Override
  public String toString() {
    return "TokenForm" + fields.stream().map(Map.Entry::getKey).toList();
  }
}
