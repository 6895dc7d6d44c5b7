package io.signalbox.http.connector;

import io.signalbox.http.homes.Home;
import io.signalbox.http.homes.Homes;
import io.signalbox.http.tls.LiveTls;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.Trail;
import io.signalbox.protocol.connector.ConnectorId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Authenticates connectors by their certificates, and records every accepted and rejected
 * connection in the audit trail.
 */
final class Visitors {
  private static final String ACT = "connector.connect";
  private static final int URI_NAME = 6;

  private final Trail trail;
  private final Homes homes;

  Visitors(Trail trail, Homes homes) {
    this.trail = trail;
    this.homes = homes;
  }

  /** A connector that its certificate has identified. */
  record Guest(ConnectorId id, String address) {}

  /**
   * Records a certificate that is expired, revoked or not from a trusted authority. Its claimed
   * identity counts only if a trusted authority issued it, because otherwise any client could write
   * to any tenant's audit trail.
   */
  void distrusted(X509Certificate shown, boolean issued, String why) {
    Optional<ConnectorId> claimed = identity(shown);
    Optional<ConnectorId> id =
        claimed.filter(it -> issued && homes.elsewhere(it.tenant()).isEmpty());
    AuditNote note = refused(id, subject(shown), "certificate").with("why", why);
    trail.tell(
        claimed.filter(_ -> id.isEmpty()).map(it -> note.with("claims", it.text())).orElse(note));
  }

  /**
   * Returns the connector that the certificate chain identifies. Fails if the chain names no
   * connector or is no longer trusted. Trust is checked again because the connection may be much
   * older than the request, or may have resumed an earlier TLS session.
   */
  Guest admit(X509Certificate[] chain, String address, LiveTls tls) {
    if (chain.length == 0) {
      throw turnedAway(
          refused(Optional.empty(), "unknown", "no-certificate").with("address", address),
          "A connector must show its certificate.");
    }
    Optional<ConnectorId> id = identity(chain[0]);
    if (id.isEmpty()) {
      throw turnedAway(
          refused(id, subject(chain[0]), "identity").with("address", address),
          "The certificate of "
              + subject(chain[0])
              + " must have exactly one URI among its subject alternative names, of the form"
              + " spiffe://DOMAIN/tenant/TENANT/connector/NAME.");
    }
    Optional<Home> home = homes.elsewhere(id.get().tenant());
    if (home.isPresent()) {
      throw turnedAway(
          refused(Optional.empty(), "unknown", "home").with("address", address),
          "This connector's tenant has another home cluster. Connect to " + home.get().url());
    }
    Optional<String> objection = tls.objection(chain);
    if (objection.isPresent()) {
      throw turnedAway(
          refused(id, subject(chain[0]), "certificate").with("address", address), objection.get());
    }
    return new Guest(id.get(), address);
  }

  /**
   * Rejects a connector that has reached its connection limit, so that it cannot crowd out the
   * others.
   */
  Problem tooMany(Guest guest, int most) {
    String why =
        "Connector "
            + guest.id().name()
            + " already has "
            + most
            + " connections to this node, which is the limit.";
    trail.tell(
        refused(Optional.of(guest.id()), actor(guest.id()), "connections")
            .with("address", guest.address())
            .with("why", why));
    return Problem.of(429, "limited", "Limited", why);
  }

  /** Records an accepted connection. */
  void welcomed(Guest guest, X509Certificate shown) {
    trail.tell(
        AuditNote.done(guest.id().tenant(), actor(guest.id()), ACT, actor(guest.id()))
            .with("address", guest.address())
            .with("certificate", shown.getSerialNumber().toString(16)));
  }

  /**
   * Returns a check that reports why an accepted connector must be disconnected. The check reads
   * files.
   */
  Supplier<Optional<String>> watching(Guest guest, X509Certificate[] chain, LiveTls tls) {
    Instant until = chain[0].getNotAfter().toInstant();
    AtomicReference<String> seen = new AtomicReference<>("");
    return () -> {
      String now = tls.state();
      Optional<String> why =
          Instant.now().isAfter(until)
              ? Optional.of("its certificate has expired")
              : now.equals(seen.getAndSet(now)) ? Optional.empty() : tls.objection(chain);
      why.ifPresent(
          it ->
              trail.tell(
                  refused(Optional.of(guest.id()), subject(chain[0]), "certificate")
                      .with("address", guest.address())
                      .with("why", it)));
      return why;
    };
  }

  private Problem turnedAway(AuditNote note, String why) {
    trail.tell(note.with("why", why));
    return Problem.of(403, "not-allowed", "Not permitted", why);
  }

  private static AuditNote refused(Optional<ConnectorId> id, String subject, String rule) {
    return AuditNote.refused(
            id.map(ConnectorId::tenant).orElse(AuditNote.NOBODY),
            id.map(Visitors::actor).orElse("unknown"),
            ACT,
            id.map(Visitors::actor).orElse("connector"),
            rule)
        .with("subject", subject);
  }

  private static String actor(ConnectorId id) {
    return "connector:" + id.name();
  }

  private static String subject(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName();
  }

  /**
   * Extracts the connector ID. As SPIFFE specifies, a certificate with several URIs has no
   * identity.
   */
  private static Optional<ConnectorId> identity(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      List<String> uris =
          names == null
              ? List.of()
              : names.stream()
                  .filter(name -> name.getFirst().equals(URI_NAME))
                  .map(name -> String.valueOf(name.get(1)))
                  .toList();
      return uris.size() == 1 ? ConnectorId.of(uris.getFirst()) : Optional.empty();
    } catch (CertificateParsingException _) {
      return Optional.empty();
    }
  }
}
