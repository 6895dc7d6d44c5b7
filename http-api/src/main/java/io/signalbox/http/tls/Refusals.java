package io.signalbox.http.tls;

import java.security.cert.X509Certificate;

/** Receives every rejected certificate. */
@FunctionalInterface
public interface Refusals {
  /**
   * Called during the handshake, so it must not block.
   *
   * @param issued whether a trusted authority issued the certificate, so that its names can be
   *     believed
   */
  void told(X509Certificate shown, boolean issued, String why);
}
