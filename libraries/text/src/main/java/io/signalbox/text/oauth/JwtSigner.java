package io.signalbox.text.oauth;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.X509CertUtils;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.tls.PemParser;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.text.ParseException;
import java.util.Optional;
import java.util.Set;

/** Signs the assertions of token requests. The issuer decides whether a key is long enough. */
public record JwtSigner(
    PrivateKey key, Optional<String> keyId, Optional<X509Certificate> certificate) {
  /**
   * Reads a key in PEM format or as a JWK. Its id and its certificate may be empty.
   *
   * @throws IllegalArgumentException with a message that continues the name of the source
   */
  public static JwtSigner of(String key, String keyId, String certificate) {
    Optional<String> id = Optional.of(keyId).filter(it -> !it.isEmpty());
    if (key.stripLeading().startsWith("{")) {
      return ofJwk(key, id);
    }
    if (certificate.isEmpty() && !key.contains("BEGIN CERTIFICATE")) {
      return new JwtSigner(PemParser.readKey(key), id, Optional.empty());
    }
    var identity = TlsIdentity.parse(key + certificate);
    return new JwtSigner(identity.key(), id, Optional.of(identity.chain().getFirst()));
  }

  private static JwtSigner ofJwk(String json, Optional<String> keyId) {
    try {
      JWK jwk = JWK.parse(json);
      if (jwk.isPrivate() && jwk instanceof AsymmetricJWK pair) {
        var id = keyId.or(() -> Optional.ofNullable(jwk.getKeyID()));
        return new JwtSigner(pair.toPrivateKey(), id, Optional.empty());
      }
    } catch (ParseException | JOSEException _) {
      // The library's message could quote the key.
    }
    throw new IllegalArgumentException("holds a JWK that is not a private RSA or P-256 key.");
  }

  /** Returns the JWT. A certificate selects PS256 and {@code x5t#S256}, as Entra ID documents. */
  public String sign(JsonNode claims) {
    var ofRsa = certificate.isPresent() ? JWSAlgorithm.PS256 : JWSAlgorithm.RS256;
    var header = new JWSHeader.Builder(key instanceof ECPrivateKey ? JWSAlgorithm.ES256 : ofRsa);
    keyId.ifPresent(header::keyID);
    certificate.ifPresent(it -> header.x509CertSHA256Thumbprint(new Base64URL(thumbprint(it))));
    JWSObject jwt = unsigned(header, claims);
    try {
      jwt.sign(
          key instanceof ECPrivateKey it
              ? new ECDSASigner(it)
              : new RSASSASigner(key, Set.of(AllowWeakRSAKey.getInstance())));
      return jwt.serialize();
    } catch (JOSEException | IllegalArgumentException _) {
      throw new IllegalArgumentException("holds a key that is not an RSA or P-256 key.");
    }
  }

  /** Returns the certificate's SHA-256 digest in Base64url. */
  public static String thumbprint(X509Certificate certificate) {
    return X509CertUtils.computeSHA256Thumbprint(certificate).toString();
  }

  /**
   * Signs with HS256. The library's own signer would refuse a short secret.
   *
   * @throws IllegalArgumentException if the secret is empty
   */
  public static String withSecret(String secret, JsonNode claims) {
    byte[] input = unsigned(new JWSHeader.Builder(JWSAlgorithm.HS256), claims).getSigningInput();
    byte[] mac = Sha256.hmac(secret.getBytes(StandardCharsets.UTF_8), input);
    return new String(input, StandardCharsets.US_ASCII) + "." + Base64URL.encode(mac);
  }

  private static JWSObject unsigned(JWSHeader.Builder header, JsonNode claims) {
    return new JWSObject(header.type(JOSEObjectType.JWT).build(), new Payload(claims.toString()));
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return "JwtSigner";
  }
}
