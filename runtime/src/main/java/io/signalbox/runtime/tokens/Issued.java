package io.signalbox.runtime.tokens;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.runtime.definition.Digests;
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
public record Issued(String subject, Optional<Instant> at, Optional<Instant> expires) {
  public static Issued of(String bearer) {
    String subject = "token:" + Digests.sha256(bearer.substring(0, bearer.lastIndexOf('.') + 1));
    try {
      JWTClaimsSet claims = SignedJWT.parse(bearer).getJWTClaimsSet();
      return new Issued(subject, time(claims.getIssueTime()), time(claims.getExpirationTime()));
    } catch (ParseException e) {
      throw new IllegalArgumentException("The text is not a token.", e);
    }
  }

  private static Optional<Instant> time(@org.jspecify.annotations.Nullable Date date) {
    return Optional.ofNullable(date).map(Date::toInstant);
  }
}
