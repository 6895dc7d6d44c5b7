package io.signalbox.http.core;

import com.google.common.collect.MapMaker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.io.Inet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices clients that disconnect while they wait for a response. Thread-safe.
 *
 * <p>Pekko HTTP does not read from a connection during a request, so it learns of a disconnect only
 * from a failed write. Its request stream does not tell either, because that ends early for every
 * request with {@code Connection: close}. This class therefore inspects the sockets of silent
 * responses, without consuming anything: a socket that is readable but has no bytes has reached its
 * end.
 */
public final class ClientConnections implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private static final ExtensionId<ClientConnections> ID =
      new ExtensionId<>() {
        @Override
        public ClientConnections createExtension(ActorSystem<?> system) {
          return new ClientConnections(system);
        }
      };

  private record Watch(BooleanSupplier isSilent, Runnable onClosed) {}

  /** An entry disappears once the server has let go of its connection. */
  private final ConcurrentMap<SocketAddress, SocketChannel> byClient =
      new MapMaker().weakValues().makeMap();

  private final Map<SocketChannel, Watch> watches = new ConcurrentHashMap<>();

  private final ConcurrentMap<SocketChannel, String> ids = new MapMaker().weakKeys().makeMap();

  private ClientConnections(ActorSystem<?> system) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                CHECK_INTERVAL, CHECK_INTERVAL, this::check, system.executionContext());
  }

  public static ClientConnections of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the socket option through which a server makes its connections known. */
  public Inet.SocketOption registration() {
    return new Inet.AbstractSocketOption() {
      @Override
      public void afterConnect(Socket socket) {
        SocketAddress client = socket.getRemoteSocketAddress();
        // One client address can reach two local addresses. Neither connection is then watched.
        SocketChannel other = byClient.put(client, socket.getChannel());
        if (other != null && other.isOpen()) {
          byClient.remove(client);
        }
      }
    };
  }

  /**
   * Runs {@code onClosed} if the request's client disconnects before {@code end} completes.
   *
   * @param isSilent whether nothing has been written for a while; only then is the socket inspected
   */
  public void watch(
      HttpRequest request, BooleanSupplier isSilent, Runnable onClosed, CompletionStage<?> end) {
    channelOf(request)
        .ifPresent(
            channel -> {
              Watch watch = new Watch(isSilent, onClosed);
              watches.put(channel, watch);
              var _ = end.whenComplete((_, _) -> watches.remove(channel, watch));
            });
  }

  /** Inspects the request's connection at once, and returns whether its client has closed it. */
  public boolean hasClosed(HttpRequest request) {
    try {
      return !findEnded(findEnded(channelOf(request).map(Set::of).orElse(Set.of()))).isEmpty();
    } catch (IOException e) {
      LOG.warn("The connection of a waiting client could not be checked: {}", e.toString());
      return false;
    }
  }

  /** Returns an id of the request's connection that no other connection has, even on its port. */
  public Optional<String> identify(HttpRequest request) {
    return channelOf(request).map(it -> ids.computeIfAbsent(it, _ -> UUID.randomUUID().toString()));
  }

  private Optional<SocketChannel> channelOf(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(it -> it.getAddress().map(host -> new InetSocketAddress(host, it.getPort())))
        .map(byClient::get);
  }

  private void check() {
    Map<SocketChannel, Watch> silent = new HashMap<>();
    watches.forEach(
        (channel, watch) -> {
          if (watch.isSilent().getAsBoolean()) {
            silent.put(channel, watch);
          }
        });
    try {
      // The server may take a socket's bytes during an inspection, so a finding is confirmed.
      for (SocketChannel channel : findEnded(findEnded(silent.keySet()))) {
        Watch watch = Objects.requireNonNull(silent.get(channel));
        if (watches.remove(channel, watch)) {
          watch.onClosed().run();
        }
      }
    } catch (IOException e) {
      LOG.warn("The connections of waiting clients could not be checked: {}", e.toString());
    }
  }

  /** Uses a new selector each time, because a socket cannot close while it is registered. */
  private static Set<SocketChannel> findEnded(Set<SocketChannel> channels) throws IOException {
    Set<SocketChannel> ended = new HashSet<>();
    if (channels.isEmpty()) {
      return ended;
    }
    try (Selector selector = Selector.open()) {
      for (SocketChannel channel : channels) {
        try {
          channel.register(selector, SelectionKey.OP_READ);
        } catch (ClosedChannelException _) {
          ended.add(channel);
        }
      }
      selector.selectNow();
      var readable = selector.selectedKeys().stream().map(key -> (SocketChannel) key.channel());
      readable.filter(ClientConnections::hasNoBytes).forEach(ended::add);
    }
    return ended;
  }

  private static boolean hasNoBytes(SocketChannel channel) {
    try {
      return channel.socket().getInputStream().available() == 0;
    } catch (IOException _) {
      return true;
    }
  }
}
