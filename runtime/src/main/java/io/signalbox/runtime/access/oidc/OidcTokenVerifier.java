package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.JWKSetBasedJWKSource;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetRetrievalException;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetSourceWrapper;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** Verifies the tokens of one issuer with its cached keys. Methods block while keys are fetched. */
final class OidcTokenVerifier {
  private final OidcIssuer issuer;
  private final TokenSettings settings;
  private final InstantSource clock;
  private final IssuerJwksSource jwks;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  OidcTokenVerifier(
      OidcIssuer issuer, TokenSettings settings, OutboundClient http, InstantSource clock) {
    this(issuer, settings, http, clock, "at+jwt");
  }

  /** Creates a verifier that accepts tokens of this type besides those without a specific one. */
  OidcTokenVerifier(
      OidcIssuer issuer,
      TokenSettings settings,
      OutboundClient http,
      InstantSource clock,
      String type) {
    this.issuer = issuer;
    this.settings = settings;
    this.clock = clock;
    this.jwks = new IssuerJwksSource(new OidcDiscovery(issuer, settings, http));
    JWKSource<SecurityContext> keys =
        JWKSourceBuilder.create(jwks)
            // The second argument limits the wait for another thread's fetch, which reads at most
            // two documents.
            .cache(settings.keyCacheTtl().toMillis(), 2 * settings.timeout().toMillis())
            .refreshAheadCache(false)
            .rateLimited(settings.refetchInterval().toMillis())
            .outageTolerant(settings.keyCacheTtl().plus(settings.outageGracePeriod()).toMillis())
            .build();
    var mediaType = new JOSEObjectType("application/" + type);
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType(type), mediaType, null));
    processor.setJWSKeySelector(new IssuerKeySelector(issuer.algorithms(), onNodeClock(keys)));
    processor.setJWSVerifierFactory(new Ed25519JwsVerifier.Verifiers());
    processor.setJWTClaimsSetVerifier(claims(issuer, settings, clock));
  }

  /** The library would time its cache and its rate limit by the machine's clock. */
  private static JWKSource<SecurityContext> onNodeClock(JWKSource<SecurityContext> keys) {
    return new JWKSetBasedJWKSource<>(
        new JWKSetSourceWrapper<>(
            ((JWKSetBasedJWKSource<SecurityContext>) keys).getJWKSetSource()) {
          @Override
          public JWKSet getJWKSet(
              JWKSetCacheRefreshEvaluator refresh, long machineTime, SecurityContext context)
              throws KeySourceException {
            return getSource().getJWKSet(refresh, NodeClock.SOURCE.millis(), context);
          }
        });
  }

  private static DefaultJWTClaimsVerifier<SecurityContext> claims(
      OidcIssuer issuer, TokenSettings settings, InstantSource clock) {
    var expected = new JWTClaimsSet.Builder().issuer(issuer.name()).build();
    DefaultJWTClaimsVerifier<SecurityContext> verifier =
        new DefaultJWTClaimsVerifier<>(issuer.audiences(), expected, Set.of("exp"), Set.of()) {
          @Override
          public void verify(JWTClaimsSet claims, SecurityContext context) throws BadJWTException {
            // The library uses one exception type for these two failures and most others.
            if (Collections.disjoint(claims.getAudience(), issuer.audiences())) {
              throw new InvalidClaimException(
                  "audience", "its aud claim does not match the configured audiences");
            }
            Instant latest = clock.instant().plus(settings.clockSkew());
            if (claims.getNotBeforeTime() != null
                && claims.getNotBeforeTime().toInstant().isAfter(latest)) {
              throw new InvalidClaimException("not-yet", "it is not valid yet (nbf)");
            }
            super.verify(claims, context);
          }

          @Override
          protected Date currentTime() {
            return Date.from(clock.instant());
          }
        };
    verifier.setMaxClockSkew((int) settings.clockSkew().toSeconds());
    return verifier;
  }

  /**
   * Verifies the token and returns its principal.
   *
   * @throws KeySourceException if the issuer's keys are unavailable
   */
  Principal principal(SignedJWT token) throws TokenRejectedException, KeySourceException {
    return OidcClaimMapper.principal(issuer, claims(token));
  }

  /** Verifies the token and returns its claims. */
  JsonNode claims(SignedJWT token) throws TokenRejectedException, KeySourceException {
    return process(processor, token);
  }

  /** Verifies an ID-JAG with the same keys. No other type of token passes for one. */
  JsonNode assertionClaims(SignedJWT token, String audience)
      throws TokenRejectedException, KeySourceException {
    DefaultJWTProcessor<SecurityContext> assertions = new DefaultJWTProcessor<>();
    assertions.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(new JOSEObjectType("oauth-id-jag+jwt")));
    assertions.setJWSKeySelector(processor.getJWSKeySelector());
    assertions.setJWSVerifierFactory(processor.getJWSVerifierFactory());
    assertions.setJWTClaimsSetVerifier(
        claims(issuer.withAudiences(Set.of(audience)), settings, clock));
    return process(assertions, token);
  }

  private JsonNode process(DefaultJWTProcessor<SecurityContext> checks, SignedJWT token)
      throws TokenRejectedException, KeySourceException {
    if (!issuer.algorithms().contains(token.getHeader().getAlgorithm())) {
      throw new TokenRejectedException(
          "algorithm",
          "its algorithm " + token.getHeader().getAlgorithm() + " is not among those accepted");
    }
    try {
      return Json.tree(checks.process(token, null).toJSONObject());
    } catch (IssuerKeySelector.UnpublishedKeyException _) {
      throw TokenRejectedException.unpublishedKey();
    } catch (RateLimitReachedException e) {
      if (jwks.wasFetched()) {
        throw TokenRejectedException.unpublishedKey();
      }
      throw e;
    } catch (KeySourceException e) {
      throw e;
    } catch (BadJOSEException e) {
      throw new TokenRejectedException(ruleOf(e), String.valueOf(e.getMessage()));
    } catch (JOSEException e) {
      throw new TokenRejectedException("signature", String.valueOf(e.getMessage()));
    }
  }

  private static String ruleOf(BadJOSEException failure) {
    return switch (failure) {
      case ExpiredJWTException _ -> "expired";
      case InvalidClaimException it -> it.rule;
      case BadJWTException _ -> "claims";
      case BadJWSException _ -> "signature";
      default -> "type"; // The only remaining check of the library is that of the header's "typ".
    };
  }

  /** A failed claim check that has its own rule name. */
  private static final class InvalidClaimException extends BadJWTException {
    private final String rule;

    InvalidClaimException(String rule, String message) {
      super(message);
      this.rule = rule;
    }
  }

  /**
   * Fetches an issuer's published keys from the configured URL or the one in its discovery
   * document. It fetches on every call and never follows redirects. Caching and rate limiting wrap
   * this class.
   */
  private static final class IssuerJwksSource implements JWKSetSource<SecurityContext> {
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
            "The keys of " + discovery.issuer().name() + " cannot be fetched: " + e.getMessage(),
            e);
      }
    }

    @Override
    public void close() {}
  }

  /** Selects the keys with which a token may be signed, including Ed25519 keys. */
  private static final class IssuerKeySelector extends JWSVerificationKeySelector<SecurityContext> {
    private final JWKSource<SecurityContext> keys;

    IssuerKeySelector(Set<JWSAlgorithm> algorithms, JWKSource<SecurityContext> keys) {
      super(algorithms, keys);
      this.keys = keys;
    }

    /** Thrown when the issuer does not publish the key that the token names. */
    static final class UnpublishedKeyException extends KeySourceException {
      UnpublishedKeyException() {
        super("The issuer publishes no such key.");
      }
    }

    @Override
    public List<Key> selectJWSKeys(JWSHeader header, SecurityContext context)
        throws KeySourceException {
      List<Key> found =
          Ed25519JwsVerifier.ALGORITHMS.contains(header.getAlgorithm())
              ? keys.get(new JWKSelector(createJWKMatcher(header)), context).stream()
                  .filter(OctetKeyPair.class::isInstance)
                  .<Key>map(it -> Ed25519JwsVerifier.toPublicKey((OctetKeyPair) it))
                  .toList()
              : super.selectJWSKeys(header, context);
      if (found.isEmpty()) {
        throw new UnpublishedKeyException();
      }
      return found;
    }
  }

  /**
   * Verifies Ed25519 signatures with the JDK. The JOSE library would need another dependency for
   * them.
   */
  private static final class Ed25519JwsVerifier extends BaseJWSProvider implements JWSVerifier {
    /** The original algorithm name and the name from RFC 9864. */
    static final Set<JWSAlgorithm> ALGORITHMS = Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519);

    private static final String CURVE = "Ed25519";

    /** The bytes that precede the 32 key bytes in the X.509 encoding (RFC 8410). */
    private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private final PublicKey key;

    private Ed25519JwsVerifier(PublicKey key) {
      super(ALGORITHMS);
      this.key = key;
    }

    /** Creates this verifier for Ed25519, and the library's verifiers for all other algorithms. */
    static final class Verifiers extends DefaultJWSVerifierFactory {
      @Override
      public JWSVerifier createJWSVerifier(JWSHeader header, Key key) throws JOSEException {
        return ALGORITHMS.contains(header.getAlgorithm())
            ? new Ed25519JwsVerifier((PublicKey) key)
            : super.createJWSVerifier(header, key);
      }
    }

    static PublicKey toPublicKey(OctetKeyPair published) {
      byte[] point = published.getDecodedX();
      byte[] encoded = java.util.Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + point.length);
      System.arraycopy(point, 0, encoded, X509_PREFIX.length, point.length);
      try {
        return KeyFactory.getInstance(CURVE).generatePublic(new X509EncodedKeySpec(encoded));
      } catch (GeneralSecurityException e) {
        throw new IllegalArgumentException("The issuer publishes an invalid Ed25519 key.", e);
      }
    }

    @Override
    public boolean verify(JWSHeader header, byte[] signed, Base64URL signature)
        throws JOSEException {
      if (header.getCriticalParams() != null) {
        return false;
      }
      try {
        Signature verifier = Signature.getInstance(CURVE);
        verifier.initVerify(key);
        verifier.update(signed);
        return matches(verifier, signature.decode());
      } catch (GeneralSecurityException e) {
        throw new JOSEException("Could not verify an Ed25519 signature.", e);
      }
    }

    private static boolean matches(Signature verifier, byte[] signature) {
      try {
        return verifier.verify(signature);
      } catch (SignatureException e) {
        return false; // The signature has the wrong length or is not a point on the curve.
      }
    }
  }
}
