package io.signalbox.journey;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** An OpenID Connect issuer on loopback, with discovery, key rotation and signed tokens. */
final class LocalIssuer implements AutoCloseable {
  static final String AUDIENCE = "signalbox";

  /** The keys of closed issuers are used again, because generating one takes seconds here. */
  private static final Queue<RSAKey> SPARE_KEYS = new ConcurrentLinkedQueue<>();

  private final RecordingService outside;
  private final List<RSAKey> published = new CopyOnWriteArrayList<>();
  private final KeyPair edwards = edwards();

  private LocalIssuer(RecordingService outside) {
    this.outside = outside;
    outside.on(
        "/.well-known/openid-configuration",
        _ ->
            Said.json(
                200,
                Json.object()
                    .put("issuer", name())
                    .put("jwks_uri", name() + "/keys")
                    .put("authorization_endpoint", name() + "/authorize")
                    .put("token_endpoint", name() + "/token")
                    .toString()));
    outside.on("/keys", _ -> Said.json(200, keys()));
    var _ = rotate();
  }

  static LocalIssuer open() {
    try {
      return new LocalIssuer(RecordingService.open());
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  RecordingService service() {
    return outside;
  }

  String name() {
    return outside.url();
  }

  /**
   * From now on this is answered where a code is changed for tokens.
   *
   * @param token the ID token, or why there is none
   */
  void exchange(Function<Map<String, String>, Optional<String>> token) {
    outside.on(
        "/token",
        request -> {
          Map<String, String> form = form(request.body());
          form.put("authorization", request.header("Authorization").orElse(""));
          return token
              .apply(form)
              .map(it -> Said.json(200, Json.object().put("id_token", it).toString()))
              .orElseGet(
                  () ->
                      Said.json(
                          400,
                          "{\"error\": \"invalid_grant\", \"error_description\": \"The code has expired.\"}"));
        });
  }

  /** Replaces the whole answer of the token endpoint. */
  void answerTokenRequests(Function<Map<String, String>, Said> answer) {
    outside.on("/token", request -> answer.apply(form(request.body())));
  }

  static Map<String, String> form(String text) {
    Map<String, String> form = new HashMap<>();
    for (String field : text.split("&", -1)) {
      String[] two = field.split("=", 2);
      form.put(two[0], URLDecoder.decode(two[1], StandardCharsets.UTF_8));
    }
    return form;
  }

  /** How often its keys were asked for. */
  int asked() {
    return outside.received("/keys").size();
  }

  /** Publishes one more key, which signs from now on. */
  RSAKey rotate() {
    RSAKey fresh = Optional.ofNullable(SPARE_KEYS.poll()).orElseGet(LocalIssuer::key);
    published.add(fresh);
    return fresh;
  }

  void remove(RSAKey key) {
    published.remove(key);
  }

  RSAKey current() {
    return published.getLast();
  }

  static RSAKey key() {
    try {
      return new RSAKeyGenerator(2048).keyID(UUID.randomUUID().toString()).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private String keys() {
    byte[] encoded = edwards.getPublic().getEncoded();
    byte[] point = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
    List<JWK> all = new ArrayList<>(published);
    all.add(
        new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(point)).keyID("edwards").build());
    return new JWKSet(all).toString();
  }

  private static KeyPair edwards() {
    try {
      return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Signed with its key of Ed25519, under either name of that algorithm. */
  String token(JWSAlgorithm name, JWTClaimsSet claims) throws GeneralSecurityException {
    JWSHeader header = new JWSHeader.Builder(name).keyID("edwards").build();
    String signed = header.toBase64URL() + "." + Base64URL.encode(claims.toString());
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(edwards.getPrivate());
    signature.update(signed.getBytes(StandardCharsets.US_ASCII));
    return signed + "." + Base64URL.encode(signature.sign());
  }

  /** Claims that hold. */
  JWTClaimsSet.Builder claims(String subject, String... groups) {
    return new JWTClaimsSet.Builder()
        .issuer(name())
        .subject(subject)
        .audience(AUDIENCE)
        .claim("realm", Map.of("groups", List.of(groups)))
        .issueTime(Date.from(Instant.now()))
        .expirationTime(Date.from(Instant.now().plus(Duration.ofMinutes(10))));
  }

  String token(JWTClaimsSet claims) throws JOSEException {
    return sign(claims, current());
  }

  /** Returns a token that outlasts any test, however slow the machine is. */
  String token(String subject, String... groups) {
    Date tomorrow = Date.from(Instant.now().plus(Duration.ofDays(1)));
    try {
      return token(claims(subject, groups).expirationTime(tomorrow).build());
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  String idJag(JWTClaimsSet.Builder claims) throws JOSEException {
    return tokenOfType("oauth-id-jag+jwt", claims);
  }

  String tokenOfType(String type, JWTClaimsSet.Builder claims) throws JOSEException {
    var header = new JWSHeader.Builder(JWSAlgorithm.RS256).type(new JOSEObjectType(type));
    SignedJWT token = new SignedJWT(header.keyID(current().getKeyID()).build(), claims.build());
    token.sign(new RSASSASigner(current()));
    return token.serialize();
  }

  static String sign(JWTClaimsSet claims, RSAKey key) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), claims);
    token.sign(new RSASSASigner(key));
    return token.serialize();
  }

  @Override
  public void close() {
    outside.close();
    SPARE_KEYS.addAll(published);
    published.clear();
  }
}
