package io.signalbox.http.connector;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.homecluster.HomeClusters;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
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
              CoordinatedShutdown.get(system)
                  .addTask(
                      CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                      "connectors-find-another-node",
                      endpoint::drainConnections);
              return binding.addToCoordinatedShutdown(SHUTDOWN_GRACE, system);
            });
  }

  /** Asks connectors to reconnect to another node while their remaining calls finish here. */
  private CompletionStage<Done> drainConnections() {
    links
        .keySet()
        .forEach(
            link -> link.tell(new ConnectorConnectionActor.Leave("the gateway node is leaving")));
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
    String address =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(it -> it.getAddress())
            .map(it -> it.getHostAddress())
            .orElse("unknown");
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
      return request
                  .getAttribute(AttributeKeys.sslSession)
                  .map(it -> it.getSession())
                  .orElseThrow(() -> new SSLPeerUnverifiedException("no TLS"))
                  .getPeerCertificates()
              instanceof X509Certificate[] chain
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
    ConnectorFrameBuffer frames =
        new ConnectorFrameBuffer(
            system,
            settings.maxConcurrentCalls() * 2 + CONTROL_FRAME_CAPACITY,
            settings.frameLimit(),
            sharedBufferCapacity);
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
            done -> {
              var _ =
                  done.whenComplete(
                      (_, failure) -> {
                        frames.releaseAll();
                        links.remove(link);
                        link.tell(
                            new ConnectorConnectionActor.Disconnected(
                                failure == null
                                    ? "the connection was closed"
                                    : "the connection failed: " + failure.getMessage()));
                      });
              return NotUsed.getInstance();
            });
  }

  private CompletionStage<Done> deliver(
      ActorRef<ConnectorConnectionActor.Command> link, ConnectorFrame frame) {
    return AskPattern.ask(
        link,
        replyTo -> new ConnectorConnectionActor.FrameReceived(frame, replyTo),
        FRAME_TIMEOUT,
        system.scheduler());
  }
}
