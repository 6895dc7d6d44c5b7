package io.signalbox.protocol.support.tls;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.signalbox.protocol.support.net.Certificates;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;

/**
 * A certificate chain and its private key. Identities are equal only if their keys are, so a public
 * certificate alone never selects another identity's connections.
 */
public record TlsIdentity(List<X509Certificate> chain, PrivateKey key) {
  private static final int MAX_CLIENTS = 64;

  /** PKCS #8, or PKCS #1, which cert-manager writes by default. */
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----([^-]+)-----END [A-Z ]+-----");

  /**
   * Parses a chain, which starts with the own certificate, and a key. Both are in PEM format.
   *
   * @throws IllegalArgumentException with a message that continues the name of the source, such as
   *     "holds no certificate". It never quotes the key.
   */
  public static TlsIdentity parse(String certificates, String key) {
    String withoutKey = KEY.matcher(certificates).replaceAll("").strip();
    return of(Certificates.parse(withoutKey.getBytes(StandardCharsets.UTF_8)), key);
  }

  /** Like {@link #parse}, for a chain that has been read. */
  public static TlsIdentity of(List<X509Certificate> chain, String key) {
    Matcher pem = KEY.matcher(key);
    if (!pem.find()) {
      throw new IllegalArgumentException(
          "holds no private key in unencrypted PKCS #8 (BEGIN PRIVATE KEY). Convert it with `openssl pkcs8 -topk8 -nocrypt`.");
    }
    String algorithm = chain.getFirst().getPublicKey().getAlgorithm();
    try {
      byte[] pkcs8 =
          pem.group(1) == null
              ? Base64.getMimeDecoder().decode(pem.group(2))
              : DERPrivateKeyLoader.load(PEMDecoder.decode(pem.group())).getEncoded();
      var spec = new PKCS8EncodedKeySpec(pkcs8);
      return new TlsIdentity(chain, KeyFactory.getInstance(algorithm).generatePrivate(spec));
    } catch (GeneralSecurityException | RuntimeException _) {
      throw new IllegalArgumentException(
          "holds no key that matches the certificate's algorithm " + algorithm + ".");
    }
  }

  /**
   * Returns a bounded cache with one client for each identity, so that identities share neither
   * connections nor TLS sessions. An evicted client finishes its requests and is then collected.
   */
  public static <C> LoadingCache<TlsIdentity, C> clients(Function<SSLContext, C> factory) {
    return CacheBuilder.newBuilder()
        .concurrencyLevel(1)
        .maximumSize(MAX_CLIENTS)
        .expireAfterAccess(Duration.ofMinutes(10))
        .build(CacheLoader.from(identity -> factory.apply(identity.newContext())));
  }

  /** Returns a context that presents this identity. By default, it has the process's trust. */
  public SSLContext newContext(TrustManager... trust) {
    try {
      KeyStore store = Certificates.toStore(List.of());
      store.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.length == 0 ? null : trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Java cannot use the certificate of " + this, e);
    }
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().getName();
  }
}
