package io.signalbox.http.admission;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.io.Inet;

/**
 * A server's socket option that lets several listeners share a port, and notices when new
 * connections keep waiting at all of them. A listener of Pekko accepts one connection at a time,
 * each after the requests in progress, so a busy node would leave connections for many seconds in
 * the socket's backlog, where their requests can be neither served nor refused.
 */
public final class AcceptBacklog extends Inet.AbstractSocketOption {
  private static final Duration TOLERATED = Duration.ofMillis(150);

  /** A server that accepts nothing for this long is idle or at its limit of connections. */
  private static final Duration IDLE = Duration.ofMillis(500);

  private static final int MAX_LISTENERS = 8;

  /** The kernel spreads connections at random, so only large shares of a limit fill evenly. */
  private static final int MIN_CONNECTIONS_PER_LISTENER = 2_000;

  private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger accepted = new AtomicInteger();
  private long acceptedAtNanos = System.nanoTime();
  private long emptyAtNanos = acceptedAtNanos;

  /** Returns the number of listeners for a server with this limit of connections. */
  public static int countListeners(int connections) {
    // Other systems give all connections of a shared port to one listener.
    if (!System.getProperty("os.name").equals("Linux")) {
      return 1;
    }
    try (ServerSocketChannel first = ServerSocketChannel.open();
        ServerSocketChannel second = ServerSocketChannel.open()) {
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      share(first, second);
      second.bind(first.getLocalAddress());
      return Math.clamp(connections / MIN_CONNECTIONS_PER_LISTENER, 1, MAX_LISTENERS);
    } catch (IOException | UnsupportedOperationException _) {
      return 1; // The kernel of a sandbox may be unable to share a port that is already bound.
    }
  }

  /** The first listener shares its port only once it has it, so it still fails on a used port. */
  private static void share(ServerSocketChannel bound, ServerSocketChannel next)
      throws IOException {
    bound.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    next.setOption(StandardSocketOptions.SO_REUSEPORT, true);
  }

  @Override
  public void beforeServerSocketBind(ServerSocket socket) {
    try {
      if (!listeners.isEmpty()) {
        share(listeners.getFirst(), socket.getChannel());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    listeners.add(socket.getChannel());
  }

  @Override
  public void afterConnect(Socket socket) {
    accepted.incrementAndGet();
  }

  /** While connections keep waiting, returns how many were accepted since the previous sample. */
  synchronized OptionalInt sample(long nowNanos) {
    int count = accepted.getAndSet(0);
    if (count > 0) {
      acceptedAtNanos = nowNanos;
    }
    if (nowNanos - acceptedAtNanos > IDLE.toNanos() || isEmpty()) {
      emptyAtNanos = nowNanos;
    }
    return nowNanos - emptyAtNanos > TOLERATED.toNanos()
        ? OptionalInt.of(count)
        : OptionalInt.empty();
  }

  /** Uses a new selector each time, because a socket cannot close while it is registered. */
  private boolean isEmpty() {
    try (Selector selector = Selector.open()) {
      for (ServerSocketChannel listener : listeners) {
        listener.register(selector, SelectionKey.OP_ACCEPT);
      }
      // One listener alone may be at its limit of connections.
      return listeners.isEmpty() || selector.selectNow() < listeners.size();
    } catch (IOException _) {
      return true; // The server has stopped listening.
    }
  }
}
