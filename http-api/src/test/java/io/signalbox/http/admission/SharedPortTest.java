package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SharedPortTest {
  private final SharedPort port = new SharedPort();

  @Test
  @EnabledOnOs(OS.LINUX)
  void listenersShareTheirPortOnlyWithEachOther() throws IOException {
    assertThat(SharedPort.countListeners(16_384)).isEqualTo(32);
    assertThat(SharedPort.countListeners(100)).isOne();
    try (ServerSocketChannel first = ServerSocketChannel.open();
        ServerSocketChannel second = ServerSocketChannel.open();
        ServerSocketChannel ofAnotherNode = ServerSocketChannel.open()) {
      port.beforeServerSocketBind(first.socket());
      first.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      port.beforeServerSocketBind(second.socket());
      second.bind(first.getLocalAddress());
      new SharedPort().beforeServerSocketBind(ofAnotherNode.socket());
      assertThatThrownBy(() -> ofAnotherNode.bind(first.getLocalAddress()))
          .isInstanceOf(BindException.class);
    }
  }
}
