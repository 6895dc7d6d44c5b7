package io.signalbox.http.admission;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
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
 * A server's socket option that notices when new connections keep waiting to be accepted. Pekko
 * accepts a connection only after the requests in progress, so a busy node would leave it for many
 * seconds in the socket's backlog, where its request can be neither served nor refused.
 */
public final class AcceptBacklog extends Inet.AbstractSocketOption {
  private static final Duration TOLERATED = Duration.ofMillis(150);

  /** A server that accepts nothing for this long is idle or at its limit of connections. */
  private static final Duration IDLE = Duration.ofMillis(500);

  private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger accepted = new AtomicInteger();
  private long acceptedAtNanos = System.nanoTime();
  private long emptyAtNanos = acceptedAtNanos;

  @Override
  public void beforeServerSocketBind(ServerSocket socket) {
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
      return selector.selectNow() == 0;
    } catch (IOException _) {
      return true; // The server has stopped listening.
    }
  }
}
