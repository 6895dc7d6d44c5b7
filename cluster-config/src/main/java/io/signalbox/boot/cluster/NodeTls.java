package io.signalbox.boot.cluster;

import io.signalbox.boot.config.TlsSettings;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.ssl.PeerSubjectVerifier;
import scala.Option;

/**
 * Mutual TLS between nodes. Each node presents a certificate from an authority that the other
 * trusts, and the two certificates must share a name.
 */
public final class NodeTls implements SSLEngineProvider {
  private final ReloadingTlsContext tls;

  private NodeTls(ReloadingTlsContext tls) {
    this.tls = tls;
  }

  /** Loads the certificate files. */
  public static NodeTls of(TlsSettings settings) throws IOException {
    TlsFiles files =
        new TlsFiles(
            settings.certificate(), settings.key(), settings.authority(), Optional.empty());
    // The caller logs the reason for a rejection.
    return new NodeTls(ReloadingTlsContext.of(files, (_, _, _) -> {}, settings.reloadInterval()));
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
    SSLEngine engine = tls.context().createSSLEngine(host, port);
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
    return new PeerSubjectVerifier(tls.certificate()).verifyClientSession("", session);
  }
}
