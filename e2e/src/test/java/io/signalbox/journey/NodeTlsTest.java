package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.cluster.NodeTls;
import io.signalbox.boot.config.TlsSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes talk to each other, also while their authority is changed. */
class NodeTlsTest {
  private static final String NODES = "dns:nodes.example";
  private static final String SECRET = "only the nodes know this";

  @TempDir static Path folder = Path.of("unset");
  private static RevokingCertificateAuthority old;
  private static RevokingCertificateAuthority next;
  private static RevokingCertificateAuthority.Issued ofOld;
  private static RevokingCertificateAuthority.Issued ofNext;
  private static Path both;

  /** Both authorities have one name, as when only the key is another: what counts is who signed. */
  @BeforeAll
  static void issue() throws Exception {
    old = RevokingCertificateAuthority.in(folder.resolve("old/authority"));
    next = RevokingCertificateAuthority.in(folder.resolve("next/authority"));
    ofOld = old.issue("first", NODES);
    ofNext = next.issue("second", NODES);
    both = join("both.pem", old.certificate(), next.certificate());
  }

  @Test
  void aNodeWithAnUntrustedAuthorityCannotConnectInEitherDirection() throws Exception {
    NodeTls node = node(ofOld, old.certificate());
    NodeTls foreign = node(ofNext, both);
    assertThat(talk(foreign, node)).isFalse();
    assertThat(talk(node, foreign)).isFalse();
  }

  @Test
  void nodesOfTheOldAndTheNewAuthorityTalkWhileBothAreTrusted() throws Exception {
    NodeTls before = node(ofOld, both);
    NodeTls after = node(ofNext, both);
    assertThat(talk(before, after)).isTrue();
    assertThat(talk(after, before)).isTrue();
  }

  @Test
  void theNextConnectionIsMadeWithTheNewFiles() throws Exception {
    Path certificate = join("tls.crt", ofOld.certificate());
    Path key = join("tls.key", ofOld.key());
    Path authorities = join("ca.crt", old.certificate());
    NodeTls node =
        node(new RevokingCertificateAuthority.Issued(certificate, key, ofOld.shown()), authorities);
    NodeTls renewed = node(ofNext, next.certificate());
    assertThat(talk(node, renewed)).isFalse();
    join("tls.crt", ofNext.certificate());
    join("tls.key", ofNext.key());
    join("ca.crt", next.certificate());
    assertThat(Eventually.get("they talk", () -> talk(node, renewed), it -> it)).isTrue();
    assertThat(talk(node, node(ofOld, both))).isFalse();
  }

  @Test
  void aCertificateMayHaveIntermediateCertificates() throws Exception {
    RevokingCertificateAuthority between = old.intermediate("between");
    RevokingCertificateAuthority.Issued last = between.issue("last", NODES);
    Path chain = join("chain.pem", last.certificate(), between.certificate());
    NodeTls node = node(ofOld, old.certificate());
    NodeTls far =
        node(
            new RevokingCertificateAuthority.Issued(chain, last.key(), last.shown()),
            old.certificate());
    assertThat(talk(far, node)).isTrue();
    assertThat(talk(node, far)).isTrue();
  }

  @Test
  void aCertificateThatSharesNoNameWithTheNodesIsRefused() throws Exception {
    NodeTls node = node(ofOld, old.certificate());
    NodeTls other = node(old.issue("other", "dns:other.example"), old.certificate());
    assertThat(talk(other, node)).isFalse();
  }

  @Test
  void aSecretAdmitsOnlyNodesThatKnowIt() throws Exception {
    NodeTls node = NodeTls.ofSecret(SECRET);
    NodeTls same = NodeTls.ofSecret(SECRET);
    NodeTls other = NodeTls.ofSecret("the secret of another cluster");
    assertThat(talk(same, node)).isTrue();
    assertThat(talk(other, node)).isFalse();
    assertThat(talk(node, other)).isFalse();
  }

  @Test
  void aCallerThatTrustsTheNodeButHasNoKeyIsRefused() throws Exception {
    NodeTls node = NodeTls.ofSecret(SECRET);
    SSLEngine member = node.createClientSSLEngine("called", 1);
    assertThat(shakeHands(member, node.createServerSSLEngine("called", 1))).isTrue();
    var certificate = member.getSession().getPeerCertificates()[0];
    assertThat(certificate.getPublicKey().getEncoded())
        .as("the key that OpenSSL computes, which no release may change")
        .asBase64Encoded()
        .isEqualTo("MCowBQYDK2VwAyEAvAvIetwBEX4yMTDMyKkOG29YXvTY6hgRpnvFFsyFVes=");

    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("node", certificate);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    SSLEngine stranger = context.createSSLEngine();
    stranger.setUseClientMode(true);
    assertThat(shakeHands(stranger, node.createServerSSLEngine("called", 1))).isFalse();
  }

  private static NodeTls node(RevokingCertificateAuthority.Issued own, Path authorities)
      throws IOException {
    return NodeTls.of(
        new TlsSettings(own.certificate(), own.key(), authorities, Duration.ofMillis(100)));
  }

  private static Path join(String name, Path... files) throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : files) {
      all.append(Files.readString(file));
    }
    return Files.writeString(folder.resolve(name), all);
  }

  /** Whether both are content with each other, without a network between them. */
  private static boolean talk(NodeTls caller, NodeTls called) throws SSLException {
    SSLEngine client = caller.createClientSSLEngine("called", 1);
    SSLEngine server = called.createServerSSLEngine("called", 1);
    return shakeHands(client, server)
        && caller.verifyClientSession("called", client.getSession()).isEmpty()
        && called.verifyServerSession("called", server.getSession()).isEmpty();
  }

  private static boolean shakeHands(SSLEngine client, SSLEngine server) {
    ByteBuffer there = ByteBuffer.allocate(1 << 16);
    ByteBuffer back = ByteBuffer.allocate(1 << 16);
    try {
      client.beginHandshake();
      server.beginHandshake();
      while (shaking(client) || shaking(server)) {
        step(client, back, there);
        step(server, there, back);
      }
    } catch (SSLException _) {
      return false;
    }
    return true;
  }

  private static boolean shaking(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> {
        var _ = engine.wrap(ByteBuffer.allocate(0), out);
      }
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        var _ = engine.unwrap(in, ByteBuffer.allocate(1 << 15));
        in.compact();
      }
      case FINISHED, NOT_HANDSHAKING -> {}
    }
  }
}
