package io.signalbox.journey;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** A certificate authority that issues and revokes certificates with the JDK's keytool. */
final class RevokingCertificateAuthority {
  private static final String PASSWORD = "changeit";

  private final Path folder;
  private final Path store;
  private int lists;

  /** A certificate and its key, in PEM. */
  record Issued(Path certificate, Path key, X509Certificate shown) {}

  private RevokingCertificateAuthority(Path folder) {
    this.folder = folder;
    this.store = folder.resolve("authority.p12");
  }

  static RevokingCertificateAuthority in(Path folder) throws Exception {
    Files.createDirectories(folder);
    RevokingCertificateAuthority authority = new RevokingCertificateAuthority(folder);
    authority.keytool(
        "-genkeypair",
        "-alias",
        "authority",
        "-keyalg",
        "EC",
        "-dname",
        "CN=" + folder.getFileName(),
        "-ext",
        "bc:c=ca:true",
        "-ext",
        "ku:c=keyCertSign,cRLSign",
        "-validity",
        "2");
    Files.writeString(
        authority.certificate(), pem("CERTIFICATE", authority.shown("authority").getEncoded()));
    return authority;
  }

  /** Whom the other side is to trust. */
  Path certificate() {
    return folder.resolve("authority.pem");
  }

  /**
   * A certificate for these names.
   *
   * @param names as keytool writes them: {@code ip:127.0.0.1,uri:spiffe://...}
   * @param more further options of keytool
   */
  Issued issue(String name, String names, String... more) throws Exception {
    List<String> line = new ArrayList<>(List.of("-genkeypair", "-alias", name, "-keyalg", "EC"));
    line.addAll(List.of("-dname", "CN=" + name, "-signer", "authority"));
    line.addAll(List.of("-ext", "san=" + names, "-validity", "1"));
    line.addAll(List.of(more));
    keytool(line.toArray(String[]::new));
    X509Certificate shown = shown(name);
    Path certificate = folder.resolve(name + ".pem");
    Path key = folder.resolve(name + ".key");
    Files.writeString(certificate, pem("CERTIFICATE", shown.getEncoded()));
    Files.writeString(
        key, pem("PRIVATE KEY", keys().getKey(name, PASSWORD.toCharArray()).getEncoded()));
    return new Issued(certificate, key, shown);
  }

  /** A connector's, in the tenant of local mode. */
  Issued connector(String file, String name) throws Exception {
    return issue(file, "uri:spiffe://bank.example/tenant/default/connector/" + name);
  }

  /** Its list of what it has taken back: these. */
  Path revoked(Issued... all) throws Exception {
    List<String> line = new ArrayList<>(List.of("-gencrl", "-alias", "authority"));
    // keytool makes no list without an entry
    line.addAll(List.of("-id", "1"));
    for (Issued it : all) {
      line.addAll(List.of("-id", it.shown().getSerialNumber().toString()));
    }
    Path made = folder.resolve("revoked-" + ++lists + ".der");
    line.addAll(List.of("-file", made.toString()));
    keytool(line.toArray(String[]::new));
    return made;
  }

  private X509Certificate shown(String alias) throws Exception {
    Certificate certificate = keys().getCertificate(alias);
    return (X509Certificate) certificate;
  }

  private KeyStore keys() throws IOException, GeneralSecurityException {
    return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
  }

  private void keytool(String... arguments) throws Exception {
    String program = Path.of(System.getProperty("java.home", ""), "bin", "keytool").toString();
    List<String> line =
        Stream.concat(
                Stream.of(program, "-keystore", store.toString(), "-storepass", PASSWORD),
                Stream.of(arguments))
            .toList();
    Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(said);
    }
  }

  private static String pem(String what, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(what, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes), what);
  }
}
