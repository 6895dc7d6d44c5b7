package io.signalbox.http.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of one side of a mutually authenticated connection. Replaced files take effect
 * from the next connection. While they cannot be read, the previous content remains in use.
 */
public final class LiveTls {
  private static final Logger LOG = LoggerFactory.getLogger(LiveTls.class);
  private static final Duration LOOK = Duration.ofSeconds(2);

  private final TlsFiles files;
  private final Refusals refused;
  private final Duration look;
  private Loaded loaded;
  private long lookAt;

  private record Loaded(String state, Material material, SSLContext context) {}

  private LiveTls(TlsFiles files, Refusals refused, Duration look) throws IOException {
    this.files = files;
    this.refused = refused;
    this.look = look;
    this.loaded = load();
    this.lookAt = System.nanoTime() + look.toNanos();
  }

  /**
   * Loads the files.
   *
   * @param refused is notified of every rejected certificate and the reason
   */
  public static LiveTls of(TlsFiles files, Refusals refused) throws IOException {
    return of(files, refused, LOOK);
  }

  /** Loads the files and checks them for changes at most once per the given interval. */
  public static LiveTls of(TlsFiles files, Refusals refused, Duration look) throws IOException {
    return new LiveTls(files, refused, look);
  }

  /** Returns the context for the next connection. */
  public SSLContext context() {
    return current().context();
  }

  /** Returns the certificate that this side presents. */
  public X509Certificate own() {
    return current().material().own().getFirst();
  }

  /** Returns a value that changes whenever the files are reloaded. */
  public String state() {
    return current().state();
  }

  /** Returns why a previously accepted client is no longer trusted, or empty if it still is. */
  public Optional<String> objection(X509Certificate[] client) {
    try {
      current()
          .material()
          .trust()
          .checkClientTrusted(client, client[0].getPublicKey().getAlgorithm());
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(RefusalsTold.why(e));
    }
  }

  private synchronized Loaded current() {
    if (System.nanoTime() - lookAt >= 0) {
      lookAt = System.nanoTime() + look.toNanos();
      try {
        if (!files.state().equals(loaded.state())) {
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
      String state = files.state();
      Material material = Material.read(files);
      SSLContext context = SSLContext.getInstance("TLS");
      TrustManager[] trust = {new RefusalsTold(material, refused)};
      context.init(material.keys().toArray(KeyManager[]::new), trust, null);
      return new Loaded(state, material, context);
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot use " + files.certificate() + ": " + e.getMessage(), e);
    }
  }
}
