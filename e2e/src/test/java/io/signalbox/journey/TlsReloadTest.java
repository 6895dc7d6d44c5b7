package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the current TLS files determine which certificates are accepted. */
class TlsReloadTest {
  private static final String BRANCH = "uri:spiffe://bank.example/tenant/default/connector/branch";

  private Path folder = Path.of("");

  @BeforeEach
  void make() throws Exception {
    folder = TestDataFolders.make("tls");
  }

  @AfterEach
  void delete() throws Exception {
    TestDataFolders.delete(folder);
  }

  private static ReloadingTlsContext trusting(
      RevokingCertificateAuthority.Issued own, Path authorities, Path revoked) throws Exception {
    return ReloadingTlsContext.of(
        new TlsFiles(own.certificate(), own.key(), authorities, Optional.of(revoked)),
        (_, _, _) -> {});
  }

  private static Optional<String> objection(
      ReloadingTlsContext tls, RevokingCertificateAuthority.Issued to) {
    return tls.checkClient(new X509Certificate[] {to.shown()});
  }

  @Test
  void aCertificateOnAReloadedRevocationListIsRefused() throws Exception {
    RevokingCertificateAuthority bank = RevokingCertificateAuthority.in(folder.resolve("bank"));
    RevokingCertificateAuthority.Issued gateway = bank.issue("gateway", "ip:127.0.0.1");
    RevokingCertificateAuthority.Issued branch = bank.issue("branch", BRANCH);
    Path revoked = Files.copy(bank.revoked(), folder.resolve("revoked.crl"));
    ReloadingTlsContext tls = trusting(gateway, bank.certificate(), revoked);
    assertThat(objection(tls, branch)).isEmpty();
    Files.write(revoked, Files.readAllBytes(bank.revoked(branch)));
    assertThat(
            Eventually.get("the list is read", () -> objection(tls, branch), Optional::isPresent))
        .hasValueSatisfying(why -> assertThat(why).contains("revoked"));
    assertThat(objection(tls, bank.issue("other", BRANCH))).isEmpty();
  }

  /** PKCS #1, which cert-manager writes unless it is told otherwise. */
  @Test
  void anRsaKeyMayBeInPkcs1Format() throws Exception {
    RevokingCertificateAuthority bank = RevokingCertificateAuthority.in(folder.resolve("bank"));
    RevokingCertificateAuthority.Issued gateway = bank.issueWithRsaKey("gateway", "ip:127.0.0.1");
    String pem = Files.readString(gateway.key()).replaceAll("-----.*-----", "");
    byte[] wrapped = Base64.getMimeDecoder().decode(pem);
    // PKCS #8 is 26 bytes that say "RSA", and then the key as PKCS #1 has it
    String key =
        Base64.getEncoder().encodeToString(Arrays.copyOfRange(wrapped, 26, wrapped.length));
    Path bare =
        Files.writeString(
            folder.resolve("bare.key"),
            "-----BEGIN RSA PRIVATE KEY-----\n%s\n-----END RSA PRIVATE KEY-----\n".formatted(key));
    ReloadingTlsContext tls =
        trusting(
            new RevokingCertificateAuthority.Issued(gateway.certificate(), bare, gateway.shown()),
            bank.certificate(),
            bank.revoked());
    assertThat(objection(tls, bank.issue("branch", BRANCH))).isEmpty();
  }

  /** Else whoever gets a certificate could have the gateway call any address. */
  @Test
  void noRevocationListIsFetchedFromACertificatesDistributionPoint() throws Exception {
    RevokingCertificateAuthority bank = RevokingCertificateAuthority.in(folder.resolve("bank"));
    RevokingCertificateAuthority partner =
        RevokingCertificateAuthority.in(folder.resolve("partner"));
    Path both = folder.resolve("both.pem");
    Files.writeString(
        both, Files.readString(bank.certificate()) + Files.readString(partner.certificate()));
    try (RecordingService lists =
        RecordingService.open().on("/list", _ -> RecordingService.Said.json(404, "{}"))) {
      RevokingCertificateAuthority.Issued branch =
          partner.issueWithListAt("branch", BRANCH, lists.url() + "/list");
      ReloadingTlsContext tls =
          trusting(bank.issue("gateway", "ip:127.0.0.1"), both, bank.revoked());
      assertThat(objection(tls, branch)).isPresent();
      assertThat(lists.received("/list")).isEmpty();
    }
  }
}
