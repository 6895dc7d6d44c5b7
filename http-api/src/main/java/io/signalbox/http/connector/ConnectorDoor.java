package io.signalbox.http.connector;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.homes.Homes;
import io.signalbox.http.tls.LiveTls;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Responses;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.audit.Trail;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.Frame;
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
public final class ConnectorDoor {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorDoor.class);
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration SHUTDOWN = Duration.ofSeconds(3);
  private static final Duration SOON = Duration.ofSeconds(2);

  /** Extra queue capacity for heartbeats and other control frames. */
  private static final int SPARE = 64;

  private final ActorSystem<?> system;
  private final DoorSettings settings;
  private final CompletableFuture<Blobs> blobs;
  private final Visitors visitors;
  private final LiveTls tls;
  private final AtomicLong number = new AtomicLong();
  private final AtomicLong room;
  private final Map<ActorRef<Link.Word>, ConnectorId> links = new ConcurrentHashMap<>();

  private ConnectorDoor(
      ActorSystem<?> system, DoorSettings settings, Homes homes, CompletionStage<Blobs> blobs)
      throws IOException {
    this.system = system;
    this.settings = settings;
    this.blobs = blobs.toCompletableFuture();
    this.room = new AtomicLong(settings.framesLimit());
    this.visitors = new Visitors(Trail.of(system), homes);
    this.tls = LiveTls.of(settings.tls(), visitors::distrusted);
  }

  /**
   * Binds the listener.
   *
   * @param homes the home clusters; a connector whose tenant belongs to another cluster is rejected
   * @param blobs the store for large values, once it is available
   */
  public static CompletionStage<ServerBinding> open(
      ActorSystem<?> system, DoorSettings settings, Homes homes, CompletionStage<Blobs> blobs) {
    ConnectorDoor door;
    try {
      door = new ConnectorDoor(system, settings, homes, blobs);
    } catch (IOException e) {
      throw new UncheckedIOException("signalbox.http.connectors: " + e.getMessage(), e);
    }
    return Http.get(system)
        .newServerAt(settings.host(), settings.port())
        .withSettings(door.server())
        .enableHttps(ConnectionContext.httpsServer(door::engine))
        .bind(door::answer)
        .thenApply(
            binding -> {
              LOG.info("Listening for connectors on {}.", binding.localAddress());
              CoordinatedShutdown.get(system)
                  .addTask(
                      CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                      "connectors-find-another-node",
                      door::leave);
              return binding.addToCoordinatedShutdown(SHUTDOWN, system);
            });
  }

  /** Asks connectors to reconnect to another node while their remaining calls finish here. */
  private CompletionStage<Done> leave() {
    links.keySet().forEach(link -> link.tell(new Link.Leave("the gateway node is leaving")));
    return CompletableFuture.completedStage(Done.getInstance());
  }

  private ServerSettings server() {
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
  private SSLEngine engine() {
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
  private CompletionStage<HttpResponse> answer(HttpRequest request) {
    if (!blobs.isDone()) {
      return CompletableFuture.completedStage(
          refused(request, Problem.notReady("The gateway is starting.", SOON)));
    }
    return blobs.thenApply(
        there -> {
          try {
            return admitted(request, there);
          } catch (Problem no) {
            return refused(request, no);
          }
        });
  }

  /** Builds the error response and closes the rejected client's connection. */
  private static HttpResponse refused(HttpRequest request, Problem no) {
    return Responses.render(no.answer(request.getUri().path()))
        .addHeader(Connection.create("close"));
  }

  private HttpResponse admitted(HttpRequest request, Blobs there) {
    if (!request.getUri().path().equals(Frame.PATH)) {
      throw Problem.notFound("This listener serves only connectors, at " + Frame.PATH + ".")
          .withCode(ErrorCode.ENDPOINT_NOT_FOUND);
    }
    String address =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(it -> it.getAddress())
            .map(it -> it.getHostAddress())
            .orElse("unknown");
    X509Certificate[] chain = chain(request);
    Visitors.Guest guest = visitors.admit(chain, address, tls);
    if (Collections.frequency(links.values(), guest.id()) >= settings.each()) {
      throw visitors.tooMany(guest, settings.each());
    }
    WebSocketUpgrade upgrade =
        request
            .getAttribute(AttributeKeys.webSocketUpgrade)
            .orElseThrow(() -> Problem.malformed("This endpoint requires a WebSocket upgrade."));
    for (String protocol : upgrade.getRequestedProtocols()) {
      if (protocol.equals(Frame.PROTOCOL)) {
        // A client that disconnects before the upgrade is neither counted nor recorded as
        // connected.
        return upgrade.handleMessagesWith(
            Flow.fromMaterializer((_, _) -> conversation(guest, chain, there)), Frame.PROTOCOL);
      }
    }
    throw Problem.malformed(
            "This gateway requires the WebSocket subprotocol " + Frame.PROTOCOL + ".")
        .withCode(ErrorCode.UNSUPPORTED_PROTOCOL);
  }

  private static X509Certificate[] chain(HttpRequest request) {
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

  private Flow<Message, Message, NotUsed> conversation(
      Visitors.Guest guest, X509Certificate[] chain, Blobs there) {
    visitors.welcomed(guest, chain[0]);
    Mail mail = new Mail(system, settings.places() * 2 + SPARE, settings.frameLimit(), room);
    Line line =
        new Line(
            guest.id(),
            guest.address(),
            chain[0].getNotAfter().toInstant(),
            settings.frameLimit(),
            visitors.watching(guest, chain, tls),
            mail::say,
            mail::close);
    ActorRef<Link.Word> link =
        system.systemActorOf(
            Link.create(line, there, settings.places()),
            "signalbox-connector-" + number.incrementAndGet(),
            Props.empty());
    links.put(link, guest.id());
    return Flow.fromSinkAndSourceCoupledMat(
            mail.in(frame -> heard(link, frame)), mail.out(), Keep.left())
        .mapMaterializedValue(
            done -> {
              var _ =
                  done.whenComplete(
                      (_, failure) -> {
                        mail.over();
                        links.remove(link);
                        link.tell(
                            new Link.Over(
                                failure == null
                                    ? "the connection was closed"
                                    : "the connection failed: " + failure.getMessage()));
                      });
              return NotUsed.getInstance();
            });
  }

  private CompletionStage<Done> heard(ActorRef<Link.Word> link, Frame frame) {
    return AskPattern.ask(link, to -> new Link.Heard(frame, to), PATIENCE, system.scheduler());
  }
}
