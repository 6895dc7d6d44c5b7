package io.signalbox.runtime.oidc;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import java.security.Key;
import java.util.List;
import java.util.Set;

/** Selects the keys with which a token may be signed, including Ed25519 keys. */
final class IssuerKeySelector extends JWSVerificationKeySelector<SecurityContext> {
  private final JWKSource<SecurityContext> keys;

  IssuerKeySelector(Set<JWSAlgorithm> algorithms, JWKSource<SecurityContext> keys) {
    super(algorithms, keys);
    this.keys = keys;
  }

  /** Thrown when the issuer does not publish the key that the token names. */
  static final class UnpublishedKeyException extends KeySourceException {
    private static final long serialVersionUID = 1L;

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
