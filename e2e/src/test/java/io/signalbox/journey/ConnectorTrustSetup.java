package io.signalbox.journey;

import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Sets up the certificates and the gateway's listener for connector tests. */
record ConnectorTrustSetup(
    Path folder,
    RevokingCertificateAuthority authority,
    RevokingCertificateAuthority.Issued gateway,
    Path revoked,
    int port,
    PrivateNetwork network) {
  static ConnectorTrustSetup open() {
    PrivateNetwork network = new PrivateNetwork();
    try {
      Path folder = TestDataFolders.make("connector");
      RevokingCertificateAuthority authority =
          RevokingCertificateAuthority.in(folder.resolve("bank"));
      String names = "ip:127.0.0.1,ip:" + network.outside();
      return new ConnectorTrustSetup(
          folder,
          authority,
          authority.issue("gateway", names),
          Files.copy(authority.revoked(), folder.resolve("revoked.crl")),
          Ports.free(),
          network);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Another gateway that trusts the same ones. */
  ConnectorTrustSetup at(int other) {
    return new ConnectorTrustSetup(folder, authority, gateway, revoked, other, network);
  }

  String url() {
    return "wss://127.0.0.1:" + port;
  }

  String settings() {
    return """
    signalbox.agents.tools.egress.loopback = refused
    signalbox.http.connectors {
      enabled = true, port = %d
      certificate = "%s", key = "%s", authorities = "%s", revoked = "%s"
    }
    """
        .formatted(port, gateway.certificate(), gateway.key(), authority.certificate(), revoked);
  }

  void revoke(RevokingCertificateAuthority.Issued it) throws Exception {
    Files.write(revoked, Files.readAllBytes(authority.revoked(it)));
  }

  ConnectorProcess connector(String file, String name, String settings) throws Exception {
    return connector(List.of(), file, name, settings, url());
  }

  ConnectorProcess connector(
      List<String> by, String file, String name, String settings, String gateway) throws Exception {
    return ConnectorProcess.start(
        by, folder, authority.connector(file, name), authority, settings, gateway);
  }

  /** What somebody with this certificate speaks TLS with. */
  SSLContext tls(RevokingCertificateAuthority.Issued identity) throws IOException {
    return ReloadingTlsContext.of(
            new TlsFiles(
                identity.certificate(), identity.key(), authority.certificate(), Optional.empty()),
            (_, _, _) -> {})
        .context();
  }

  /** Connects as this one; answers with what completes when the gateway closes the connection. */
  CompletableFuture<String> call(RevokingCertificateAuthority.Issued identity) throws Exception {
    CompletableFuture<String> closed = new CompletableFuture<>();
    HttpClient.newBuilder()
        .sslContext(tls(identity))
        .build()
        .newWebSocketBuilder()
        .subprotocols(ConnectorFrame.PROTOCOL)
        .buildAsync(
            URI.create(url() + ConnectorFrame.PATH),
            new WebSocket.Listener() {
              @Override
              public @Nullable CompletionStage<?> onClose(
                  WebSocket socket, int status, String reason) {
                closed.complete(reason);
                return null;
              }

              @Override
              public void onError(WebSocket socket, Throwable failure) {
                closed.complete(failure.toString());
              }
            })
        .get(TestTime.scale(20), TimeUnit.SECONDS);
    return closed;
  }

  void close() throws Exception {
    network.close();
    TestDataFolders.delete(folder);
  }
}
