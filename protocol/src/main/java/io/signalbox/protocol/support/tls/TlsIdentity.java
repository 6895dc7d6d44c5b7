package io.signalbox.protocol.support.tls;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.signalbox.protocol.support.net.Certificates;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A certificate chain and its private key. Identities are equal only if their keys are, so a public
 * certificate alone never selects another identity's connections.
 */
public record TlsIdentity(List<X509Certificate> chain, PrivateKey key) {
  private static final int MAX_CLIENTS = 64;

  /** Parses a key and its certificates, in any order. It fails like {@link PemParser}. */
  public static TlsIdentity parse(String pem) {
    return of(PemParser.readCertificates(pem), pem);
  }

  /** Like {@link #parse}, for certificates that have been read. */
  public static TlsIdentity of(List<X509Certificate> certificates, String pem) {
    PrivateKey key = PemParser.readKey(pem);
    var next = certificates.stream().filter(it -> certifies(it, key)).findFirst();
    checkArgument(next.isPresent(), "holds no key that matches the certificate.");
    Set<X509Certificate> chain = new LinkedHashSet<>();
    while (next.isPresent() && chain.add(next.get())) {
      var name = next.get().getIssuerX500Principal();
      next =
          certificates.stream()
              .filter(it -> it.getSubjectX500Principal().equals(name) && !chain.contains(it))
              .findFirst();
    }
    return new TlsIdentity(List.copyOf(chain), key);
  }

  private static boolean certifies(X509Certificate certificate, PrivateKey key) {
    if (key instanceof RSAKey own && certificate.getPublicKey() instanceof RSAKey certified) {
      return own.getModulus().equals(certified.getModulus());
    }
    try {
      var signer = Signature.getInstance(key instanceof ECKey ? "SHA256withECDSA" : "EdDSA");
      signer.initSign(key);
      byte[] signature = signer.sign();
      signer.initVerify(certificate.getPublicKey());
      return signer.verify(signature);
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /** Fails like {@link #parse}, because a server would only end the connection. */
  public void requireValidAt(Instant now) {
    Instant from = chain.getFirst().getNotBefore().toInstant();
    Instant until = chain.getFirst().getNotAfter().toInstant();
    checkArgument(!now.isBefore(from), "holds a certificate that is not valid before %s.", from);
    checkArgument(!now.isAfter(until), "holds a certificate that expired at %s.", until);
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
