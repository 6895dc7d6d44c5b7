package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class AcceptBacklogTest {
  private final AcceptBacklog backlog = new AcceptBacklog();
  private long nanos = System.nanoTime();

  @Test
  void onlyAConnectionThatKeepsWaitingAtAnAcceptingServerIsABacklog() throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open();
        Selector selector = Selector.open();
        SocketChannel client = SocketChannel.open()) {
      backlog.beforeServerSocketBind(server.socket());
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      assertThat(sampleAfter(0)).isEmpty();
      client.connect(server.getLocalAddress());
      assertThat(selector.select(30_000)).isOne();

      backlog.afterConnect(client.socket());
      assertThat(sampleAfter(100)).as("a short wait").isEmpty();
      backlog.afterConnect(client.socket());
      assertThat(sampleAfter(100)).hasValue(1);
      assertThat(sampleAfter(100)).hasValue(0);
      assertThat(sampleAfter(1_000)).as("a server at its limit of connections").isEmpty();

      try (SocketChannel accepted = server.accept()) {
        backlog.afterConnect(accepted.socket());
        assertThat(sampleAfter(200)).as("an empty backlog").isEmpty();
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void listenersShareTheirPortOnlyWithEachOther() throws IOException {
    assertThat(AcceptBacklog.countListeners(16_384)).isEqualTo(8);
    assertThat(AcceptBacklog.countListeners(100)).isOne();
    try (ServerSocketChannel first = ServerSocketChannel.open();
        ServerSocketChannel second = ServerSocketChannel.open();
        ServerSocketChannel ofAnotherNode = ServerSocketChannel.open();
        SocketChannel client = SocketChannel.open()) {
      backlog.beforeServerSocketBind(first.socket());
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      backlog.beforeServerSocketBind(second.socket());
      second.bind(first.getLocalAddress());
      new AcceptBacklog().beforeServerSocketBind(ofAnotherNode.socket());
      assertThatThrownBy(() -> ofAnotherNode.bind(first.getLocalAddress()))
          .isInstanceOf(BindException.class);

      first.configureBlocking(false);
      second.configureBlocking(false);
      client.connect(first.getLocalAddress());
      backlog.afterConnect(client.socket());
      assertThat(sampleAfter(200)).as("a connection at only one listener").isEmpty();
    }
  }

  private OptionalInt sampleAfter(long millis) {
    nanos += millis * 1_000_000;
    return backlog.sample(nanos);
  }
}
