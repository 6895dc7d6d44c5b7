package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests nodes that authenticate each other with certificates that are renewed while they run. */
@Tag("long")
class SecureNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  /** Looks at a certificate without believing it. */
  private static final X509TrustManager CURIOUS =
      new X509TrustManager() {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
          return new X509Certificate[0];
        }
      };

  @Test
  void aNodeWithAWrongCertificateIsRefusedAndRenewalNeedsNoRestart() throws Exception {
    Path data = TestDataFolders.make("secure");
    PemCertificateAuthority own = new PemCertificateAuthority(data.resolve("own"));
    PemCertificateAuthority foreign = new PemCertificateAuthority(data.resolve("foreign"));
    X509Certificate first = own.renew();
    foreign.renew();
    List<Integer> ports = freePorts();
    String contacts =
        "signalbox.cluster.discovery { method = static, contacts = [\"127.0.0.1:%d\", \"127.0.0.1:%d\"] }\n"
            .formatted(ports.get(2), ports.get(3));
    try (ServerProcess one = node(data, "one", own, ports.get(0), ports.get(2), contacts);
        ServerProcess two = node(data, "two", own, ports.get(1), ports.get(3), contacts)) {
      Client client = one.ready();
      two.ready();
      Eventually.get("two members", () -> members(client), count -> count == 2);
      assertThat(shown(ports.getFirst())).isEqualTo(first.getSerialNumber());

      String seeds = "signalbox.cluster.seeds = [\"127.0.0.1:%d\"]\n".formatted(ports.getFirst());
      try (ServerProcess _ = node(data, "three", foreign, ports.get(4), ports.get(5), seeds)) {
        Path log = data.resolve("three/logs/signalbox.log");
        Eventually.get(
            "it is turned away",
            () -> Files.exists(log) ? Files.readString(log) : "",
            text -> text.contains("SSLHandshakeException"));
        assertThat(members(client)).isEqualTo(2);
      }

      X509Certificate second = own.renew();
      Eventually.get(
          "the new certificate",
          () -> shown(ports.getFirst()),
          serial -> serial.equals(second.getSerialNumber()));
      assertThat(members(client)).isEqualTo(2);
    }
    TestDataFolders.delete(data);
  }

  private static int members(Client client) throws Exception {
    return client.get("/v1/cluster").expect(200).json().path("members").size();
  }

  private static ServerProcess node(
      Path data,
      String name,
      PemCertificateAuthority certificates,
      int port,
      int contact,
      String more)
      throws Exception {
    Path own = Files.createDirectory(data.resolve(name));
    Path settings =
        Files.writeString(
            own.resolve("settings.conf"),
            "signalbox.cluster { port = %d, discovery.port = %d }\n".formatted(port, contact)
                + more
                + certificates.settings());
    return ServerProcess.start(
        own,
        "--port",
        "0",
        "--config",
        settings.toString(),
        "--db-url",
        LiveGateway.address(DATABASE));
  }

  /** The certificate by which the node on this port is known right now. */
  private static BigInteger shown(int port) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {CURIOUS}, new SecureRandom());
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.startHandshake();
      return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
    }
  }

  private static List<Integer> freePorts() throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      ports.add(Ports.free());
    }
    return ports;
  }
}
