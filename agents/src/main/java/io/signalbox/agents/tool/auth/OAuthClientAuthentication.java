package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.auth.OAuthTokenRequest.FormField;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Authenticates a client at the token endpoint (OpenID Connect Core 1.0, section 9). */
final class OAuthClientAuthentication {
  private static final String JWT_ASSERTION_TYPE =
      "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
  private static final long JWT_LIFETIME_SECONDS = 60;

  private OAuthClientAuthentication() {}

  /**
   * Adds the form fields of the client's authentication method and returns the Authorization
   * header, if the method uses one.
   */
  static Optional<String> apply(
      OAuthTokenRequest request, String endpoint, Instant now, List<FormField> fields)
      throws CallException {
    var id = request.client("id");
    var secret = request.client("secret");
    var method = request.client("authentication");
    switch (method.isEmpty() ? "client_secret_post" : method) {
      case "client_secret_basic" -> {
        // RFC 6749, section 2.3.1: both values are form-encoded before they are joined.
        var pair = HttpRequestEncoder.encode(id) + ":" + HttpRequestEncoder.encode(secret);
        return Optional.of(
            "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
      }
      case "client_secret_post" -> {
        fields.add(new FormField("client_id", id));
        fields.add(new FormField("client_secret", secret));
      }
      case "client_secret_jwt" -> addAssertion(id, signJwt(id, secret, endpoint, now), fields);
      case "private_key_jwt" ->
          addAssertion(
              id,
              request.client("key").isEmpty()
                  ? request.client("assertion")
                  : signWithKey(request, now),
              fields);
      case "none" -> {
        if (!id.isEmpty()) {
          fields.add(new FormField("client_id", id));
        }
      }
      default ->
          throw OAuthTokenRequest.invalid(
              "The client authentication method '" + method + "' is not supported.");
    }
    return Optional.empty();
  }

  private static void addAssertion(String id, String jwt, List<FormField> fields) {
    if (!id.isEmpty()) {
      fields.add(new FormField("client_id", id));
    }
    fields.add(new FormField("client_assertion_type", JWT_ASSERTION_TYPE));
    fields.add(new FormField("client_assertion", jwt));
  }

  private static String signJwt(String id, String secret, String endpoint, Instant now)
      throws CallException {
    var body = unsignedJwt("HS256", id, endpoint, now);
    try {
      byte[] mac =
          Sha256.hmac(
              secret.getBytes(StandardCharsets.UTF_8), body.getBytes(StandardCharsets.US_ASCII));
      return body + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(mac);
    } catch (IllegalArgumentException e) {
      throw OAuthTokenRequest.invalid("The client secret cannot sign a JWT: " + e.getMessage());
    }
  }

  /** The audience is the issuer, so that no other server can use the JWT. */
  private static String signWithKey(OAuthTokenRequest request, Instant now) throws CallException {
    try {
      PrivateKey key = parseKey(request.client("key"));
      boolean isRsa = key.getAlgorithm().equals("RSA");
      var body =
          unsignedJwt(isRsa ? "RS256" : "ES256", request.client("id"), request.issuer(), now);
      var signature =
          Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
      signature.initSign(key);
      signature.update(body.getBytes(StandardCharsets.US_ASCII));
      return body + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign());
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      throw OAuthTokenRequest.invalid("The client's key must be an RSA or P-256 key in PKCS #8.");
    }
  }

  private static PrivateKey parseKey(String pem) throws GeneralSecurityException {
    var spec =
        new PKCS8EncodedKeySpec(
            Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", "")));
    try {
      return KeyFactory.getInstance("EC").generatePrivate(spec);
    } catch (InvalidKeySpecException _) {
      return KeyFactory.getInstance("RSA").generatePrivate(spec);
    }
  }

  private static String unsignedJwt(String algorithm, String id, String audience, Instant now) {
    var header = Json.object().put("alg", algorithm).put("typ", "JWT");
    var claims =
        Json.object()
            .put("iss", id)
            .put("sub", id)
            .put("aud", audience)
            .put("jti", UUID.randomUUID().toString())
            .put("iat", now.getEpochSecond())
            .put("exp", now.getEpochSecond() + JWT_LIFETIME_SECONDS);
    return encode(header.toString()) + "." + encode(claims.toString());
  }

  private static String encode(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
