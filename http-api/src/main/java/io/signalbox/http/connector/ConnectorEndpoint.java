package io.signalbox.http.connector;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.homecluster.HomeCluster;
import io.signalbox.http.homecluster.HomeClusters;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.outage.NodeClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener that connectors connect to. It has its own port, speaks only TLS, and serves only
 * clients that present a connector certificate.
 */
public final class ConnectorEndpoint {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorEndpoint.class);
  private static final Duration FRAME_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(3);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  /** Extra queue capacity for heartbeats and other control frames. */
  private static final int CONTROL_FRAME_CAPACITY = 64;

  private final ActorSystem<?> system;
  private final ConnectorEndpointSettings settings;
  private final CompletableFuture<BlobStore> blobs;
  private final ConnectorAuthenticator authenticator;
  private final ReloadingTlsContext tls;
  private final AtomicLong connectionCounter = new AtomicLong();
  private final AtomicLong sharedBufferCapacity;
  private final Map<ActorRef<ConnectorConnectionActor.Command>, ConnectorId> links =
      new ConcurrentHashMap<>();

  private ConnectorEndpoint(
      ActorSystem<?> system,
      ConnectorEndpointSettings settings,
      HomeClusters homeClusters,
      CompletionStage<BlobStore> blobs)
      throws IOException {
    this.system = system;
    this.settings = settings;
    this.blobs = blobs.toCompletableFuture();
    this.sharedBufferCapacity = new AtomicLong(settings.framesLimit());
    this.authenticator = new ConnectorAuthenticator(AuditTrail.of(system), homeClusters);
    this.tls = ReloadingTlsContext.of(settings.tls(), authenticator::recordUntrusted);
  }

  /**
   * Binds the listener.
   *
   * @param homeClusters the home clusters; a connector whose tenant belongs to another cluster is
   *     rejected
   * @param blobs the store for large values, once it is available
   */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system,
      ConnectorEndpointSettings settings,
      HomeClusters homeClusters,
      CompletionStage<BlobStore> blobs) {
    ConnectorEndpoint endpoint;
    try {
      endpoint = new ConnectorEndpoint(system, settings, homeClusters, blobs);
    } catch (IOException e) {
      throw new UncheckedIOException("signalbox.http.connectors: " + e.getMessage(), e);
    }
    return Http.get(system)
        .newServerAt(settings.host(), settings.port())
        .withSettings(endpoint.serverSettings())
        .enableHttps(ConnectionContext.httpsServer(endpoint::createSslEngine))
        .bind(endpoint::handle)
        .thenApply(
            binding -> {
              LOG.info("Listening for connectors on {}.", binding.localAddress());
              String phase = CoordinatedShutdown.PhaseBeforeServiceUnbind();
              CoordinatedShutdown.get(system)
                  .addTask(phase, "connectors-find-another-node", endpoint::drainConnections);
              return binding.addToCoordinatedShutdown(SHUTDOWN_GRACE, system);
            });
  }

  /** Asks connectors to reconnect to another node while their remaining calls finish here. */
  private CompletionStage<Done> drainConnections() {
    String reason = "the gateway node is leaving";
    links.keySet().forEach(link -> link.tell(new ConnectorConnectionActor.Leave(reason)));
    return CompletableFuture.completedStage(Done.getInstance());
  }

  private ServerSettings serverSettings() {
    return ServerSettings.create(
        ConfigFactory.parseString(
                """
                pekko.http.server {
                  server-header = "signalbox"
                  idle-timeout = 60s
                  max-connections = %d
                  remote-address-attribute = on
                  parsing { ssl-session-attribute = on, max-content-length = 1k }
                }
                """
                    .formatted(settings.connections()))
            .withFallback(system.settings().config()));
  }

  /**
   * Requests a client certificate without requiring one. A client without a certificate gets an
   * HTTP error, and one with an invalid certificate fails the handshake.
   */
  private SSLEngine createSslEngine() {
    SSLEngine engine = tls.context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    return engine;
  }

  /**
   * Rejects requests until the database is available, because a waiting client might be gone by
   * then.
   */
  private CompletionStage<HttpResponse> handle(HttpRequest request) {
    if (!blobs.isDone()) {
      return CompletableFuture.completedStage(
          errorResponse(
              request, ProblemException.notReady("The gateway is starting.", RETRY_AFTER)));
    }
    return blobs.thenApply(
        blobStore -> {
          try {
            return upgrade(request, blobStore);
          } catch (ProblemException problem) {
            return errorResponse(request, problem);
          }
        });
  }

  /** Builds the error response and closes the rejected client's connection. */
  private static HttpResponse errorResponse(HttpRequest request, ProblemException problem) {
    return ResponseRenderer.render(problem.toResponse(request.getUri().path()))
        .addHeader(Connection.create("close"));
  }

  private HttpResponse upgrade(HttpRequest request, BlobStore blobStore) {
    if (!request.getUri().path().equals(ConnectorFrame.PATH)) {
      throw ProblemException.notFound(
              "This listener serves only connectors, at " + ConnectorFrame.PATH + ".")
          .withCode(ErrorCode.ENDPOINT_NOT_FOUND);
    }
    var remote = request.getAttribute(AttributeKeys.remoteAddress).flatMap(it -> it.getAddress());
    String address = remote.map(it -> it.getHostAddress()).orElse("unknown");
    X509Certificate[] chain = peerCertificates(request);
    ConnectorAuthenticator.AuthenticatedConnector connector =
        authenticator.authenticate(chain, address, tls);
    if (Collections.frequency(links.values(), connector.id())
        >= settings.connectionsPerConnector()) {
      throw authenticator.tooManyConnections(connector, settings.connectionsPerConnector());
    }
    WebSocketUpgrade upgrade =
        request
            .getAttribute(AttributeKeys.webSocketUpgrade)
            .orElseThrow(
                () -> ProblemException.malformed("This endpoint requires a WebSocket upgrade."));
    for (String protocol : upgrade.getRequestedProtocols()) {
      if (protocol.equals(ConnectorFrame.PROTOCOL)) {
        // A client that disconnects before the upgrade is neither counted nor recorded as
        // connected.
        return upgrade.handleMessagesWith(
            Flow.fromMaterializer((_, _) -> connectionFlow(connector, chain, blobStore)),
            ConnectorFrame.PROTOCOL);
      }
    }
    throw ProblemException.malformed(
            "This gateway requires the WebSocket subprotocol " + ConnectorFrame.PROTOCOL + ".")
        .withCode(ErrorCode.UNSUPPORTED_PROTOCOL);
  }

  private static X509Certificate[] peerCertificates(HttpRequest request) {
    try {
      var tls = request.getAttribute(AttributeKeys.sslSession).map(it -> it.getSession());
      return tls.isPresent() && tls.get().getPeerCertificates() instanceof X509Certificate[] chain
          ? chain
          : new X509Certificate[0];
    } catch (SSLPeerUnverifiedException _) {
      return new X509Certificate[0];
    }
  }

  private Flow<Message, Message, NotUsed> connectionFlow(
      ConnectorAuthenticator.AuthenticatedConnector connector,
      X509Certificate[] chain,
      BlobStore blobStore) {
    authenticator.recordConnected(connector, chain[0]);
    int capacity = settings.maxConcurrentCalls() * 2 + CONTROL_FRAME_CAPACITY;
    ConnectorFrameBuffer frames =
        new ConnectorFrameBuffer(system, capacity, settings.frameLimit(), sharedBufferCapacity);
    ConnectorTransport transport =
        new ConnectorTransport(
            connector.id(),
            connector.address(),
            chain[0].getNotAfter().toInstant(),
            settings.frameLimit(),
            authenticator.certificateCheck(connector, chain, tls),
            frames::send,
            frames::close);
    ActorRef<ConnectorConnectionActor.Command> link =
        system.systemActorOf(
            ConnectorConnectionActor.create(transport, blobStore, settings.maxConcurrentCalls()),
            "signalbox-connector-" + connectionCounter.incrementAndGet(),
            Props.empty());
    links.put(link, connector.id());
    return Flow.fromSinkAndSourceCoupledMat(
            frames.inbound(frame -> deliver(link, frame)), frames.outbound(), Keep.left())
        .mapMaterializedValue(
            done ->
                done.whenComplete(
                    (_, failure) -> {
                      frames.releaseAll();
                      links.remove(link);
                      String end =
                          failure == null ? "was closed" : "failed: " + failure.getMessage();
                      link.tell(new ConnectorConnectionActor.Disconnected("the connection " + end));
                    }))
        .mapMaterializedValue(_ -> NotUsed.getInstance());
  }

  private CompletionStage<Done> deliver(
      ActorRef<ConnectorConnectionActor.Command> link, ConnectorFrame frame) {
    return AskPattern.ask(
        link,
        replyTo -> new ConnectorConnectionActor.FrameReceived(frame, replyTo),
        FRAME_TIMEOUT,
        system.scheduler());
  }

  /**
   * Authenticates connectors by their certificates, and records every accepted and rejected
   * connection in the audit trail.
   */
  private record ConnectorAuthenticator(AuditTrail auditTrail, HomeClusters homeClusters) {
    private static final String AUDIT_ACTION = "connector.connect";
    private static final int SAN_TYPE_URI = 6;

    /** A connector that its certificate has identified. */
    record AuthenticatedConnector(ConnectorId id, String address) {}

    /**
     * Records a certificate that is expired, revoked or not from a trusted authority. Its claimed
     * identity counts only if a trusted authority issued it, because otherwise any client could
     * write to any tenant's audit trail.
     */
    void recordUntrusted(
        X509Certificate certificate, boolean issuedByTrustedAuthority, String reason) {
      Optional<ConnectorId> claimed = identity(certificate);
      Optional<ConnectorId> id =
          claimed.filter(
              it -> issuedByTrustedAuthority && homeClusters.findRemoteHome(it.tenant()).isEmpty());
      AuditNote note = refusalNote(id, subject(certificate), "certificate").with("why", reason);
      auditTrail.record(
          claimed.filter(_ -> id.isEmpty()).map(it -> note.with("claims", it.text())).orElse(note));
    }

    /**
     * Returns the connector that the certificate chain identifies. Fails if the chain names no
     * connector or is no longer trusted. Trust is checked again because the connection may be much
     * older than the request, or may have resumed an earlier TLS session.
     */
    AuthenticatedConnector authenticate(
        X509Certificate[] chain, String address, ReloadingTlsContext tls) {
      if (chain.length == 0) {
        throw reject(
            refusalNote(Optional.empty(), "unknown", "no-certificate").with("address", address),
            "A connector must show its certificate.");
      }
      Optional<ConnectorId> id = identity(chain[0]);
      if (id.isEmpty()) {
        throw reject(
            refusalNote(id, subject(chain[0]), "identity").with("address", address),
            "The certificate of "
                + subject(chain[0])
                + " must have exactly one URI among its subject alternative names, of the form"
                + " spiffe://DOMAIN/tenant/TENANT/connector/NAME.");
      }
      Optional<HomeCluster> home = homeClusters.findRemoteHome(id.get().tenant());
      if (home.isPresent()) {
        throw reject(
            refusalNote(Optional.empty(), "unknown", "home").with("address", address),
            "This connector's tenant has another home cluster. Connect to " + home.get().url());
      }
      Optional<String> rejectionReason = tls.checkClient(chain);
      if (rejectionReason.isPresent()) {
        throw reject(
            refusalNote(id, subject(chain[0]), "certificate").with("address", address),
            rejectionReason.get());
      }
      return new AuthenticatedConnector(id.get(), address);
    }

    /**
     * Rejects a connector that has reached its connection limit, so that it cannot crowd out the
     * others.
     */
    ProblemException tooManyConnections(AuthenticatedConnector connector, int maxConnections) {
      String reason =
          "Connector %s already has %s connections to this node, which is the limit."
              .formatted(connector.id().name(), maxConnections);
      var note = refusalNote(Optional.of(connector.id()), actor(connector.id()), "connections");
      auditTrail.record(note.with("address", connector.address()).with("why", reason));
      return ProblemException.of(429, "limited", reason);
    }

    /** Records an accepted connection. */
    void recordConnected(AuthenticatedConnector connector, X509Certificate certificate) {
      String tenant = connector.id().tenant();
      auditTrail.record(
          AuditNote.done(tenant, actor(connector.id()), AUDIT_ACTION, actor(connector.id()))
              .with("address", connector.address())
              .with("certificate", certificate.getSerialNumber().toString(16)));
    }

    /**
     * Returns a check that reports why an accepted connector must be disconnected. The check reads
     * files.
     */
    Supplier<Optional<String>> certificateCheck(
        AuthenticatedConnector connector, X509Certificate[] chain, ReloadingTlsContext tls) {
      Instant expiry = chain[0].getNotAfter().toInstant();
      AtomicReference<String> lastTlsState = new AtomicReference<>("");
      return () -> {
        String tlsState = tls.fingerprint();
        Optional<String> reason =
            NodeClock.now().isAfter(expiry)
                ? Optional.of("its certificate has expired")
                : tlsState.equals(lastTlsState.getAndSet(tlsState))
                    ? Optional.empty()
                    : tls.checkClient(chain);
        if (reason.isPresent()) {
          var note = refusalNote(Optional.of(connector.id()), subject(chain[0]), "certificate");
          auditTrail.record(note.with("address", connector.address()).with("why", reason.get()));
        }
        return reason;
      };
    }

    private ProblemException reject(AuditNote note, String reason) {
      auditTrail.record(note.with("why", reason));
      return ProblemException.of(403, "not-allowed", reason);
    }

    private static AuditNote refusalNote(Optional<ConnectorId> id, String subject, String rule) {
      String tenant = id.map(ConnectorId::tenant).orElse(AuditNote.NO_TENANT);
      String actor = id.map(ConnectorAuthenticator::actor).orElse("unknown");
      String target = id.map(ConnectorAuthenticator::actor).orElse("connector");
      return AuditNote.refused(tenant, actor, AUDIT_ACTION, target, rule).with("subject", subject);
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
                    .filter(name -> name.getFirst().equals(SAN_TYPE_URI))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        return uris.size() == 1 ? ConnectorId.of(uris.getFirst()) : Optional.empty();
      } catch (CertificateParsingException _) {
        return Optional.empty();
      }
    }
  }
}
