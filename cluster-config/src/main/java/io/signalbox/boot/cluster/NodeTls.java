package io.signalbox.boot.cluster;

import io.signalbox.boot.config.TlsSettings;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.ssl.PeerSubjectVerifier;
import scala.Option;

/**
 * Mutual TLS between nodes. Each node presents a certificate from an authority that the other
 * trusts, and the two certificates must share a name. A certificate from the secret is its own
 * authority.
 */
public final class NodeTls implements SSLEngineProvider {
  private final Supplier<SSLContext> context;
  private final Optional<ReloadingTlsContext> files;

  private NodeTls(Supplier<SSLContext> context, Optional<ReloadingTlsContext> files) {
    this.context = context;
    this.files = files;
  }

  /** Admits only nodes that know this secret. */
  public static NodeTls ofSecret(String secret) throws IOException {
    SSLContext context = SecretCertificate.context(secret);
    return new NodeTls(() -> context, Optional.empty());
  }

  /** Loads the certificate files. */
  public static NodeTls of(TlsSettings settings) throws IOException {
    TlsFiles files =
        new TlsFiles(
            settings.certificate(), settings.key(), settings.authority(), Optional.empty());
    // The caller logs the reason for a rejection.
    var tls = ReloadingTlsContext.of(files, (_, _, _) -> {}, settings.reloadInterval());
    return new NodeTls(tls::context, Optional.of(tls));
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    SSLEngine engine = engine(host, port);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    SSLEngine engine = engine(host, port);
    engine.setUseClientMode(true);
    return engine;
  }

  private SSLEngine engine(String host, int port) {
    SSLEngine engine = context.get().createSSLEngine(host, port);
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
    return engine;
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return verifyPeerSubject(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return verifyPeerSubject(session);
  }

  /**
   * Checks the peer's name, because the authority may also issue certificates outside this cluster.
   * Addresses are not compared, because they change and one certificate serves all nodes.
   */
  private Option<Throwable> verifyPeerSubject(SSLSession session) {
    return files
        .map(it -> new PeerSubjectVerifier(it.certificate()).verifyClientSession("", session))
        .orElse(Option.empty());
  }
}
