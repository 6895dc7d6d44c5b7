package io.signalbox.http.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** A trust manager that delegates its checks and reports every rejected certificate. */
final class ReportingCertificateVerifier extends X509ExtendedTrustManager {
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
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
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
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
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
