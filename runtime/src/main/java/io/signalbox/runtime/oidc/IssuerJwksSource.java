package io.signalbox.runtime.oidc;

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
final class IssuerJwksSource implements JWKSetSource<SecurityContext> {
  private final OidcDiscovery discovery;
  private volatile boolean fetched;

  IssuerJwksSource(OidcDiscovery discovery) {
    this.discovery = discovery;
  }

  /** Returns whether the keys have ever been fetched successfully. */
  boolean wasFetched() {
    return fetched;
  }

  @Override
  public JWKSet getJWKSet(
      JWKSetCacheRefreshEvaluator refresh, long currentTime, SecurityContext context)
      throws JWKSetRetrievalException {
    try {
      URI configured = discovery.issuer().keys().orElse(null);
      URI uri = configured == null ? discovery.endpoint("jwks_uri") : configured;
      JWKSet keys = JWKSet.parse(discovery.get(uri)).toPublicJWKSet();
      fetched = true;
      return keys;
    } catch (IOException | ParseException | IllegalArgumentException e) {
      throw new JWKSetRetrievalException(
          "The keys of " + discovery.issuer().name() + " cannot be fetched: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {}
}
