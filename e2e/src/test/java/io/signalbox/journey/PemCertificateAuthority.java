package io.signalbox.journey;

import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A certificate authority that issues PEM files with the JDK's keytool. */
final class PemCertificateAuthority {
  private static final String PASSWORD = "only-for-tests";
  private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private final Path folder;
  private final Path store;
  private int given;

  PemCertificateAuthority(Path folder) throws Exception {
    this.folder = Files.createDirectories(folder);
    this.store = folder.resolve("store.p12");
    make("authority", "CN=authority", "-ext", "bc:critical=ca:true");
    pem("authority.pem", "CERTIFICATE", certificate("authority").getEncoded());
  }

  /** Writes a new certificate and its key where the last ones were; answers with the former. */
  X509Certificate renew() throws Exception {
    String alias = "node-" + ++given;
    make(alias, "CN=signalbox", "-signer", "authority");
    X509Certificate certificate = (X509Certificate) certificate(alias);
    byte[] key = open().getKey(alias, PASSWORD.toCharArray()).getEncoded();
    pem("node-key.pem", "PRIVATE KEY", key);
    pem("node.pem", "CERTIFICATE", certificate.getEncoded());
    return certificate;
  }

  /** The gateway's settings that name the files. */
  String settings() {
    return """
    signalbox.cluster.tls {
      certificate = "%1$s/node.pem", key = "%1$s/node-key.pem", authority = "%1$s/authority.pem", reload-interval = 200ms
    }
    """
        .formatted(folder);
  }

  private void make(String alias, String name, String... more) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "RSA",
                "-alias",
                alias,
                "-dname",
                name,
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
    command.addAll(List.of(more));
    Path said = folder.resolve("keytool.out");
    Process keytool =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile()).start();
    if (!keytool.waitFor(TestTime.scale(60), TimeUnit.SECONDS) || keytool.exitValue() != 0) {
      throw new IOException("keytool: " + Files.readString(said));
    }
  }

  private KeyStore open() throws Exception {
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }

  private Certificate certificate(String alias) throws Exception {
    return open().getCertificate(alias);
  }

  private void pem(String file, String kind, byte[] content) throws IOException {
    String text =
        "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n"
            .formatted(kind, LINES.encodeToString(content));
    Path next = Files.writeString(folder.resolve(file + ".next"), text);
    Files.move(next, folder.resolve(file), StandardCopyOption.ATOMIC_MOVE);
  }
}
