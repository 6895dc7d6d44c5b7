package io.signalbox.http.admission;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.io.Inet;

/**
 * A server's socket option that lets several listeners share a port. A listener of Pekko accepts
 * one connection at a time, each after the work in progress, so a busy node with one listener would
 * leave connections in the socket's backlog, where their requests can be neither served nor
 * refused, and where health checks wait behind them.
 */
public final class SharedPort extends Inet.AbstractSocketOption {
  private static final int MAX_LISTENERS = 32;

  /** The kernel spreads connections at random, so only large shares of a limit fill evenly. */
  private static final int MIN_CONNECTIONS_PER_LISTENER = 500;

  private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();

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
}
