package io.signalbox.journey;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority that issues and revokes certificates, and writes them to a folder.
 *
 * <p>Subject alternative names are written as {@code ip:127.0.0.1,dns:host,uri:spiffe://...}.
 */
final class RevokingCertificateAuthority {
  private static final Duration VALIDITY = Duration.ofDays(1);

  private final Path folder;
  private final X500Principal subject;
  private final KeyPair keys;
  private int lists;

  /** A certificate and its key, in PEM. */
  record Issued(Path certificate, Path key, X509Certificate shown) {}

  private RevokingCertificateAuthority(Path folder) throws IOException, GeneralSecurityException {
    this.folder = Files.createDirectories(folder);
    this.subject = new X500Principal("CN=" + folder.getFileName());
    this.keys = generateKeys("EC", 256);
  }

  /** Creates a root authority that is named after its folder. */
  static RevokingCertificateAuthority in(Path folder) throws Exception {
    RevokingCertificateAuthority root = new RevokingCertificateAuthority(folder);
    root.certify(root);
    return root;
  }

  /** Creates an authority whose certificate is signed by this one. */
  RevokingCertificateAuthority intermediate(String name) throws Exception {
    RevokingCertificateAuthority child = new RevokingCertificateAuthority(folder.resolve(name));
    certify(child);
    return child;
  }

  /** Returns the PEM file with the authority's own certificate. */
  Path certificate() {
    return folder.resolve("authority.pem");
  }

  Issued issue(String name, String names) throws Exception {
    return issue(name, generateKeys("EC", 256), Instant.now(), List.of(alternativeNames(names)));
  }

  Issued issueWithRsaKey(String name, String names) throws Exception {
    return issue(name, generateKeys("RSA", 2048), Instant.now(), List.of(alternativeNames(names)));
  }

  Issued issueExpired(String name, String names) throws Exception {
    Instant start = Instant.now().minus(VALIDITY.multipliedBy(3));
    return issue(name, generateKeys("EC", 256), start, List.of(alternativeNames(names)));
  }

  /** Issues a certificate that names the URL of its revocation list. */
  Issued issueWithListAt(String name, String names, String url) throws Exception {
    DistributionPoint[] points = {
      new DistributionPoint(new DistributionPointName(parseNames("uri:" + url)), null, null)
    };
    Extension list =
        Extension.create(Extension.cRLDistributionPoints, false, new CRLDistPoint(points));
    return issue(
        name, generateKeys("EC", 256), Instant.now(), List.of(alternativeNames(names), list));
  }

  /** Issues a connector's certificate in the tenant of local mode. */
  Issued connector(String file, String name) throws Exception {
    return issue(file, "uri:spiffe://bank.example/tenant/default/connector/" + name);
  }

  /** Writes a revocation list with exactly these certificates, and returns its DER file. */
  Path revoked(Issued... certificates) throws Exception {
    Instant now = Instant.now();
    X509v2CRLBuilder list = new JcaX509v2CRLBuilder(subject, Date.from(now));
    list.setNextUpdate(Date.from(now.plus(VALIDITY)));
    for (Issued issued : certificates) {
      list.addCRLEntry(issued.shown().getSerialNumber(), Date.from(now), CRLReason.unspecified);
    }
    return Files.write(
        folder.resolve("revoked-" + ++lists + ".der"), list.build(signer()).getEncoded());
  }

  private void certify(RevokingCertificateAuthority authority) throws Exception {
    List<Extension> extensions =
        List.of(
            Extension.create(Extension.basicConstraints, true, new BasicConstraints(true)),
            Extension.create(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
    X509Certificate signed = sign(authority.subject, authority.keys, Instant.now(), extensions);
    writePem(authority.certificate(), "CERTIFICATE", signed.getEncoded());
  }

  private Issued issue(String name, KeyPair pair, Instant start, List<Extension> extensions)
      throws Exception {
    X509Certificate signed = sign(new X500Principal("CN=" + name), pair, start, extensions);
    return new Issued(
        writePem(folder.resolve(name + ".pem"), "CERTIFICATE", signed.getEncoded()),
        writePem(folder.resolve(name + ".key"), "PRIVATE KEY", pair.getPrivate().getEncoded()),
        signed);
  }

  private X509Certificate sign(
      X500Principal holder, KeyPair pair, Instant start, List<Extension> extensions)
      throws Exception {
    var builder =
        new JcaX509v3CertificateBuilder(
            subject,
            new BigInteger(UUID.randomUUID().toString().replace("-", ""), 16),
            Date.from(start),
            Date.from(start.plus(VALIDITY)),
            holder,
            pair.getPublic());
    JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        identifiers.createSubjectKeyIdentifier(pair.getPublic()));
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
    for (Extension extension : extensions) {
      builder.addExtension(extension);
    }
    return new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
  }

  private ContentSigner signer() throws OperatorCreationException {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
  }

  private static Extension alternativeNames(String names) throws IOException {
    return Extension.create(Extension.subjectAlternativeName, false, parseNames(names));
  }

  private static GeneralNames parseNames(String names) {
    List<GeneralName> parsed = new ArrayList<>();
    for (String name : names.split(",", -1)) {
      String[] parts = name.split(":", 2);
      int type =
          switch (parts[0]) {
            case "ip" -> GeneralName.iPAddress;
            case "dns" -> GeneralName.dNSName;
            case "uri" -> GeneralName.uniformResourceIdentifier;
            default ->
                throw new IllegalArgumentException(
                    "The name \"" + name + "\" must start with ip:, dns: or uri:.");
          };
      parsed.add(new GeneralName(type, parts[1]));
    }
    return new GeneralNames(parsed.toArray(GeneralName[]::new));
  }

  private static KeyPair generateKeys(String algorithm, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  private static Path writePem(Path file, String label, byte[] bytes) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return Files.writeString(
        file, "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label));
  }

  /** Writes a trust store with the password "changeit" that holds only this authority. */
  Path trustStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    Path file = folder.resolve("authority.p12");
    try (InputStream pem = Files.newInputStream(certificate());
        OutputStream out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      store.store(out, "changeit".toCharArray());
    }
    return file;
  }
}
