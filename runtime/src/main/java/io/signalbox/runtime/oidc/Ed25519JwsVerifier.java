package io.signalbox.runtime.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Set;

/**
 * Verifies Ed25519 signatures with the JDK. The JOSE library would need another dependency for
 * them.
 */
final class Ed25519JwsVerifier extends BaseJWSProvider implements JWSVerifier {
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
  public boolean verify(JWSHeader header, byte[] signed, Base64URL signature) throws JOSEException {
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
