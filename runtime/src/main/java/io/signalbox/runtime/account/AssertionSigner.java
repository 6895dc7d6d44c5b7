package io.signalbox.runtime.account;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.connection.SecretValue;
import java.sql.SQLException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Signs the JWTs that tell an in-house server for whom a call is made. Each tenant has its own key,
 * which is replaced every month.
 */
record AssertionSigner(ConnectionSecretTable secrets, Instant now) {
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  SecretValue sign(String publicUrl, Owner owner, ConnectionTarget target) throws SQLException {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(publicUrl)
            .subject(owner.principal())
            .audience(target.authentication().audience().orElse(target.url()))
            .jwtID(UUID.randomUUID().toString())
            .claim("iat", now.getEpochSecond())
            .claim("exp", now.plus(LIFETIME).getEpochSecond())
            .claim("tenant", secrets.tenant());
    owner.team().ifPresent(it -> claims.claim("team", it));
    owner.endUser().ifPresent(it -> claims.claim("end_user", it));
    List<String> scopes = target.authentication().server().scopes();
    if (!scopes.isEmpty()) {
      claims.claim("scope", String.join(" ", scopes));
    }
    try {
      Optional<SecretValue> stored = secrets.find(keyName(0));
      ECKey key = parse(stored.isPresent() ? stored.get() : createKey());
      var header =
          new JWSHeader.Builder(JWSAlgorithm.ES256).type(JOSEObjectType.JWT).keyID(key.getKeyID());
      SignedJWT token = new SignedJWT(header.build(), claims.build());
      token.sign(new ECDSASigner(key));
      return new SecretValue(token.serialize());
    } catch (JOSEException e) {
      throw new IllegalStateException("This JVM cannot sign with ES256.", e);
    }
  }

  /** The set includes the adjacent months, because the clocks of nodes differ. */
  JsonNode publicKeys() throws SQLException {
    List<JWK> keys = new ArrayList<>();
    for (int month : List.of(0, -1, 1)) {
      secrets.find(keyName(month)).map(AssertionSigner::parse).ifPresent(keys::add);
    }
    return Json.tree(new JWKSet(keys).toPublicJWKSet().toJSONObject());
  }

  private SecretValue createKey() throws SQLException, JOSEException {
    if (secrets.lock().find(keyName(0)).isEmpty()) {
      ECKey key =
          new ECKeyGenerator(Curve.P_256)
              .keyUse(KeyUse.SIGNATURE)
              .algorithm(JWSAlgorithm.ES256)
              .keyIDFromThumbprint(true)
              .generate();
      secrets.put(keyName(0), new SecretValue(key.toJSONString()));
      secrets.destroy(Optional.of(keyName(-2)));
    }
    return secrets.find(keyName(0)).orElseThrow();
  }

  private String keyName(int monthsAhead) {
    return "assertion-key|" + YearMonth.from(now.atOffset(ZoneOffset.UTC)).plusMonths(monthsAhead);
  }

  private static ECKey parse(SecretValue key) {
    try {
      return ECKey.parse(key.text());
    } catch (ParseException e) {
      throw new IllegalStateException("A stored assertion key is damaged.", e);
    }
  }
}
