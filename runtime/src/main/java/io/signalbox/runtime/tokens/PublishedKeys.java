package io.signalbox.runtime.tokens;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetRetrievalException;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;

/**
 * Fetches an issuer's published keys from the configured URL or the one in its discovery document.
 * It fetches on every call and never follows redirects. Caching and rate limiting wrap this class.
 */
final class PublishedKeys implements JWKSetSource<SecurityContext> {
  private final Discovery issuer;
  private volatile boolean fetched;

  PublishedKeys(Discovery issuer) {
    this.issuer = issuer;
  }

  /** Returns whether the keys have ever been fetched successfully. */
  boolean fetched() {
    return fetched;
  }

  @Override
  public JWKSet getJWKSet(
      JWKSetCacheRefreshEvaluator refresh, long currentTime, SecurityContext context)
      throws JWKSetRetrievalException {
    try {
      URI told = issuer.issuer().keys().orElse(null);
      URI at = told == null ? issuer.place("jwks_uri") : told;
      JWKSet keys = JWKSet.parse(issuer.get(at)).toPublicJWKSet();
      fetched = true;
      return keys;
    } catch (IOException | ParseException | IllegalArgumentException e) {
      throw new JWKSetRetrievalException(
          "The keys of " + issuer.issuer().name() + " cannot be fetched: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {}
}
