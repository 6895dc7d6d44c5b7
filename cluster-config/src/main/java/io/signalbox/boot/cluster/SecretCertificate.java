package io.signalbox.boot.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.NamedParameterSpec;
import java.util.HexFormat;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;

/**
 * Derives an Ed25519 key and a self-signed certificate from the cluster's secret. All nodes with
 * that secret get the same ones, so a change to the derivation would break rolling upgrades.
 */
final class SecretCertificate {
  private static final String NAME = "CN=signalbox-node";

  /** Every caller sees the public key, so each guess at the secret must be expensive. */
  private static final int ITERATIONS = 210_000;

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final byte[] ED25519 = HexFormat.of().parseHex("300506032b6570");

  private SecretCertificate() {}

  /** Returns a context that presents the certificate and trusts no other. */
  static SSLContext context(String secret) throws IOException {
    try {
      KeyPair pair = deriveKeys(secret);
      char[] password = "in memory only".toCharArray();
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, password);
      store.setKeyEntry("node", pair.getPrivate(), password, new Certificate[] {sign(pair)});
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, password);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot derive a key from the secret. Set signalbox.cluster.tls.", e);
    }
  }

  private static KeyPair deriveKeys(String secret) throws GeneralSecurityException {
    var input = new PBEKeySpec(secret.toCharArray(), NAME.getBytes(US_ASCII), ITERATIONS, 256);
    var seed = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512").generateSecret(input);
    // The JDK computes a public key only in its generator, whose random bytes are the private key.
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
    generator.initialize(
        NamedParameterSpec.ED25519,
        new SecureRandom() {
          @Override
          public void nextBytes(byte[] bytes) {
            System.arraycopy(seed.getEncoded(), 0, bytes, 0, bytes.length);
          }
        });
    return generator.generateKeyPair();
  }

  /** Writes an X.509 certificate that never expires. The JDK can only read certificates. */
  private static Certificate sign(KeyPair pair) throws GeneralSecurityException {
    byte[] serial = der(INTEGER, new byte[] {1});
    byte[] name = new X500Principal(NAME).getEncoded();
    byte[] from = der(UTC_TIME, "700101000000Z".getBytes(US_ASCII));
    byte[] until = der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII));
    byte[] key = pair.getPublic().getEncoded();
    byte[] body = der(SEQUENCE, serial, ED25519, name, der(SEQUENCE, from, until), name, key);
    Signature signer = Signature.getInstance("Ed25519");
    signer.initSign(pair.getPrivate());
    signer.update(body);
    byte[] whole = der(SEQUENCE, body, ED25519, der(BIT_STRING, new byte[1], signer.sign()));
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(whole));
  }

  /** Encodes a value of less than 256 bytes. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(it -> it.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 127) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
