package io.signalbox.http.tls;

import java.security.cert.X509Certificate;

/** Receives every rejected certificate. */
@FunctionalInterface
public interface CertificateRejectionListener {
  /**
   * Called during the handshake, so it must not block.
   *
   * @param issuedByTrustedAuthority whether a trusted authority issued the certificate, so that its
   *     names can be believed
   */
  void onRejected(X509Certificate certificate, boolean issuedByTrustedAuthority, String reason);
}
