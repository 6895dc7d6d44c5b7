package io.signalbox.protocol.support.net;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;

/** Reads lists of at least one certificate, in PEM or DER format. */
public final class Certificates {
  private Certificates() {}

  public static List<X509Certificate> read(Path file) throws IOException {
    try {
      return parse(Files.readAllBytes(file));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    }
  }

  /** Throws an {@link IllegalArgumentException} whose message continues the source's name. */
  public static List<X509Certificate> parse(byte[] content) {
    try {
      var input = new ByteArrayInputStream(content);
      var found = CertificateFactory.getInstance("X.509").generateCertificates(input);
      if (found.isEmpty()) {
        throw new IllegalArgumentException("holds no certificate in PEM format.");
      }
      return found.stream().map(X509Certificate.class::cast).toList();
    } catch (CertificateException e) {
      throw new IllegalArgumentException(
          "holds no certificate in PEM format, or also holds other content.", e);
    }
  }

  /** Returns a store that trusts the certificates. Its type, JKS, is read without a password. */
  public static KeyStore toStore(List<X509Certificate> trusted) throws GeneralSecurityException {
    var noPassword = new KeyStore.PasswordProtection(new char[0]);
    KeyStore store = KeyStore.Builder.newInstance("JKS", null, noPassword).getKeyStore();
    for (X509Certificate certificate : trusted) {
      store.setCertificateEntry("ca-" + store.size(), certificate);
    }
    return store;
  }
}
