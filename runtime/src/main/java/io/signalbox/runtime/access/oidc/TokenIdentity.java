package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;

/**
 * Identifies a token for revocation. It does not imply that the token is valid.
 *
 * @param subject {@code token:} followed by the digest of the signed part, so the same content with
 *     another signature is the same token
 */
public record TokenIdentity(String subject, Optional<Instant> issuedAt, Optional<Instant> expires) {
  public static TokenIdentity of(String bearer) {
    String subject = "token:" + Sha256.hex(bearer.substring(0, bearer.lastIndexOf('.') + 1));
    try {
      JWTClaimsSet claims = SignedJWT.parse(bearer).getJWTClaimsSet();
      return new TokenIdentity(
          subject, time(claims.getIssueTime()), time(claims.getExpirationTime()));
    } catch (ParseException e) {
      throw new IllegalArgumentException("The text is not a token.", e);
    }
  }

  /** Returns the subject under which the credential can be revoked, if it is an issuer's token. */
  public static Optional<String> findSubject(String credential) {
    try {
      var _ = SignedJWT.parse(credential);
      return Optional.of(of(credential).subject());
    } catch (ParseException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the claims of a token that has been verified. */
  public static JsonNode claimsOf(String bearer) {
    try {
      return Json.tree(SignedJWT.parse(bearer).getJWTClaimsSet().toJSONObject());
    } catch (ParseException e) {
      throw new IllegalArgumentException("The text is not a token.", e);
    }
  }

  private static Optional<Instant> time(@org.jspecify.annotations.Nullable Date date) {
    return Optional.ofNullable(date).map(Date::toInstant);
  }
}
