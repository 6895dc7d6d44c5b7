package io.signalbox.protocol.support.net;

import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Finds out which servers can renegotiate, because they have completed a handshake below TLS 1.3.
 * The JDK's client reports a failed renegotiation like a failed first handshake, although the
 * server may have read the request by then. It is safe for concurrent use.
 */
final class RenegotiationTracker {
  /** A client has given a handshake up by this time. */
  private static final Duration MAX_HANDSHAKE = Duration.ofMinutes(2);

  /** Further servers are assumed to renegotiate. */
  private static final int MAX_SERVERS = 100_000;

  private final SSLContext tls;
  private final Queue<Handshake> open = new ConcurrentLinkedQueue<>();
  private final Map<String, Boolean> canRenegotiate = new ConcurrentHashMap<>();

  private record Handshake(SSLEngine engine, String server, long startNanos) {}

  RenegotiationTracker(SSLContext tls) {
    this.tls = tls;
  }

  /** Returns the context through which the client must make its connections. */
  SSLContext context() {
    return new SSLContext(new TrackingContext(), tls.getProvider(), tls.getProtocol()) {};
  }

  /** Returns false only if the server is known to have completed no handshake below TLS 1.3. */
  boolean mayRenegotiate(URI target) {
    open.removeIf(this::hasEnded);
    int port = target.getPort() < 0 ? 443 : target.getPort();
    return canRenegotiate.getOrDefault(name(String.valueOf(target.getHost()), port), true);
  }

  /** Returns whether the handshake has ended, and notes its protocol if it has succeeded. */
  private boolean hasEnded(Handshake handshake) {
    // An engine keeps its last session, also after a failure.
    SSLSession session = handshake.engine().getSession();
    if (session.getCipherSuite().equals("SSL_NULL_WITH_NULL_NULL")) {
      return handshake.engine().isInboundDone()
          || System.nanoTime() - handshake.startNanos() > MAX_HANDSHAKE.toNanos();
    }
    if (NetworkFailure.allowsRenegotiation(session)) {
      canRenegotiate.replace(handshake.server(), true);
    }
    return true;
  }

  private static String name(String host, int port) {
    return host.replaceAll("[\\[\\]]|\\.$", "").toLowerCase(Locale.ROOT) + ":" + port;
  }

  /** Hands out the real context's engines, and remembers each until its handshake has ended. */
  private final class TrackingContext extends SSLContextSpi {
    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      open.removeIf(RenegotiationTracker.this::hasEnded);
      var handshake =
          new Handshake(tls.createSSLEngine(host, port), name(host, port), System.nanoTime());
      if (canRenegotiate.size() < MAX_SERVERS) {
        canRenegotiate.putIfAbsent(handshake.server(), false);
      }
      open.add(handshake);
      return new ProtocolOfferEngine(handshake.engine());
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return tls.createSSLEngine();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
      throw new UnsupportedOperationException("The context is initialized already.");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return tls.getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return tls.getServerSocketFactory();
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return tls.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return tls.getClientSessionContext();
    }
  }
}
