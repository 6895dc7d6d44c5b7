package io.signalbox.http.tls;

import com.google.common.base.Throwables;
import io.signalbox.protocol.support.net.Certificates;
import io.signalbox.protocol.support.tls.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CRL;
import java.security.cert.CertPathValidator;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of one side of a mutually authenticated connection. Replaced files take effect
 * from the next connection. While they cannot be read, the previous content remains in use.
 */
public final class ReloadingTlsContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTlsContext.class);
  private static final Duration DEFAULT_CHECK_INTERVAL = Duration.ofSeconds(2);

  private final TlsFiles files;
  private final CertificateRejectionListener rejectionListener;
  private final Duration checkInterval;
  private Loaded loaded;
  private long nextCheckNanos;

  private record Loaded(String fingerprint, TlsMaterial material, SSLContext context) {}

  private ReloadingTlsContext(
      TlsFiles files, CertificateRejectionListener rejectionListener, Duration checkInterval)
      throws IOException {
    this.files = files;
    this.rejectionListener = rejectionListener;
    this.checkInterval = checkInterval;
    this.loaded = load();
    this.nextCheckNanos = System.nanoTime() + checkInterval.toNanos();
  }

  /**
   * Loads the files.
   *
   * @param rejectionListener is notified of every rejected certificate and the reason
   */
  public static ReloadingTlsContext of(
      TlsFiles files, CertificateRejectionListener rejectionListener) throws IOException {
    return of(files, rejectionListener, DEFAULT_CHECK_INTERVAL);
  }

  /** Loads the files and checks them for changes at most once per the given interval. */
  public static ReloadingTlsContext of(
      TlsFiles files, CertificateRejectionListener rejectionListener, Duration checkInterval)
      throws IOException {
    return new ReloadingTlsContext(files, rejectionListener, checkInterval);
  }

  /** Returns the context for the next connection. */
  public SSLContext context() {
    return current().context();
  }

  /** Returns the certificate that this side presents. */
  public X509Certificate certificate() {
    return current().material().identity().chain().getFirst();
  }

  /** Returns a value that changes whenever the files are reloaded. */
  public String fingerprint() {
    return current().fingerprint();
  }

  /** Returns why a previously accepted client is no longer trusted, or empty if it still is. */
  public Optional<String> checkClient(X509Certificate[] client) {
    try {
      X509ExtendedTrustManager trust = current().material().trust();
      trust.checkClientTrusted(client, client[0].getPublicKey().getAlgorithm());
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(ReportingCertificateVerifier.rootMessage(e));
    }
  }

  private synchronized Loaded current() {
    if (System.nanoTime() - nextCheckNanos >= 0) {
      nextCheckNanos = System.nanoTime() + checkInterval.toNanos();
      try {
        if (!files.fingerprint().equals(loaded.fingerprint())) {
          loaded = load();
          LOG.info("Reloaded the TLS files, including {}.", files.certificate());
        }
      } catch (IOException e) {
        LOG.warn(
            "The TLS files could not be reloaded, so the previous certificates remain in use: {}",
            e.getMessage());
      }
    }
    return loaded;
  }

  private Loaded load() throws IOException {
    try {
      String fingerprint = files.fingerprint();
      TlsMaterial material = TlsMaterial.read(files);
      var trust = new ReportingCertificateVerifier(material, rejectionListener);
      return new Loaded(fingerprint, material, material.identity().newContext(trust));
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot use " + files.certificate() + ": " + e.getMessage(), e);
    }
  }

  /** A trust manager that delegates its checks and reports every rejected certificate. */
  private static final class ReportingCertificateVerifier extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager delegate;
    private final TlsMaterial material;
    private final CertificateRejectionListener rejectionListener;

    ReportingCertificateVerifier(
        TlsMaterial material, CertificateRejectionListener rejectionListener) {
      this.delegate = material.trust();
      this.material = material;
      this.rejectionListener = rejectionListener;
    }

    private interface Check {
      void run() throws CertificateException;
    }

    private void checkAndReport(X509Certificate[] chain, Check check) throws CertificateException {
      try {
        check.run();
      } catch (CertificateException e) {
        rejectionListener.onRejected(chain[0], material.isIssuedByAuthority(chain), rootMessage(e));
        throw e;
      }
    }

    /** Returns the message of the innermost cause, which is the most specific. */
    static String rootMessage(CertificateException e) {
      return String.valueOf(Throwables.getRootCause(e).getMessage());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkAndReport(chain, () -> delegate.checkServerTrusted(chain, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return delegate.getAcceptedIssuers();
    }
  }

  /** Receives every rejected certificate. */
  @FunctionalInterface
  public interface CertificateRejectionListener {
    /**
     * Called during the handshake, so it must not block.
     *
     * @param issuedByTrustedAuthority whether a trusted authority issued the certificate, so that
     *     its names can be believed
     */
    void onRejected(X509Certificate certificate, boolean issuedByTrustedAuthority, String reason);
  }

  /** The certificates, keys and trust manager loaded from a set of TLS files. */
  private record TlsMaterial(
      TlsIdentity identity, KeyStore authorities, X509ExtendedTrustManager trust) {
    static TlsMaterial read(TlsFiles files) throws IOException, GeneralSecurityException {
      List<X509Certificate> chain = Certificates.read(files.certificate());
      try {
        TlsIdentity identity = TlsIdentity.of(chain, Files.readString(files.key()));
        KeyStore authorities = Certificates.toStore(Certificates.read(files.authorities()));
        return new TlsMaterial(identity, authorities, trust(authorities, files));
      } catch (IllegalArgumentException e) {
        throw new IOException(files.key() + " " + e.getMessage(), e);
      }
    }

    /**
     * Returns whether a trusted authority issued the first certificate, even if it has since
     * expired or been revoked. If so, the names in it can be believed.
     */
    boolean isIssuedByAuthority(X509Certificate[] chain) {
      try {
        PKIXParameters parameters = new PKIXParameters(authorities);
        parameters.setRevocationEnabled(false);
        parameters.setDate(chain[0].getNotBefore());
        var path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(chain));
        CertPathValidator.getInstance("PKIX").validate(path, parameters);
        return true;
      } catch (GeneralSecurityException _) {
        return false;
      }
    }

    /**
     * No revocation checker is set, on purpose. The default one uses only the supplied lists,
     * whereas an explicit one fetches lists from any URL that a certificate names.
     */
    private static X509ExtendedTrustManager trust(KeyStore authorities, TlsFiles files)
        throws IOException, GeneralSecurityException {
      var parameters = new PKIXBuilderParameters(authorities, new X509CertSelector());
      parameters.setRevocationEnabled(files.revoked().isPresent());
      if (files.revoked().isPresent()) {
        parameters.addCertStore(
            CertStore.getInstance(
                "Collection", new CollectionCertStoreParameters(readCrls(files.revoked().get()))));
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(new CertPathTrustManagerParameters(parameters));
      return (X509ExtendedTrustManager) trust.getTrustManagers()[0];
    }

    private static Collection<? extends CRL> readCrls(Path file) throws IOException {
      try (InputStream in = Files.newInputStream(file)) {
        return CertificateFactory.getInstance("X.509").generateCRLs(in);
      } catch (GeneralSecurityException e) {
        throw new IOException(file + " holds no revocation list: " + e.getMessage(), e);
      }
    }
  }
}
