package io.signalbox.http.oauth;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.GrantType;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.client.ClientMetadata;
import com.nimbusds.oauth2.sdk.client.RegistrationError;
import com.nimbusds.oauth2.sdk.id.Identifier;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.minidev.json.JSONObject;
import org.jspecify.annotations.Nullable;

/**
 * An OAuth client of the gateway. Its id is the address of its metadata document, or contains its
 * registration. Anybody may register, so such an id needs neither a signature nor storage: a
 * changed id is another client, to which no person has consented.
 *
 * @param secretHash absent for a public client
 */
record SignInClient(String id, String name, List<URI> redirectUris, Optional<String> secretHash) {
  private static final String PREFIX = "client_";
  private static final String SECRET_HASH = "secret_hash";
  private static final int MAX_ID_LENGTH = 1500;
  private static final int MAX_NAME_LENGTH = 80;
  private static final Pattern LOOPBACK =
      Pattern.compile("^(http://(?:localhost|127\\.0\\.0\\.1|\\[::1]))(?::\\d+)?(?=[/?]|$)");

  SignInClient {
    redirectUris = List.copyOf(redirectUris);
  }

  /** Registers a client with those of its redirect URIs that MCP allows. */
  static SignInClient register(ClientMetadata metadata, Optional<Secret> secret) {
    SignInClient wanted = of("", metadata, Optional.empty());
    if (wanted.redirectUris.isEmpty()
        && !Set.of(GrantType.JWT_BEARER).equals(metadata.getGrantTypes())) {
      throw new OAuthException(
          RegistrationError.INVALID_REDIRECT_URI,
          "A redirect URI must use https, or http on localhost.");
    }
    ObjectNode content =
        Json.object().put("nonce", new Identifier(9).getValue()).put("client_name", wanted.name);
    content.set("redirect_uris", Json.tree(wanted.redirectUris));
    secret.ifPresent(it -> content.put(SECRET_HASH, Sha256.hex(it.getValue())));
    String id = PREFIX + Base64URL.encode(content.toString());
    if (id.length() > MAX_ID_LENGTH) {
      throw new OAuthException(
          RegistrationError.INVALID_REDIRECT_URI,
          "The redirect URIs are too long. Register fewer or shorter ones.");
    }
    return registered(id);
  }

  static SignInClient registered(String id) {
    if (id.length() > MAX_ID_LENGTH || !id.matches(PREFIX + "[\\w-]+")) {
      throw invalid("The client is unknown. Register it again.");
    }
    String content = new Base64URL(id.substring(PREFIX.length())).decodeToString();
    ClientMetadata metadata = parseMetadata(content, OAuth2Error.INVALID_CLIENT);
    Optional<String> secretHash =
        Optional.ofNullable(metadata.getCustomField(SECRET_HASH)).map(Object::toString);
    return of(id, metadata, secretHash);
  }

  /** Returns the address of the client's metadata document, if its id is one. */
  static Optional<URI> documentAddress(String id) {
    if (!id.startsWith("https://")) {
      return Optional.empty();
    }
    URI address = OAuthException.parse(OAuth2Error.INVALID_CLIENT, () -> URI.create(id));
    if (id.length() > MAX_ID_LENGTH
        || !isAllowed(address)
        || address.getPath().matches("/?|.*/\\.\\.?(/.*)?")) {
      throw invalid(
          "The address of a client's document needs a path, and no dot segment, user or fragment.");
    }
    return Optional.of(address);
  }

  static SignInClient fromDocument(String id, String document) {
    JSONObject json =
        OAuthException.parse(OAuth2Error.INVALID_CLIENT, () -> JSONObjectUtils.parse(document));
    if (!id.equals(json.get("client_id")) || json.get("client_name") == null) {
      throw invalid(
          "The client's document must have a client_name, and its own address as client_id.");
    }
    if (!"none".equals(json.getOrDefault("token_endpoint_auth_method", "none"))) {
      throw invalid("The token_endpoint_auth_method in the client's document must be none.");
    }
    return of(id, parseMetadata(document, OAuth2Error.INVALID_CLIENT), Optional.empty());
  }

  static ClientMetadata parseMetadata(String json, ErrorObject error) {
    return OAuthException.parse(error, () -> ClientMetadata.parse(JSONObjectUtils.parse(json)));
  }

  private static SignInClient of(String id, ClientMetadata metadata, Optional<String> secretHash) {
    String given = Strings.nullToEmpty(metadata.getName());
    String name = Ascii.truncate(given, MAX_NAME_LENGTH, "...").replaceAll("\\p{C}", "").strip();
    Stream<URI> declared = Stream.ofNullable(metadata.getRedirectionURIs()).flatMap(Set::stream);
    List<URI> redirectUris = declared.filter(SignInClient::isAllowed).toList();
    return new SignInClient(id, name.isEmpty() ? "Unnamed client" : name, redirectUris, secretHash);
  }

  /** Requires an exact match, except for the port on loopback (RFC 8252, section 7.3). */
  URI redirectUri(@Nullable URI requested) {
    // A document could change its only address after the person has seen it.
    if (requested == null && redirectUris.size() == 1 && id.startsWith(PREFIX)) {
      return redirectUris.getFirst();
    }
    if (requested == null
        || !isAllowed(requested)
        || redirectUris.stream()
            .map(SignInClient::withoutLoopbackPort)
            .noneMatch(withoutLoopbackPort(requested)::equals)) {
      throw new OAuthException(
          OAuth2Error.INVALID_REQUEST,
          "The redirect_uri is not one that the client has registered.");
    }
    return requested;
  }

  static boolean isLoopback(URI uri) {
    return LOOPBACK.matcher(uri.toString()).find();
  }

  private static String withoutLoopbackPort(URI uri) {
    return LOOPBACK.matcher(uri.toString()).replaceFirst("$1");
  }

  private static boolean isAllowed(URI uri) {
    return (isLoopback(uri) || "https".equals(uri.getScheme()))
        && uri.getHost() != null
        && uri.getRawUserInfo() == null
        && uri.getRawFragment() == null;
  }

  private static OAuthException invalid(String description) {
    return new OAuthException(OAuth2Error.INVALID_CLIENT, description);
  }
}
